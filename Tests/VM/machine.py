"""A throw-away virtual machine under QEMU's emulation. It reaches no network, and is reached on 127.0.0.1 only."""

import contextlib
import os
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Self

HERE = Path(__file__).resolve().parent
BOOT_SECONDS = 900
# The kernel ends such a command even if its parent is killed.
DIES_WITH_PARENT = ("setpriv", "--pdeathsig", "KILL")

# The runner ends a part with SIGTERM; like Ctrl-C, that must unwind every `with`.
signal.signal(signal.SIGTERM, signal.default_int_handler)


@dataclass(frozen=True)
class Result:
    status: int
    out: str
    err: str

    @property
    def text(self) -> str:
        return self.out + self.err


def log(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, flush=True)


def wait_until(what: str, holds: Callable[[], bool], seconds: float, pause: float = 2) -> None:
    started = time.monotonic()
    while not holds():
        if time.monotonic() - started > seconds:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(pause)
    log(f"waited {time.monotonic() - started:.0f} s for {what}")


def execute(label: str, command: Sequence[str], timeout: float, check: bool, stdin: str = "") -> Result:
    """Runs a program on this machine, and logs what it printed."""
    log(label)
    started = time.monotonic()
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, errors="replace", timeout=timeout)
    result = Result(done.returncode, done.stdout, done.stderr)
    print(f"{result.text}[exit {result.status}, {time.monotonic() - started:.1f} s]", flush=True)
    if check and result.status != 0:
        raise AssertionError(f"{label}\nended with {result.status}:\n{result.text}")
    return result


def build_image(recipe: str | Path) -> Path:
    """The folder of an image, by its name in images/ or by the path of its recipe."""
    path = recipe if isinstance(recipe, Path) else HERE / "images" / f"{recipe}.sh"
    built = subprocess.run([HERE / "build-image", path], stdout=subprocess.PIPE, text=True, check=True)
    return Path(built.stdout.strip())


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


class Machine:
    """Boots on entering `with`, and is gone with all its files on leaving it.

    `memory` is in MiB. `disks` become /dev/vda and so on: a number is an empty disk of so many MiB, and a path is a
    raw image, which is never written to.
    """

    def __init__(
        self, image: str | Path = "base", memory: int = 1024, processors: int = 1, disks: Sequence[int | Path] = ()
    ) -> None:
        self.image = build_image(image)
        self.memory = memory
        self.processors = processors
        self.disks = [self.image / "disk.raw", *disks]
        self.port = free_port()

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="rollbook-vm.")))
            self._write_ssh_files()
            # After a warm reset GRUB can hang, so a reboot ends QEMU, and the loop starts it again on the same disks.
            loop = ["sh", "-c", 'while "$@"; do :; done', "sh"]
            command = [*DIES_WITH_PARENT, *loop, *DIES_WITH_PARENT, *self._qemu_command(), "-no-reboot"]
            self._qemu = stack.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL))
            stack.callback(self._qemu.kill)
            stack.callback(self._disconnect)
            log(f"booting {self.image.name}; log in with: ssh -F {self.folder}/ssh_config root@vm")
            self.wait_for_reboot("")
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def run(self, script: str, user: str = "root", timeout: float = 600, check: bool = True, stdin: str = "") -> Result:
        """Runs bash with -e and pipefail in the machine, as root or as ops, who may use sudo."""
        command = [*self._ssh(), f"{user}@vm", f"set -eo pipefail\n{script}"]
        return execute(f"{user}@vm$ {script}", command, timeout, check, stdin)

    def output(self, script: str, user: str = "root") -> str:
        return self.run(script, user).out.strip()

    def write(self, path: str, text: str) -> None:
        self.run(f"mkdir -p {shlex.quote(os.path.dirname(path))}; cat >{shlex.quote(path)}", stdin=text)

    def copy_in(self, source: Path, target: str, user: str = "root") -> None:
        """Copies a file or a folder. This is slow: much data belongs in a recipe or on a disk."""
        command = ["scp", "-qrp", "-F", str(self.folder / "ssh_config"), str(source), f"{user}@vm:{target}"]
        execute(f"copy {source} to {target}", command, 1200, check=True)

    def boot_id(self) -> str:
        return self.output("cat /proc/sys/kernel/random/boot_id")

    def reboot(self) -> None:
        before = self.boot_id()
        self.run("systemctl reboot", check=False)
        self.wait_for_reboot(before)

    def wait_for_reboot(self, old_boot_id: str) -> None:
        """Waits until another boot than the given one has started all its units."""
        self._disconnect()
        script = "systemctl is-system-running --wait; cat /proc/sys/kernel/random/boot_id"
        command = [*self._ssh(), "-o", "ControlPath=none", "-o", "ConnectTimeout=15", "root@vm", script]

        def booted() -> bool:
            if self._qemu.poll() is not None:
                raise ChildProcessError(f"QEMU ended with {self._qemu.returncode}")
            answer = subprocess.run(command, input="", capture_output=True, text=True, timeout=BOOT_SECONDS)
            words = answer.stdout.split()
            return len(words) == 2 and words[0] in ("running", "degraded") and words[1] != old_boot_id

        try:
            wait_until("the boot", booted, BOOT_SECONDS)
        except (TimeoutError, subprocess.TimeoutExpired):
            log("the console ends with:\n" + (self.folder / "console.log").read_text(errors="replace")[-4000:])
            raise

    def write_inventory(self, cluster: str = "", ssh: str = "", rest: str = "") -> Path:
        """An inventory with the machine as the only master. `cluster` and `ssh` are one more line of these sections."""
        path = self.folder / "inventory.yaml"
        path.write_text(f"""format: 1
cluster:
  id: vm
  topology: stacked
  {cluster}
ssh:
  user: ops
  port: {self.port}
  identityFile: {self.folder}/id_ed25519
  knownHosts: {self.folder}/known_hosts
  become: sudo
  {ssh}
masters:
  - {{ name: vm, address: 127.0.0.1, clusterAddress: 10.0.2.15 }}
{rest}
""")
        return path

    def _ssh(self) -> list[str]:
        return ["ssh", "-F", str(self.folder / "ssh_config")]

    def _disconnect(self) -> None:
        for user in ("root", "ops"):
            subprocess.run([*self._ssh(), "-O", "exit", f"{user}@vm"], capture_output=True, timeout=30)

    def _write_ssh_files(self) -> None:
        shutil.copy(self.image / "id_ed25519", self.folder)
        (self.folder / "known_hosts").write_text(f"[127.0.0.1]:{self.port} {(self.image / 'host_key.pub').read_text()}")
        # A login costs seconds under emulation, so commands share one connection.
        (self.folder / "ssh_config").write_text(f"""Host vm
  HostName 127.0.0.1
  Port {self.port}
  IdentityFile {self.folder}/id_ed25519
  IdentitiesOnly yes
  UserKnownHostsFile {self.folder}/known_hosts
  StrictHostKeyChecking yes
  BatchMode yes
  KexAlgorithms curve25519-sha256
  ControlMaster auto
  ControlPath {self.folder}/%r.socket
  ControlPersist 600
  ServerAliveInterval 15
  ServerAliveCountMax 20
""")

    def _qemu_command(self) -> list[str]:
        command = ["qemu-system-x86_64", "-accel", "tcg", "-cpu", "Nehalem", "-nodefaults", "-display", "none"]
        command += ["-m", str(self.memory), "-smp", str(self.processors), "-kernel", str(self.image / "grub")]
        # Without graphics, the firmware and GRUB write to the serial console too.
        command += ["-machine", "graphics=off"]
        command += ["-chardev", f"file,id=console,path={self.folder}/console.log,append=on"]
        command += ["-serial", "chardev:console", "-device", "virtio-rng-pci"]
        command += ["-netdev", f"user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:{self.port}-:22"]
        command += ["-device", "virtio-net-pci,netdev=net,romfile="]
        for number, disk in enumerate(self.disks):
            overlay = self.folder / f"disk{number}.qcow2"
            content = ["-b", str(disk.resolve()), "-F", "raw"] if isinstance(disk, Path) else ["-o", f"size={disk}M"]
            subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", *content, overlay], check=True, timeout=60)
            device = "virtio-blk-pci" if number else "nvme,serial=root,bootindex=1"
            command += ["-drive", f"file={overlay},format=qcow2,if=none,id=disk{number},cache=unsafe"]
            command += ["-device", f"{device},drive=disk{number}"]
        return command
