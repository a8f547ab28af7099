"""The suites of suites.toml, and one for each part of the tour on each layout of tour.toml."""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent.parent


@dataclass
class Suite:
    name: str
    tests: list[str]
    runbooks: list[str]
    target: str = "test-long"
    up: list[str] = field(default_factory=list)
    minors: int | None = None
    needs: list[str] = field(default_factory=list)
    follows: list[str] = field(default_factory=list)
    continues: str | None = None
    in_sequence: bool = False
    # Only a part of the tour knows which runbooks `describe` must refuse.
    refused: list[str] | None = None


@dataclass
class Layout:
    name: str
    up: list[str]
    refused: list[str]
    left_out: dict[str, list[str]]
    needs: list[str] = field(default_factory=list)

    @property
    def excused(self) -> set[str]:
        return set(self.refused).union(*self.left_out.values())


def read(name: str) -> dict[str, Any]:
    return tomllib.loads((HERE / name).read_text())


def shipped_runbooks() -> list[str]:
    return sorted(path.stem for path in (HERE.parent.parent / "Runbooks").glob("*.yaml"))


def changing_kinds() -> list[str]:
    """The kinds of step that do not only read, from the page that a test keeps equal to the code."""
    reference = (HERE.parent.parent / "Docs/Parameters.md").read_text()
    return re.findall(r"^### (\S+)\n\n.* \((?:guarded|idempotent)\)\.$", reference, re.MULTILINE)


def layouts() -> list[Layout]:
    return [Layout(name, **keys) for name, keys in read("tour.toml")["layouts"].items()]


def tour_of(layout: Layout) -> Iterator[Suite]:
    prefix, target = ("tour", "tour") if layout.name == "standard" else (f"{layout.name}-tour", "test-long")
    earlier: list[str] = []
    for name, part in read("tour.toml")["parts"].items():
        tests = {test: runbooks for test, runbooks in part["tests"].items() if layout.excused.isdisjoint(runbooks)}
        if not tests:
            continue
        runbooks = [runbook for runbooks in tests.values() for runbook in runbooks]
        yield Suite(
            f"{prefix}-{name}",
            [f"TourTests/{test}" for test in tests],
            runbooks,
            target,
            up=layout.up + (["--old-etcd"] if "etcd-upgrade" in runbooks else []),
            needs=layout.needs,
            follows=earlier.copy(),
            refused=layout.refused,
        )
        earlier.append(f"{prefix}-{name}")


def read_suites() -> list[Suite]:
    tours = [suite for layout in layouts() for suite in tour_of(layout)]
    return tours + [Suite(name, **keys) for name, keys in read("suites.toml").items()]


def needed_tests(suite: Suite) -> list[str]:
    """Its own tests, and those that make the cluster which it continues."""
    if suite.continues is None:
        return suite.tests
    return suite.tests + needed_tests(next(other for other in read_suites() if other.name == suite.continues))


def gaps_in_tours(suites: list[Suite]) -> list[str]:
    shipped = set(shipped_runbooks())
    toured = {name for suite in suites if suite.target == "tour" for name in suite.runbooks}
    gaps = [f"the tour does not run {name}" for name in sorted(shipped - toured)]
    for layout in layouts():
        covered = layout.excused.union(*(suite.runbooks for suite in tour_of(layout)))
        gaps += [f"the tour of {layout.name} neither runs nor excuses {name}" for name in sorted(shipped - covered)]
    return gaps
