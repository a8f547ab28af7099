"""The last result of each suite, in results.tsv."""

import fcntl
import subprocess
from functools import cache
from pathlib import Path
from typing import NamedTuple

from changed_tests import affected_types

ROOT = Path(__file__).resolve().parents[3]
FILE = "Tests/Lab/results.tsv"
# Most changes of the program touch code that all runbooks share, so every change of these makes all results stale.
SHARED_INPUTS = ["Package.swift", "Plugins", "Sources", "Runbooks", "Tests/Lab"]
TESTS = "Tests/LabTests"
# The record itself and the pages. Two suites type the commands of a page: run them again if those commands change.
NO_INPUTS = [f":!{FILE}", ":!*.md", ":!Tests/Lab/lib/suite_record.py", ":!Tests/Lab/lib/changed_tests.py"]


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
    uncommitted = git("status", "--porcelain", "--", *SHARED_INPUTS, TESTS, *NO_INPUTS).stdout
    return commit + ("+" if uncommitted else "")


def present_lab() -> str:
    return "extra" if Path("/run/lock/rollbook-extra-lab").exists() else "usual"


@cache
def affected_since(commit: str) -> set[str] | None:
    """The types of tests that the changes since a commit can affect. None means all."""
    if present_commit().endswith("+") or git("diff", "--quiet", commit, "--", *SHARED_INPUTS, *NO_INPUTS).returncode:
        return None
    changed = []
    for path in git("diff", "--name-only", "--no-renames", commit, "--", TESTS).stdout.splitlines():
        versions = [git("show", f"{revision}:{path}") for revision in (commit, "HEAD")]
        changed += [version.stdout for version in versions if version.returncode == 0]
    return affected_types(changed, [path.read_text() for path in (ROOT / TESTS).rglob("*.swift")])


def is_current(commit: str, tests: list[str]) -> bool:
    """`tests` are entries of suites.toml, such as `HealthTests` or `HealthTests/well`."""
    affected = affected_since(commit)
    return affected is not None and affected.isdisjoint(test.split("/")[0] for test in tests)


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
