"""The last result of each suite, in results.tsv."""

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
    versions: str
    # The kinds of step in which Rollbook was killed, or a dash.
    kills: str


def git(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["git", "-C", str(ROOT), *arguments], capture_output=True, text=True, check=False)


def present_commit() -> str:
    """It ends with + if an input has changes that are not committed."""
    commit = git("rev-parse", "--short=8", "HEAD").stdout.strip() or "unknown"
    return commit + ("+" if git("status", "--porcelain", "--", *INPUTS).stdout else "")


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
    lines = read() | {line.suite: line}
    (ROOT / FILE).write_text("".join("\t".join(fields) + "\n" for fields in [Line._fields, *sorted(lines.values())]))
