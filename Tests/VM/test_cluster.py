"""The machine as a cluster of one master on cgroup v2. The tests share it, and run in the order of their numbers."""

import json
import unittest

import cluster
from cluster import API
from machine import Machine
from program import Rollbook

MAPS = f"{API}/api/v1/namespaces/default/configmaps"


class Cluster(unittest.TestCase):
    machine: Machine
    rollbook: Rollbook

    @classmethod
    def setUpClass(cls) -> None:
        cls.machine = cls.enterClassContext(cluster.master())
        cls.rollbook = Rollbook(cls.machine)
        cluster.wait_for_cluster(cls.machine)

    def create(self, name: str) -> str:
        body = json.dumps({"metadata": {"name": name}})
        made = self.machine.run(f"{MAPS} --json @-", stdin=body)
        return str(json.loads(made.out)["metadata"]["uid"])

    def uids(self) -> dict[str, str]:
        items = json.loads(self.machine.output(MAPS))["items"]
        return {item["metadata"]["name"]: item["metadata"]["uid"] for item in items}

    def test_1_backup(self) -> None:
        self.assertEqual(self.machine.output("stat --file-system --format %T /sys/fs/cgroup"), "cgroup2fs")
        self.create("precious")
        self.rollbook("run", "nightly-backup", "--yes")
        self.assertIn("level 3 reached", self.rollbook("backups", "verify", "--level", "3").out)
        cluster.keep_state(self.rollbook)

    def test_2_maintenance_reboots_into_a_newer_kernel(self) -> None:
        boot, old = self.machine.boot_id(), self.machine.output("uname -r")
        self.assertIn("linux-image-cloud-amd64", self.rollbook("plan", "host-maintenance").out)
        self.rollbook("run", "host-maintenance", "--yes", "--reboot-timeout", "30m")
        self.assertNotEqual(self.machine.boot_id(), boot)
        kernels = self.machine.output("linux-version list | linux-version sort").split()
        self.assertEqual(kernels, [old, self.machine.output("uname -r")])
        node = json.loads(self.machine.output(f"{API}/api/v1/nodes/vm"))
        self.assertEqual(node["status"]["nodeInfo"]["kernelVersion"], kernels[-1])
        self.assertNotIn("unschedulable", node["spec"])

    def test_3_restore_after_the_reboot(self) -> None:
        uid = self.uids()["precious"]
        self.machine.run(f"{MAPS}/precious --request DELETE")
        self.create("later")
        self.assertNotIn("precious", self.uids())
        self.rollbook("run", "etcd-restore", "--backup", "latest", "--confirm", "vm", "--yes")
        restored = self.uids()
        self.assertEqual(restored.get("precious"), uid)
        self.assertNotIn("later", restored)
