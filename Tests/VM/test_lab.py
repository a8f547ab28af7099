"""The container lab on a machine as people have it: cgroup version 2 alone, systemd, modules, swap and AppArmor.

The tests share one machine, and run in the order of their numbers.
"""

import json
import shutil
import tempfile
import unittest
from pathlib import Path

from machine import HERE, Machine, Result, execute, wait_until
from program import BINARY, PATIENCE

LAB = HERE.parent / "Lab"
SETTINGS = f"export PATH=/mnt:/mnt/Tests/Lab:$PATH ROLLBOOK_LAB_MASTERS=1 ROLLBOOK_LAB_PATIENCE={PATIENCE}"
# What the lab could leave behind. The settings are those that the lab and the kubelet are known to change.
TRACES = """
find /sys/fs/cgroup /var/lib -maxdepth 1 -name rblab -o -name rollbook-lab
find /run/systemd/nspawn -name 'rb-*' 2>/dev/null || true
ls /sys/class/net /proc/sys/fs/binfmt_misc
grep rollbook-lab /proc/mounts || true
lsns --noheadings --type pid --output ns
swapon --noheadings --show=NAME
sysctl fs.inotify.max_user_instances kernel.panic kernel.panic_on_oops vm.overcommit_memory
"""
# For the log, because the machine is gone when the part ends.
EVIDENCE = """
set +e
top -b -n 2 -d 20 | tac | sed '/^top/q' | tac | head -n 30
lab kubectl get pods -A
lab exec master1 sh -c 'tail -n 15 /var/log/pods/kube-system_kube-proxy*/*/* /var/log/pods/kube-system_coredns*/*/*'
"""
END_CONTROL_PLANE = """
for pid in $(cat /sys/fs/cgroup/rblab/master1/boot/payload/kubepods/burstable/*/*/cgroup.procs); do
    [[ $(cat /proc/$pid/comm) != kube-* ]] || kill -KILL $pid
done
"""


def make_disk(folder: Path) -> Path:
    """A disk with the lab's code and the program, which would take minutes to copy over SSH."""
    shutil.copytree(LAB, folder / "tree/Tests/Lab")
    shutil.copy(BINARY, folder / "tree/rollbook")
    disk = folder / "disk.raw"
    execute("make the disk", ["mke2fs", "-q", "-t", "ext4", "-d", str(folder / "tree"), str(disk), "512M"], 300, True)
    return disk


class Lab(unittest.TestCase):
    machine: Machine
    traces: str

    @classmethod
    def setUpClass(cls) -> None:
        execute("lab prepare", [str(LAB / "lab"), "prepare"], 3600, check=True)
        disk = make_disk(Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="rollbook-vm."))))
        # One processor: two emulated ones spend most of their time on each other as soon as this machine is busy.
        cls.machine = cls.enterClassContext(Machine(HERE / "lab_image.sh", memory=4096, disks=[disk, 512]))
        cls.machine.run("mount /dev/vda /mnt; mkswap --quiet /dev/vdb; swapon /dev/vdb")
        cls.traces = cls.machine.output(TRACES)

    def shell(self, script: str, timeout: float = 900, check: bool = True) -> Result:
        return self.machine.run(f"{SETTINGS}\n{script}", timeout=timeout, check=check)

    def need_lab(self) -> None:
        if self.machine.run("test -e /run/lab-is-up", check=False).status != 0:
            self.fail("the lab did not come up")

    def test_1_the_machine_is_as_people_have_it(self) -> None:
        self.assertEqual(self.machine.output("findmnt -n -t cgroup,cgroup2 -o FSTYPE,TARGET"), "cgroup2 /sys/fs/cgroup")
        self.assertEqual(self.machine.output("cat /proc/1/comm"), "systemd")
        self.assertEqual(self.machine.output("systemctl is-active apparmor"), "active")
        self.assertEqual(self.machine.output("swapon --noheadings --show=TYPE"), "partition")
        self.assertNotIn("br_netfilter", self.machine.output("cut -d' ' -f1 /proc/modules"))

    def test_2_all_that_is_missing_is_said_at_once(self) -> None:
        self.addCleanup(
            self.machine.run,
            "rm /etc/modprobe.d/hard.conf; mv /root/systemd-nspawn /usr/bin; umount /srv; rmdir /sys/fs/cgroup/small",
        )
        refusal = self.shell(
            """
            echo 'install br_netfilter /bin/true' >/etc/modprobe.d/hard.conf
            mv /usr/bin/systemd-nspawn /root
            mount -t tmpfs -o size=64m small /srv
            # As in a container that was given only some controllers.
            echo -cpuset >/sys/fs/cgroup/cgroup.subtree_control
            mkdir /sys/fs/cgroup/small
            ROLLBOOK_LAB_STATE=/srv/lab unshare --mount sh -c 'mount --bind /sys/fs/cgroup/small /sys/fs/cgroup; lab up'
            """,
            check=False,
        )
        self.assertEqual(refusal.status, 1)
        for said in (
            r"programs are missing: systemd-nspawn\n.*\n  next:  apt-get install",
            r"MiB of disk, and 64 are free\n  where: /srv/lab\n  next: .*ROLLBOOK_LAB_STATE=",
            r"cgroup controllers that are missing: .*cpuset.*\n.*\n  next: ",
            r"br_netfilter is kept from loading\n  where: /etc/modprobe.d/hard.conf\n  next:  modprobe ",
            r"nothing was started",
        ):
            self.assertRegex(refusal.err, said)
        self.assertEqual(self.machine.output("ls -A /srv"), "")

    def test_3_a_firewall_between_the_hosts_is_named(self) -> None:
        self.addCleanup(self.machine.run, "nft flush ruleset; modprobe --remove br_netfilter")
        refusal = self.shell("iptables --policy FORWARD DROP; lab up", check=False)
        self.assertEqual(refusal.status, 1)
        self.assertIn("next:  iptables --insert FORWARD -i rblab0 -o rblab0 -j ACCEPT", refusal.err)

    def test_4_the_lab_comes_up(self) -> None:
        started = self.shell("lab up; touch /run/lab-is-up", timeout=5400, check=False)
        if started.status != 0:
            self.shell(EVIDENCE, check=False)
        self.assertEqual(started.status, 0, started.err)
        said = started.err
        self.assertIn("kernel module br_netfilter loaded", said)
        self.assertIn("lab is up", said)
        self.assertEqual(self.shell("lab exec master1 cat /proc/self/cgroup").out, "0::/init.scope\n")
        group = self.machine.output("cat /proc/$(pgrep -x kube-apiserver)/cgroup")
        self.assertRegex(group, "^0::/rblab/master1/boot/payload/kubepods/")

    def test_5_a_backup_is_made_and_proven(self) -> None:
        self.need_lab()
        # Even idle, Kubernetes takes all of the emulator. A backup needs only etcd, so the rest is stopped.
        self.shell("lab fault service freeze master1 kubelet")
        self.assertRegex(self.machine.output("ps -o stat= -C kubelet"), "^T")
        self.machine.run(END_CONTROL_PLANE)
        rollbook = 'eval "$(lab env)"; ROLLBOOK_STATE_DIR=/root/state rollbook'
        self.shell(f"{rollbook} run nightly-backup --yes", timeout=1800)
        self.shell(f"{rollbook} backups verify --level 3", timeout=1800)
        backups = json.loads(self.shell(f"{rollbook} backups list --format json").out)["backups"]
        self.assertEqual([backup["level"] for backup in backups], [3])

    def test_6_a_host_boots_again_with_its_controllers(self) -> None:
        self.need_lab()
        self.shell("lab fault power off master1")
        self.assertEqual(self.machine.run("pgrep -x 'kubelet|etcd|containerd.*'", check=False).out, "")
        self.shell("lab fault power off lb1; lab fault power on lb1")
        self.shell("lab exec lb1 touch /run/old-boot")
        self.shell("lab exec lb1 systemctl reboot", check=False)
        is_back = "lab ssh lb1 test ! -e /run/old-boot"
        wait_until("lb1 to be back", lambda: self.shell(is_back, check=False).status == 0, 900, pause=10)
        controllers = self.shell("lab exec lb1 cat /sys/fs/cgroup/cgroup.controllers").out
        self.assertEqual(controllers, "cpuset cpu io memory pids\n")

    def test_7_down_leaves_nothing(self) -> None:
        self.shell("lab down")
        self.assertEqual(self.shell("lab status", check=False).out, "lab is down, nothing is left of it\n")
        self.assertEqual(self.machine.output(TRACES), self.traces)
