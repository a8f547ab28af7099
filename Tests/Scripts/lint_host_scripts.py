"""Checks the scripts below a folder against the rules in CONTRIBUTING.md, each with its includes, as a host gets it."""

import json
import os
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from shell_file import INCLUDE, NAME, Scope, ShellFile

UNUSED, UNASSIGNED = "SC2034", "SC2154"
# Nearly every library reads these of lines.sh.
COMMON = {"eol", "tab", "picked"}
# Every other command with an underscore is a function.
PROGRAMS = {"apparmor_parser"}


@dataclass(frozen=True, order=True)
class Finding:
    path: str
    line: int
    text: str


class Script:
    """A file that no other one includes."""

    def __init__(self, path: str, files: dict[str, ShellFile]) -> None:
        self.path = path
        self.files: list[ShellFile] = []
        # The file and the line number of each line that the host gets.
        self.places: list[tuple[ShellFile, int]] = []
        self._include(files[path], files)

    def _include(self, file: ShellFile, files: dict[str, ShellFile]) -> None:
        """As Plugins/embed.awk does."""
        if file in self.files:
            return
        self.files.append(file)
        for number in range(file.header_length + 1, len(file.lines) + 1):
            if match := INCLUDE.fullmatch(file.lines[number - 1]):
                self._include(files[match[1]], files)
            else:
                self.places.append((file, number))

    def functions_defined_twice(self) -> Iterator[Finding]:
        first: dict[str, str] = {}
        for file in self.files:
            for function in file.functions:
                if function.name in first:
                    text = f"{function.name} is also defined in {first[function.name]}, and {self.path} has both"
                    yield Finding(file.path, function.lines.start, text)
                first[function.name] = file.path

    def missing_functions(self) -> Iterator[Finding]:
        """shellcheck takes every unknown command for a program."""
        defined = {function.name for file in self.files for function in file.functions}
        uncalled = self.uncalled_functions()
        for file in self.files:
            for scope in [file.outside, *file.functions]:
                missing = {name for name in scope.commands if "_" in name} - defined - PROGRAMS
                if missing and scope not in uncalled:
                    text = f"{self.path} does not define {', '.join(sorted(missing))}"
                    yield Finding(file.path, max(1, scope.lines.start), text)

    def uncalled_functions(self) -> list[Scope]:
        left = [function for file in self.files for function in file.functions]
        words = {word for file in self.files for word in file.outside.words}
        while called := [function for function in left if function.name in words]:
            left = [function for function in left if function.name not in words]
            words.update(word for function in called for word in function.words)
        return left

    def shellcheck(self) -> set[Finding]:
        text = "".join(file.lines[number - 1] + "\n" for file, number in self.places)
        # A library's functions are unreachable in the scripts that do not use them (SC2317, SC2329).
        command = ["shellcheck", "--shell=dash", "--format=json1", "--exclude=SC2317,SC2329", "-"]
        answer = subprocess.run(command, input=":\n" + text, stdout=subprocess.PIPE, text=True)
        uncalled = self.uncalled_functions()
        findings = set()
        for comment in json.loads(answer.stdout)["comments"]:
            file, number = self.places[comment["line"] - 2]
            code = f"SC{comment['code']}"
            is_uncalled = any(number in function.lines and function in uncalled for function in file.functions)
            if code not in file.disabled_checks() and not (code == UNASSIGNED and is_uncalled):
                findings.add(Finding(file.path, number, f"{code} {comment['message']}"))
        return findings


def shellcheck(scripts: list[Script]) -> Iterator[Finding]:
    """A library's variable is unused only if each script with that library leaves it so."""
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        counts = Counter(finding for findings in pool.map(Script.shellcheck, scripts) for finding in findings)
    users = Counter(file.path for script in scripts for file in script.files)
    for finding, count in counts.items():
        if not finding.text.startswith(UNUSED) or count == users[finding.path]:
            yield finding


def variables_set(file: ShellFile, is_library: bool) -> set[str]:
    in_functions = {name for function in file.functions for name in function.shared}
    return in_functions | file.outside.shared if is_library else in_functions - file.outside.shared


def variables_read(file: ShellFile) -> set[str]:
    scopes = [file.outside, *file.functions]
    own = {name for scope in scopes for name in scope.assigned | scope.assigned_in_subshell}
    read = {name for scope in scopes for name in scope.read if NAME.fullmatch(name) and name.islower()}
    return read - own - COMMON


def check_header(file: ShellFile, is_library: bool) -> Iterator[Finding]:
    reads = variables_read(file) if is_library else set()
    for label, names in [("Reads", reads), ("Sets", variables_set(file, is_library))]:
        listed = file.header_words(label)
        advice = "make it local, or add it" if label == "Sets" else "add it"
        for name in names - listed:
            yield Finding(file.path, 1, f"it {label.lower()} `{name}`: {advice} to `# {label}:` in the opening comment")
        for name in listed - names:
            yield Finding(file.path, 1, f"`# {label}:` names `{name}`, which is not true")
    if file.disabled_checks() & {UNUSED, UNASSIGNED}:
        yield Finding(file.path, 1, "it turns off shellcheck's warnings about variables")


def check(texts: dict[str, str]) -> list[Finding]:
    files = {path: ShellFile(path, text) for path, text in texts.items()}
    libraries = {path for file in files.values() for path in file.includes}
    scripts = [Script(path, files) for path in files if path not in libraries]
    findings = set(shellcheck(scripts))
    for script in scripts:
        findings.update(script.functions_defined_twice())
        findings.update(script.missing_functions())
    for path, file in files.items():
        findings.update(check_header(file, path in libraries))
    for path in libraries:
        for line in files[path].lines_that_run():
            findings.add(Finding(path, line, "this runs when the library is included: move it into a function"))
    return sorted(findings)


def main(folder: Path) -> int:
    findings = check({str(path.relative_to(folder)): path.read_text() for path in sorted(folder.rglob("*.sh"))})
    for finding in findings:
        print(f"{folder / finding.path}:{finding.line}: {finding.text}")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
