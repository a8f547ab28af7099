"""Which tests a change in Tests/LabTests can affect. In doubt, the answer is: all."""

import re
from collections.abc import Iterable

# swift-format indents by four spaces, so the indentation shows what a declaration is part of.
PRIVATE_OR_IMPORT = re.compile(r"(import|private|fileprivate|@testable) ")
EXTENDED_TESTS = re.compile(r"extension LabSuite\.(\w+Tests) \{")
DECLARED_TESTS = re.compile(r"    (?:final class|struct) (\w+Tests)\b")


def test_types(text: str) -> set[str] | None:
    """The types of tests that a file declares or extends. None if it has anything else that other files can use."""
    types = set()
    is_in_lab_suite = False
    for line in text.splitlines():
        if re.match(r"[@#\w]", line):
            is_in_lab_suite = line == "extension LabSuite {"
            if extended := EXTENDED_TESTS.fullmatch(line):
                types.add(extended[1])
            elif not is_in_lab_suite and not PRIVATE_OR_IMPORT.match(line):
                return None
        elif is_in_lab_suite and re.match(r"    [@#\w]", line):
            if declared := DECLARED_TESTS.match(line):
                types.add(declared[1])
            elif not line.startswith("    @Suite("):
                return None
    return types or None


def affected_types(changed: Iterable[str], files: Iterable[str]) -> set[str] | None:
    """`changed` has the old and the new text of each changed file, and `files` today's text of all. None means all."""
    affected: set[str] = set()
    unread = list(changed)
    others = list(files)
    while unread:
        types = test_types(unread.pop())
        if types is None:
            return None
        for name in types - affected:
            affected.add(name)
            unread += [text for text in others if re.search(rf"\b{name}\b", text)]
    return affected
