"""Preflight on a real kernel. The tests share one machine, and run in the order of their numbers."""

import re
import shlex
import unittest

from machine import Machine, build_image
from program import Rollbook

CHECKS = ("--only", "swap", "--only", "modules", "--only", "sysctl")
SYSCTLS = "net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables"


class Preflight(unittest.TestCase):
    machine: Machine
    rollbook: Rollbook

    @classmethod
    def setUpClass(cls) -> None:
        cls.machine = cls.enterClassContext(Machine("preflight", disks=[build_image("preflight") / "swap.raw"]))
        cls.rollbook = Rollbook(cls.machine)

    def swap(self) -> set[str]:
        return set(self.machine.output("swapon --noheadings --show=NAME").split())

    def modules(self) -> set[str]:
        return set(self.machine.output("awk '$1 ~ /^(overlay|br_netfilter)$/ { print $1 }' /proc/modules").split())

    def forwards(self) -> bool:
        return self.machine.output("sysctl -n net.ipv4.ip_forward") == "1"

    def assert_right(self) -> None:
        self.assertEqual(self.swap(), set())
        self.assertEqual(self.modules(), {"overlay", "br_netfilter"})
        self.assertEqual(self.machine.output(f"sysctl -n {SYSCTLS}").split(), ["1", "1", "1"])
        self.assertIn("3 with nothing to do", self.rollbook("plan", "preflight", *CHECKS).out)

    def refusal(self, check: str, culprit: str) -> str:
        """The plan of a fix that could not hold: it promises nothing, and names what is in the way."""
        plan = self.rollbook("plan", "preflight", "--only", check, "--fix", check=False)
        self.assertNotEqual(plan.status, 0)
        self.assertIn("0 to do", plan.out)
        self.assertIn(culprit, plan.out)
        return plan.out

    def follow(self, message: str) -> None:
        """Edits the files as the message says, knowing nothing else."""
        edits = [(line, "", file) for line, file in re.findall(r"remove `(.+?)` from (/[^\s;]+)", message)]
        for key, file in re.findall(r"set (\S+) to 1 in (/[^\s,]+)", message):
            edits.append((key.replace(".", "[./]") + " *=.*", f"{key}=1", file))
        self.assertTrue(edits, f"no edit is asked for in: {message}")
        for old, new, file in edits:
            self.machine.run(f"sed -i {shlex.quote(f's|^{old}$|{new}|')} {file}")

    def test_1_problems_are_found_and_planning_changes_nothing(self) -> None:
        swap = {"/dev/vda1", "/swapfile", "/var/swap", "/dev/zram0"}
        self.assertEqual(self.swap(), swap)
        found = self.rollbook("plan", "preflight", *CHECKS, check=False)
        self.assertEqual(found.status, 13)
        for word in (*swap, "/etc/fstab", "var-swap.swap", "overlay, br_netfilter are not loaded"):
            self.assertIn(word, found.out)
        self.rollbook("plan", "preflight", *CHECKS, "--fix")
        self.assertEqual((self.swap(), self.modules(), self.forwards()), (swap, set(), False))

    def test_2_fixes_hold_after_a_reboot(self) -> None:
        self.rollbook("run", "preflight", *CHECKS, "--fix", "--yes")
        self.assert_right()
        self.machine.reboot()
        self.assert_right()

    # From here on, a restart of the unit that does it at boot shows what a setting does, and what the advice does.

    def test_3_modprobe_rules(self) -> None:
        file = "/etc/modprobe.d/hardening.conf"
        for rule in ("install br_netfilter /bin/true", "install br_netfilter /bin/false", "blacklist br_netfilter"):
            with self.subTest(rule):
                self.machine.write(file, f"install cramfs /bin/true\n{rule}\n")
                self.machine.run("rmmod br_netfilter || true; systemctl restart systemd-modules-load || true")
                self.assertNotIn("br_netfilter", self.modules())
                self.follow(self.refusal("modules", file))
                self.machine.run("systemctl restart systemd-modules-load")
                self.assertIn("br_netfilter", self.modules())

    def test_4_a_later_sysctl_file(self) -> None:
        file = "/etc/sysctl.d/zzz-hardening.conf"
        self.machine.write(file, "net.ipv4.ip_forward = 0\n")
        self.machine.run("systemctl restart systemd-sysctl")
        self.assertFalse(self.forwards())
        self.follow(self.refusal("sysctl", file))
        self.machine.run("systemctl restart systemd-sysctl")
        self.assertTrue(self.forwards())

    def test_5_sysctl_conf(self) -> None:
        # Debian 13 does not read this file at boot, but `sysctl --system` reads it last.
        self.machine.write("/etc/sysctl.conf", "net.ipv4.ip_forward=0\n")
        warning = self.rollbook("plan", "preflight", "--only", "sysctl").out
        self.assertIn("/etc/sysctl.conf", warning)
        self.machine.run("sysctl --quiet --load")
        self.assertFalse(self.forwards())
        self.follow(warning)
        self.machine.run("sysctl --quiet --system")
        self.assertTrue(self.forwards())

    def test_6_ufw(self) -> None:
        file = "/etc/ufw/sysctl.conf"
        self.machine.run(f"echo net/ipv4/ip_forward=0 >>{file}")
        # While ufw is off, it applies nothing.
        self.assertNotIn(file, self.rollbook("plan", "preflight", "--only", "sysctl", "--verbose").text)
        self.machine.run("sed -i s/^ENABLED=no/ENABLED=yes/ /etc/ufw/ufw.conf")
        self.machine.run("systemctl restart ufw")
        self.assertFalse(self.forwards())
        self.follow(self.refusal("sysctl", file))
        self.machine.run("systemctl restart ufw")
        self.assertTrue(self.forwards())

    def test_7_zram_tools(self) -> None:
        self.machine.run("systemctl enable --now zramswap")
        self.assertRegex(" ".join(self.swap()), "^/dev/zram")
        self.assertIn("zramswap.service", self.rollbook("run", "preflight", "--only", "swap", "--fix", "--yes").text)
        self.assertEqual(self.swap(), set())

    def test_8_modules_disabled_and_all_holds_after_a_reboot(self) -> None:
        # The boot sets this before udev has loaded the driver of the network.
        self.machine.write("/etc/modules-load.d/network.conf", "virtio_net\n")
        self.machine.write("/etc/sysctl.d/90-lock.conf", "kernel.modules_disabled = 1\n")
        self.machine.run("rm /etc/modules-load.d/90-rollbook.conf; rmmod br_netfilter")
        self.machine.run("systemctl restart systemd-sysctl")
        self.assertNotEqual(self.machine.run("modprobe br_netfilter", check=False).status, 0)
        message = self.refusal("modules", "kernel.modules_disabled")
        advice = re.search(r"write the lines (.+) into (/\S+), and reboot", message)
        assert advice, message
        self.machine.write(advice[2], advice[1].replace(" and ", "\n") + "\n")
        self.machine.reboot()
        self.assertEqual(self.machine.output("sysctl -n kernel.modules_disabled"), "1")
        self.assert_right()

    def test_9_a_slow_program_is_named_and_can_be_given_time(self) -> None:
        self.machine.write("/usr/local/bin/kubelet", "#!/bin/sh\nsleep 15\necho Kubernetes v1.33.4\n")
        self.machine.run("chmod +x /usr/local/bin/kubelet")
        arguments = ("plan", "preflight", "--only", "versions", "--verbose")
        hasty = Rollbook(self.machine, patience=1)(*arguments, check=False)
        for words in ("`kubelet --version` did not end within 10 s", "timeoutFactor"):
            self.assertIn(words, hasty.text)
        self.assertNotIn("unreachable", hasty.text)
        patient = self.rollbook(*arguments, check=False)
        self.assertIn("1.33.4", patient.out)
        self.assertNotIn("did not end", patient.text)
