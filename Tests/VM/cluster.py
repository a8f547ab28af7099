"""The virtual machine as a cluster of one master, and a backup of it for the parts that need no more."""

import os
import shutil
from pathlib import Path

from machine import Machine, build_image, wait_until
from program import BINARY, Rollbook

# Reads the API with curl, which starts in a fraction of kubectl's time.
API = "curl -sSf --max-time 60 --cacert /etc/kubernetes/pki/ca.crt --cert /root/admin.pem https://vm:6443"


def master() -> Machine:
    # One processor is emulated much more cheaply than two.
    return Machine("cluster", memory=4096)


def wait_for_cluster(machine: Machine) -> None:
    def ready() -> bool:
        pods = machine.run(f"{API}/api/v1/namespaces/kube-system/pods | grep -o .ready.:.true. | wc -l", check=False)
        return pods.out.strip() == "4"

    wait_until("the four pods of the control plane", ready, 1800, pause=20)


def kept_state() -> Path:
    """Where a state folder with a backup is kept for the next part; another program or image needs another."""
    return build_image("cluster") / f"state.{os.stat(BINARY).st_mtime_ns}"


def keep_state(rollbook: Rollbook) -> None:
    target = kept_state()
    for old in target.parent.glob("state.*"):
        shutil.rmtree(old)
    Path(shutil.copytree(rollbook.state, target.with_suffix(".new"), symlinks=True)).rename(target)


def state_with_backup() -> Path:
    if not kept_state().exists():
        with master() as machine:
            wait_for_cluster(machine)
            rollbook = Rollbook(machine)
            rollbook("run", "nightly-backup", "--yes")
            keep_state(rollbook)
    return kept_state()
