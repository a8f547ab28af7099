"""The sandbox for restore tests, on an admin machine with the AppArmor profile for bubblewrap that Ubuntu turns on."""

import shutil
import tempfile
import unittest
from pathlib import Path

import cluster
from machine import Machine, execute
from program import BINARY, PATIENCE

INVENTORY = "format: 1\ncluster: { id: vm }\nmasters: [{ name: vm, address: 127.0.0.1 }]\n"


class AppArmor(unittest.TestCase):
    machine: Machine

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="rollbook-vm.")))
        # A disk brings the files in much faster than SSH. Each user gets a state folder of their own.
        for user in ("root", "ops"):
            shutil.copytree(cluster.state_with_backup(), folder / "files" / user, symlinks=True)
        shutil.copy(BINARY, folder / "files" / "rollbook")
        (folder / "files" / "inventory.yaml").write_text(INVENTORY)
        disk = folder / "disk.raw"
        execute("make a disk", ["mke2fs", "-q", "-t", "ext4", "-d", str(folder / "files"), str(disk), "8G"], 600, True)
        cls.machine = cls.enterClassContext(Machine("apparmor", memory=2048, disks=[disk]))
        cls.machine.run("mount /dev/vda /mnt; chmod a+rX /mnt{,/rollbook,/inventory.yaml}; chown -R ops: /mnt/ops")

    def test_1_the_profile_is_enforced(self) -> None:
        profiles = self.machine.output("cat /sys/kernel/security/apparmor/profiles").splitlines()
        self.assertLessEqual({"bwrap (enforce)", "unpriv_bwrap (enforce)"}, set(profiles))
        # Root may change its user in bubblewrap, unless the profile applies: a copy of the program has none.
        arguments = "--ro-bind / / --cap-add CAP_SETUID setpriv --reuid=65533 true"
        self.machine.run(f"cp /usr/bin/bwrap /root/unconfined; /root/unconfined {arguments}")
        self.assertIn("setresuid failed", self.machine.run(f"bwrap {arguments}", check=False).err)

    def test_2_restore_test_as_root(self) -> None:
        self.assert_restores("root")

    def test_3_restore_test_as_a_user(self) -> None:
        self.assert_restores("ops")

    def assert_restores(self, user: str) -> None:
        self.assertEqual(self.machine.run("command -v etcd etcdctl etcdutl", user, check=False).out, "")
        command = f"/mnt/rollbook backups verify --level 3 --inventory /mnt/inventory.yaml --state-dir /mnt/{user}"
        verified = self.machine.run(f"ROLLBOOK_TIMEOUT_FACTOR={PATIENCE} {command}", user, timeout=1800)
        self.assertIn("level 3 reached", verified.out)
