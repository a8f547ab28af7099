"""What a shell file defines, reads and sets, from the syntax tree that shfmt prints."""

import json
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Node = dict[str, Any]
INCLUDE = re.compile(r"\. (\S+\.sh)")
NAME = re.compile(r"[A-Za-z_]\w*")


@dataclass
class Scope:
    """A function, or the part of a file outside of all functions."""

    name: str
    lines: range
    words: set[str] = field(default_factory=set)
    commands: set[str] = field(default_factory=set)
    read: set[str] = field(default_factory=set)
    local: set[str] = field(default_factory=set)
    assigned: set[str] = field(default_factory=set)
    assigned_in_subshell: set[str] = field(default_factory=set)

    @property
    def shared(self) -> set[str]:
        return self.assigned - self.local - {"_", "IFS"}


class ShellFile:
    def __init__(self, path: str, text: str) -> None:
        self.path = path
        self.lines = text.splitlines()
        self.header_length = next((n for n, line in enumerate(self.lines) if not line.startswith("#")), len(self.lines))
        self.includes = [match[1] for line in self.lines if (match := INCLUDE.fullmatch(line))]
        self.outside = Scope("", range(0))
        self.functions: list[Scope] = []
        self._source = text.encode()
        parsed = subprocess.run(["shfmt", "-ln=bash", "--to-json"], input=self._source, capture_output=True)
        if parsed.returncode != 0:
            raise SystemExit(f"{path}:{parsed.stderr.decode().strip()}")
        self._statements: list[Node] = json.loads(parsed.stdout).get("Stmts", [])
        self._walk(self._statements, self.outside, False)

    def header_words(self, label: str) -> set[str]:
        """The words of the lines `# LABEL: …` in the opening comment."""
        start = f"# {label}: "
        header = self.lines[: self.header_length]
        return {word for line in header if line.startswith(start) for word in line.removeprefix(start).split()}

    def disabled_checks(self) -> set[str]:
        """What the opening comment turns off, for the whole file."""
        header = [line for line in self.lines[: self.header_length] if line.startswith("# shellcheck disable=")]
        return {code for line in header for code in re.findall(r"SC\d+", line)}

    def lines_that_run(self) -> list[int]:
        """Where including the file does more than define a function or a constant."""
        return [statement["Pos"]["Line"] for statement in self._statements if not self._only_defines(statement)]

    def _only_defines(self, statement: Node) -> bool:
        line = self.lines[statement["Pos"]["Line"] - 1]
        command = statement["Cmd"]
        # time-limit.sh must copy standard error before any caller redirects it.
        if command["Type"] == "FuncDecl" or INCLUDE.fullmatch(line) or line == "exec 7>&2":
            return True
        if command["Type"] != "CallExpr" or command.get("Args"):
            return False
        return not any(is_computed(node) for node in nodes_in(command))

    def _walk(self, node: Node | list[Node] | None, scope: Scope, in_subshell: bool) -> None:
        if isinstance(node, list):
            for each in node:
                self._walk(each, scope, in_subshell)
            return
        if not isinstance(node, dict):
            return
        kind = node.get("Type")
        if kind == "FuncDecl":
            scope = Scope(node["Name"]["Value"], range(node["Pos"]["Line"], node["End"]["Line"] + 1))
            self.functions.append(scope)
            self._walk(node["Body"], scope, False)
            return
        in_subshell = in_subshell or kind in ("Subshell", "CmdSubst") or self._is_pipeline(node)
        (scope.assigned_in_subshell if in_subshell else scope.assigned).update(assigned_by(node))
        if kind == "DeclClause" and node["Variant"]["Value"] == "local":
            scope.local.update(each["Name"]["Value"] for each in node["Args"])
        elif kind == "ParamExp":
            scope.read.add(node["Param"]["Value"])
        elif kind == "ArithmExp":
            scope.read.update(each["Value"] for each in nodes_in(node) if each.get("Type") == "Lit")
        elif kind == "CallExpr":
            scope.words.update(words_of(node))
            scope.commands.update(commands_of(node))
        for child in node.values():
            self._walk(child, scope, in_subshell)

    def _is_pipeline(self, node: Node) -> bool:
        if node.get("Type") != "BinaryCmd":
            return False
        return re.match(rb"\|[^|]", self._source[node["OpPos"]["Offset"] :]) is not None


def words_of(call: Node) -> list[str]:
    """The words of a command that are plain names."""
    parts = [word["Parts"] for word in call.get("Args", [])]
    return [part[0]["Value"] for part in parts if len(part) == 1 and NAME.fullmatch(part[0].get("Value", ""))]


def commands_of(call: Node) -> list[str]:
    """What a command runs: its first word, and the command that `within SECONDS` repeats."""
    arguments = call.get("Args", [])
    first = words_of({"Args": arguments[:1]})
    return first + words_of({"Args": arguments[2:3]}) if first == ["within"] else first


def assigned_by(node: Node) -> list[str]:
    match node.get("Type"):
        case "WordIter":
            return [node["Name"]["Value"]]
        case "DeclClause":
            return [each["Name"]["Value"] for each in node["Args"] if "Name" in each and not each.get("Naked")]
        case "CallExpr" if not node.get("Args"):
            return [each["Name"]["Value"] for each in node["Assigns"]]
        case "CallExpr" if words_of(node)[:1] == ["read"]:
            return words_of(node)[1:]
        case _:
            return []


def is_computed(node: Node) -> bool:
    """Whether it is the output of a command, or an argument of the script."""
    kind = node.get("Type")
    return kind == "CmdSubst" or (kind == "ParamExp" and not NAME.fullmatch(node["Param"]["Value"]))


def nodes_in(tree: object) -> Iterator[Node]:
    if isinstance(tree, dict):
        yield tree
        tree = list(tree.values())
    if isinstance(tree, list):
        for branch in tree:
            yield from nodes_in(branch)
