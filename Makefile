# Rollbook. `make demo` shows it on a practice cluster, `make test` checks everything; both need root for the cluster.
SHELL := /bin/bash
LAB := Tests/Lab/lab
RELEASE := .build/release/rollbook
STATE := $(CURDIR)/.rollbook
# C sources keep their file names for assertions. These start at this folder, so that the program does not contain its path.
PLACELESS := -Xcc -ffile-prefix-map=$(CURDIR)/= -Xcxx -ffile-prefix-map=$(CURDIR)/=

.PHONY: help build release test unit-test download-test lab-test kubernetes-test lint format demo deb deb-test \
	editor-test bench endurance fuzz lab-up lab-down clean

help:
	@echo "make demo       install, build, boot the practice cluster, back it up, destroy its etcd, restore it"
	@echo "make test       install, build with warnings as errors, lint, unit tests, practice cluster tests"
	@echo "make kubernetes-test [KUBERNETES=FOLDER]  backups, etcd and upgrades on real Kubernetes (Tests/Lab/README.md)"
	@echo "make release    the program, including the Swift runtime: $(RELEASE)"
	@echo "make deb        its Debian package, in .build; make deb-test tries it on a bare Debian (Docs/Install.md)"
	@echo "make editor-test  tries the schemas in a YAML language server (Docs/Tutorial.md)"
	@echo "make bench      speed, compared with other tools (Benchmarks/README.md)"
	@echo "make endurance  500 kills, 10,000 runs with faults, 100 silent connections (Docs/Reliability.md)"
	@echo "make fuzz       every parser fuzzed, FUZZ_SECONDS=300 each (Fuzz/README.md)"
	@echo "make lab-up, make lab-down, make unit-test, make download-test, make lab-test"
	@echo "make lint, make format, make clean"

build:
	@.ci/install packages
	swift build --build-tests

release:
	@.ci/install packages
	swift build -c release --static-swift-stdlib --disable-local-rpath -Xlinker -s $(PLACELESS) --product rollbook

deb: release
	@.ci/install deb-packages
	@rm -f .build/rollbook_*.deb
	@Packaging/build $(RELEASE) .build >.build/deb
	@cat .build/deb

# The package on a bare Debian, from apt-get install to purge.
deb-test: deb
	@.ci/install lab-packages
	@Packaging/try "$$(cat .build/deb)"

# Opens every runbook and inventory, and mistakes in them, in a real YAML language server with the schemas.
editor-test: build
	@.ci/install editor-packages
	Tests/Editor/check .build/debug/rollbook

lint:
	swift format lint --strict --parallel --recursive Package.swift Plugins Sources Tests Runbooks Benchmarks Fuzz
	cd Sources/ClusterSteps && shellcheck --shell=dash */*.sh
	.ci/lint-tests

format:
	swift format --in-place --parallel --recursive Package.swift Plugins Sources Tests Runbooks Benchmarks Fuzz

# Tests with real connections and time limits run first, and alone: the others keep all processors busy for minutes.
TIMED := ^(SSHTransportTests|RollbookCLITests[.]NotifierTests|ManifestsTests[.]LargeInventoryTests)
unit-test: build
	swift test --skip-build --filter '$(TIMED)'
	swift test --skip-build --skip LabTests --skip '$(TIMED)'

# How the lab gets the official releases, against a server on loopback.
download-test:
	@.ci/install lab-packages
	Tests/Lab/check-downloads

lab-up:
	@.ci/install lab-packages
	@$(LAB) up

lab-down:
	@$(LAB) down

# The lab is booted once for the whole suite, and always removed afterwards.
lab-test: build
	@.ci/install lab-packages
	@$(LAB) down >/dev/null 2>&1 || true
	@$(LAB) up
	@trap '$(LAB) down' EXIT; eval "$$($(LAB) env)" && ROLLBOOK_LAB=1 swift test --skip-build --filter LabTests

# The suites that gain from real Kubernetes, on a cluster that kubeadm sets up. The lab gets the programs itself,
# unless KUBERNETES names a folder of them.
kubernetes-test: build
	@.ci/install lab-packages
	@$(LAB) down >/dev/null 2>&1 || true
	@$(LAB) up --kubernetes "$(KUBERNETES)"
	@trap '$(LAB) down' EXIT; eval "$$($(LAB) env)" && ROLLBOOK_LAB=1 ROLLBOOK_LAB_ALL=1 swift test --skip-build \
		--filter 'LabSuite/(BackupTests|HealthTests|EtcdReplaceTests|EtcdRestoreTests|EtcdMaintenanceTests|CertificatesTests|RecoveryTests|SettingsTests|BalancerTests|NodeTests|UpgradeTests|UpgradeKillTests)'

test: build lint unit-test download-test lab-test

# The numbers of Docs/Reliability.md: every variant of every test, and hours of faults in an hour or two. `make test` takes one variant
# of each kind of the long tests of the practice cluster.
endurance: build
	@.ci/install lab-packages
	ROLLBOOK_CRASH_DEPTH2=400 ROLLBOOK_RANDOM_RUNS=4000 ROLLBOOK_SILENT_LINKS=100 ROLLBOOK_INTERLEAVINGS=200 ROLLBOOK_QUOTED=1000000 ROLLBOOK_CONFIGURATIONS=1000 ROLLBOOK_CANARIES=all swift test --skip-build --skip LabTests
	@$(LAB) up
	@trap '$(LAB) down' EXIT; eval "$$($(LAB) env)" && ROLLBOOK_LAB=1 ROLLBOOK_KILLS=500 ROLLBOOK_CALLS=16 \
		ROLLBOOK_ETCD_KILLS=30 ROLLBOOK_UPGRADE_KILLS=100 ROLLBOOK_LAB_ALL=1 swift test --skip-build --filter LabTests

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
