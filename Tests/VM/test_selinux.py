"""SELinux enforcing with Debian's policy. The tests share one machine, and run in the order of their numbers."""

import unittest

from machine import HERE, Machine
from program import Rollbook

CHECKS = ("--only", "swap", "--only", "modules", "--only", "sysctl")


class SELinux(unittest.TestCase):
    machine: Machine
    rollbook: Rollbook

    @classmethod
    def setUpClass(cls) -> None:
        cls.machine = cls.enterClassContext(Machine("selinux"))
        cls.rollbook = Rollbook(cls.machine)

    def setUp(self) -> None:
        self.assertEqual(self.machine.output("getenforce"), "Enforcing")

    def labels(self, *files: str) -> list[str]:
        return self.machine.output(f"stat --format %C {' '.join(files)}").split()

    def mislabelled(self, *files: str) -> str:
        return self.machine.output(f"restorecon -Rnv {' '.join(files)}")

    def test_1_preflight_fixes_and_keeps_labels(self) -> None:
        found = self.rollbook("plan", "preflight", "--only", "firewall", "--verbose").out
        self.assertIn("SELinux is enforcing", found)
        self.assertNotIn("container-selinux", found)  # Debian's policy has that module, and no such package
        self.assertIn("/var/swap", self.machine.output("cat /proc/swaps"))
        before = self.labels("/etc/fstab")
        self.rollbook("run", "preflight", *CHECKS, "--fix", "--yes")
        self.assertIn("# rollbook: /var/swap", self.machine.output("cat /etc/fstab"))
        self.assertEqual(self.labels("/etc/fstab"), before)
        written = ("/etc/fstab*", "/etc/sysctl.d/zz-rollbook.conf", "/etc/modules-load.d/90-rollbook.conf")
        self.assertEqual(self.mislabelled(*written), "")

    def test_2_files_of_a_runbook_keep_or_get_their_labels(self) -> None:
        replaced, new = ("/etc/containerd/config.toml", "/etc/hosts"), "/etc/hosts.deny"
        self.machine.run(f"rm -f {new}")
        before = self.labels(*replaced)
        self.rollbook("run", str(HERE / "edit-files.yaml"), "--yes")
        self.assertEqual(self.machine.output(f"grep -l edited {' '.join(replaced)} {new}").split(), [*replaced, new])
        self.assertEqual(self.labels(*replaced), before)
        self.assertEqual(self.mislabelled(*replaced, new), "")
        # Neither would be right with the type that a file inherits from its folder.
        folder, *files = (label.split(":")[2] for label in self.labels("/etc", "/etc/hosts", new))
        self.assertNotIn(folder, files)

    def test_3_the_confined_boot_can_read_the_fixes(self) -> None:
        self.machine.reboot()
        self.assertEqual(self.machine.output("getenforce"), "Enforcing")
        self.assertEqual(self.machine.output("swapon --noheadings"), "")
        settings = self.machine.output("sysctl -n net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables")
        self.assertEqual(settings.split(), ["1", "1"])
