# Rollbook. `make demo` shows it on a practice cluster, `make test` checks everything; both need root for the cluster.
SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -c
LAB := Tests/Lab/lab
SUITES := Tests/Lab/run-suite
LOGS := .build/test-logs
# A folder of Kubernetes' programs, in place of those that the lab fetches (Tests/Lab/README.md).
ifdef KUBERNETES
export ROLLBOOK_LAB_KUBERNETES := $(abspath $(KUBERNETES))
endif
RELEASE := .build/release/rollbook
STATE := $(CURDIR)/.rollbook
DIST := .build/dist

.PHONY: help build release test tour test-long unit-test program-test crash-test kubeadm-test release-test ansible-test download-test lab-test kubernetes-test lint format demo \
	deb deb-test dist dist-test vm-test editor-test bench endurance fuzz lab-up lab-down clean

help:
	@echo "make demo       install, build, boot the practice cluster, back it up, destroy its etcd, restore it"
	@echo "make test       install, build with warnings as errors, lint, unit tests, everyday jobs on the practice cluster"
	@echo "make tour [SUITE=PART]  every runbook once on the practice cluster, with the program of make dist"
	@echo "make test-long [SUITE=NAME]  all other tests on the practice cluster, or one suite (Tests/Lab/suites.toml)"
	@echo "make release    the self-contained program: $(RELEASE)"
	@echo "make dist       archive, deb, rpm and SHA256SUMS in $(DIST); make dist-test tries them (Docs/Install.md)"
	@echo "make deb        only the Debian package, in .build; make deb-test tries it"
	@echo "make vm-test [PART=NAME]  tests on a virtual machine; part of make test-long (Tests/VM/README.md)"
	@echo "make editor-test  tries the schemas in a YAML language server"
	@echo "make bench      speed, compared with other tools (Benchmarks/README.md)"
	@echo "make endurance  500 kills, 10,000 runs with faults, 100 silent connections (Benchmarks/Figures.md)"
	@echo "make fuzz       every parser fuzzed, FUZZ_SECONDS=300 each (Fuzz/README.md)"
	@echo "make lab-up, make lab-down, make unit-test, make program-test, make crash-test, make kubeadm-test, make release-test, make download-test, make lab-test, make ansible-test"
	@echo "make lint, make format, make clean"

build:
	@.ci/install packages
	swift build --build-tests

release:
	@.ci/install packages
	Packaging/compile

deb:
	@.ci/install packages dist-packages
	Packaging/compile --system-libraries
	@rm -f .build/rollbook_*.deb
	@Packaging/build deb $(RELEASE) .build

# The package on a bare Debian, from apt-get install to purge.
deb-test: deb
	@.ci/install lab-packages
	@Packaging/try .build/rollbook_*.deb

# The deb's program and the self-contained one are linked from the same objects, one after the other.
# libssh2 is fetched again, for its security fixes.
dist: deb
	@rm -rf .build/libssh2
	Packaging/compile
	@rm -rf $(DIST) && mkdir $(DIST) && cp .build/rollbook_*.deb $(DIST)
	@Packaging/build rpm $(RELEASE) $(DIST)
	@Packaging/build archive $(RELEASE) $(DIST)
	@cd $(DIST) && LC_ALL=C && sha256sum rollbook* | tee SHA256SUMS

# Both packages from installation to removal; then the archive's program backs up the practice cluster from bare systems.
dist-test: dist
	@.ci/install lab-packages
	Packaging/try $(DIST)/*.deb
	Packaging/try $(DIST)/*.rpm
	$(LAB) up && Packaging/try-archive $(DIST)/*.tar.gz; tried=$$?; $(LAB) down && exit $$tried

# Opens every runbook and inventory, and mistakes in them, in a real YAML language server with the schemas.
editor-test: build
	@.ci/install editor-packages
	Tests/Editor/check .build/debug/rollbook

# shellcheck uses one processor, so the parts run side by side.
lint:
	@$(MAKE) --no-print-directory --jobs=3 --output-sync lint-swift lint-host-scripts lint-other-scripts

.PHONY: lint-swift lint-host-scripts lint-other-scripts
lint-swift:
	swift format lint --strict --parallel --recursive Package.swift Plugins Sources Tests Runbooks Benchmarks Fuzz

lint-host-scripts:
	python3 -B -m unittest discover --quiet Tests/Scripts
	python3 -B Tests/Scripts/lint_host_scripts.py Sources/ClusterSteps

lint-other-scripts:
	.ci/lint-scripts

format:
	swift format --in-place --parallel --recursive Package.swift Plugins Sources Tests Runbooks Benchmarks Fuzz

# Each test without a cluster belongs to one of the next three targets: unit-test has all that the other two do not name.
SWIFT_TEST := swift test --skip-build --skip LabTests --skip KubeadmIssuesTests
# Tests with real connections and time limits run alone: the others keep all processors busy.
TIMED := ^(SSHTransportTests|RollbookCLITests[.]NotifierTests|ManifestsTests[.]LargeInventoryTests)
# These start real programs, such as sh, apt, etcd and rclone.
PROGRAMS := ShellTests/|^RemoteShellTests|[.](Copy|CopyOwnership|KeptPrograms|RestoredDatabase|RestoreTest|Workroom|HookRun|SlowHost)Tests/
# These kill a run or a script at one point after another, on simulated hosts or in a real shell.
CRASHES := CrashTests/|^RunEngineTests[.]RecoveryTests/|BalancerFilesTests/killed|(EtcdScript|RestoreScript|UpgradePackages|UpgradeKubeadm)ShellTests/
# These damage an input at one place after another, or make it random or large.
STRESS := ^FuzzTests|(Damage|Hostile[A-Za-z]*|RandomRun|Property|Large(Shipped)?Plan)Tests/|ShippedPlanViewTests/length
unit-test: build
	$(SWIFT_TEST) --skip '$(TIMED)|$(PROGRAMS)|$(CRASHES)|$(STRESS)'

program-test: build
	@mkdir -p $(LOGS)
	$(SWIFT_TEST) --filter '$(TIMED)' | tee $(LOGS)/program-test.log
	$(SWIFT_TEST) --filter '$(PROGRAMS)' --skip '$(TIMED)|$(CRASHES)|$(STRESS)'

crash-test: build
	@mkdir -p $(LOGS)
	$(SWIFT_TEST) --filter '$(CRASHES)|$(STRESS)' --skip '$(TIMED)' | tee $(LOGS)/crash-test.log

# Certificates, issued by each kubeadm that the lab has; it needs no cluster.
kubeadm-test: build
	@.ci/install lab-packages
	ROLLBOOK_KUBEADM=$$($(LAB) kubeadm) swift test --skip-build --filter KubeadmIssuesTests

# What the releases stored and offered, with today's program.
release-test: build
	Tests/Releases/check .build/debug/rollbook

# The import of Ansible's inventories, against Ansible itself.
ANSIBLE := .build/ansible
ansible-test: build
	@.ci/install python-packages
	@[ -x $(ANSIBLE)/bin/ansible-inventory ] || { python3 -m venv $(ANSIBLE) && $(ANSIBLE)/bin/pip install --quiet 'ansible-core==2.19.*'; }
	ROLLBOOK_ANSIBLE=$(abspath $(ANSIBLE))/bin/ansible-inventory swift test --skip-build --filter AnsibleOracleTests

# How the lab gets the official releases, against a server on loopback.
download-test:
	@.ci/install lab-packages
	Tests/Lab/check-downloads

lab-up:
	@.ci/install lab-packages
	@$(LAB) up

lab-down:
	@$(LAB) down

lab-test: build
	@.ci/install lab-packages
	$(SUITES) --unrecorded everyday

# ROLLBOOK_BINARY names another program than that of the archive.
tour: build $(if $(ROLLBOOK_BINARY),,dist)
	@.ci/install lab-packages
ifndef ROLLBOOK_BINARY
	@rm -rf .build/tour && mkdir .build/tour && tar -C .build/tour --strip-components=1 -xf $(DIST)/*.tar.gz
endif
	ROLLBOOK_BINARY=$(abspath $(or $(ROLLBOOK_BINARY),.build/tour/bin/rollbook)) $(SUITES) --target tour $(SUITE)

test-long: build $(if $(SUITE),,ansible-test)
	@.ci/install lab-packages monitoring-packages
	$(SUITES) $(SUITE)
	$(if $(SUITE),,@$(MAKE) --no-print-directory vm-test)

# The virtual machine gets the program that users get. It may not run beside the practice cluster.
vm-test: release
	@.ci/install lab-packages vm-packages
	ROLLBOOK_BINARY=$(abspath $(RELEASE)) Tests/VM/run $(PART)

kubernetes-test: lab-test tour test-long

# The lab's downloads and images are made while the compiler runs. It boots later: idle, it takes half a processor.
test:
	@.ci/install packages lab-packages
	$(LAB) prepare & swift build --build-tests; built=$$?; wait $$! && echo "the build took $$SECONDS s" && exit $$built
	@for part in lint unit-test program-test crash-test kubeadm-test release-test download-test lab-test; do \
		SECONDS=0; $(MAKE) --no-print-directory $$part || exit; echo "make $$part took $$SECONDS s"; \
	done

# The numbers of Benchmarks/Figures.md: the tests that kill and disturb, many times as often.
endurance: build
	@.ci/install lab-packages
	ROLLBOOK_CRASH_DEPTH2=400 ROLLBOOK_RANDOM_RUNS=4000 ROLLBOOK_SILENT_LINKS=100 ROLLBOOK_INTERLEAVINGS=200 ROLLBOOK_QUOTED=1000000 ROLLBOOK_CONFIGURATIONS=1000 ROLLBOOK_CANARIES=all swift test --skip-build --skip LabTests --skip KubeadmIssuesTests
	ROLLBOOK_KILLS=500 ROLLBOOK_CALLS=16 ROLLBOOK_KILL_EACH_STEP=1 $(SUITES) runs failed-calls etcd-restore-interrupted
	$(SUITES) --target endurance

# A debug build, while the lab boots: a release build takes several times as long.
demo:
	@.ci/install packages lab-packages
	@echo "Building Rollbook and starting the practice cluster; the first time takes a few minutes."
	@$(LAB) up & log=$$(swift build --quiet --product rollbook 2>&1) || { wait; echo "$$log" >&2; exit 1; }; wait $$!
	@ROLLBOOK_STATE_DIR=$(STATE) Tests/Lab/demo .build/debug/rollbook

fuzz:
	@.ci/install packages
	@Fuzz/run

bench:
	@Benchmarks/run

clean:
	swift package clean
