"""The program under test, run on this machine against a virtual one."""

import os
from pathlib import Path

from machine import Machine, Result, execute

BINARY = Path(os.environ["ROLLBOOK_BINARY"])
# The emulator is slower than any real host.
PATIENCE = 10


class Rollbook:
    def __init__(self, machine: Machine, patience: int = PATIENCE, rest: str = "") -> None:
        self.state = machine.folder / "state"
        self.inventory = machine.write_inventory(
            cluster="settleTimeout: 20m", ssh=f"connectTimeout: 2m\n  timeoutFactor: {patience}", rest=rest
        ).rename(machine.folder / f"inventory-{patience}.yaml")

    def __call__(self, *arguments: str, check: bool = True) -> Result:
        command = [str(BINARY), *arguments, "--inventory", str(self.inventory), "--state-dir", str(self.state)]
        return execute(f"rollbook {' '.join(arguments)}", command, 3600, check)
