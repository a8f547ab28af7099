"""The last result of each suite, in results.tsv."""

import fcntl
import subprocess
from functools import cache
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
FILE = "Tests/Lab/results.tsv"
# Most changes of the program touch code that all runbooks share, so every change of these makes all results stale.
INPUTS = ["Package.swift", "Plugins", "Sources", "Runbooks", "Tests/Lab", "Tests/LabTests", f":!{FILE}", ":!*.md"]


class Line(NamedTuple):
    suite: str
    result: str
    commit: str
    minutes: str
    # `usual` or `extra`. An extra lab shares the processors with others, so its minutes say less.
    lab: str
    versions: str
    # The kinds of step in which Rollbook was killed, or a dash.
    kills: str


def git(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["git", "-C", str(ROOT), *arguments], capture_output=True, text=True, check=False)


def present_commit() -> str:
    """It ends with + if an input has changes that are not committed."""
    commit = git("rev-parse", "--short=8", "HEAD").stdout.strip() or "unknown"
    return commit + ("+" if git("status", "--porcelain", "--", *INPUTS).stdout else "")


def present_lab() -> str:
    return "extra" if Path("/run/lock/rollbook-extra-lab").exists() else "usual"


@cache
def is_current(commit: str) -> bool:
    return not present_commit().endswith("+") and git("diff", "--quiet", commit, "--", *INPUTS).returncode == 0


def read() -> dict[str, Line]:
    lines = {}
    for number, text in enumerate((ROOT / FILE).read_text().splitlines()[1:], start=2):
        fields = text.split("\t")
        if len(fields) != len(Line._fields) or not fields[3].isdigit():
            raise SystemExit(f"{FILE}:{number}: this is not a suite's result. Next: delete that line")
        lines[fields[0]] = Line(*fields)
    return lines


def write(line: Line) -> None:
    # The suites of two labs can end at the same time.
    with (ROOT / FILE).open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        lines = read() | {line.suite: line}
        rows = [Line._fields, *sorted(lines.values())]
        (ROOT / FILE).write_text("".join("\t".join(fields) + "\n" for fields in rows))
