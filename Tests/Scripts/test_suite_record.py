"""Which changes make a recorded result of the lab stale, in a repository of its own."""

import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Lab/lib"))
import suite_record  # noqa: E402
import suite_table  # noqa: E402


def swift(name: str, body: str = "", after: str = "") -> str:
    return (
        "import Testing\n\nextension LabSuite {\n"
        f'    @Suite("{name}")\n    struct {name}Tests {{\n        @Test func first() {{ {body} }}\n    }}\n}}\n{after}'
    )


HELPER = "extension Controller {\n    func help() {}\n}\n"
FILES = {
    "Sources/main.swift": "",
    "Tests/LabTests/Controller.swift": "struct Controller {\n    let hosts = LabSuite.HostTests.hosts\n}\n",
    "Tests/LabTests/AloneTests.swift": swift("Alone", after="private func help() {}\n"),
    "Tests/LabTests/HostTests.swift": swift("Host"),
    "Tests/LabTests/MixedTests.swift": swift("Mixed", after=HELPER),
    "Tests/LabTests/Tour/TourTests.swift": swift("Tour"),
    "Tests/LabTests/Tour/TourTests+Data.swift": "extension LabSuite.TourTests {\n    @Test func data() {}\n}\n",
    "Tests/LabTests/UserTests.swift": swift("User", "TourTests().data()"),
    "Tests/LabTests/FarTests.swift": swift("Far", "UserTests().first()"),
}
ALL = {"Alone", "Host", "Mixed", "Tour", "User", "Far"}


class SuiteRecordTests(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(patch.object(suite_record, "ROOT", self.root))
        self.git("init")
        self.write(FILES)
        self.commit()
        self.recorded = suite_record.present_commit()

    def git(self, *arguments: str) -> None:
        suite_record.git("-c", "user.name=test", "-c", "user.email=test@example.org", *arguments).check_returncode()

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def commit(self) -> None:
        self.git("add", "--all")
        self.git("commit", "--no-gpg-sign", "--message", "Change")

    def stale(self) -> set[str]:
        suite_record.affected_since.cache_clear()
        return {name for name in ALL if not suite_record.is_current(self.recorded, [f"{name}Tests/first"])}

    def stale_after(self, name: str, text: str) -> set[str]:
        self.git("reset", "--hard", self.recorded)
        self.write({name: text})
        self.commit()
        return self.stale()

    def test_pages_and_results_are_no_inputs(self) -> None:
        for name in ["Sources/README.md", suite_record.FILE]:
            self.assertEqual(self.stale_after(name, "new"), set(), name)

    def test_program_and_lab_affect_all(self) -> None:
        for name in ["Sources/main.swift", "Runbooks/a.yaml", "Tests/Lab/lab"]:
            self.assertEqual(self.stale_after(name, "new"), ALL, name)

    def test_file_of_tests_affects_its_type(self) -> None:
        self.assertEqual(self.stale_after("Tests/LabTests/AloneTests.swift", swift("Alone", "new()")), {"Alone"})

    def test_users_of_a_type_are_affected_too(self) -> None:
        text = "extension LabSuite.TourTests {\n    @Test func data() { new() }\n}\n"
        self.assertEqual(self.stale_after("Tests/LabTests/Tour/TourTests+Data.swift", text), {"Tour", "User", "Far"})

    def test_helpers_affect_all(self) -> None:
        in_lab_suite = "extension LabSuite {\n    static func help() {}\n}\n"
        for case, name, text in [
            ("a file of helpers", "Controller.swift", "struct Controller {}\n"),
            ("a type that a helper uses", "HostTests.swift", swift("Host", "new()")),
            ("a helper that is removed", "MixedTests.swift", swift("Mixed")),
            ("a helper that is added", "AloneTests.swift", swift("Alone", after=HELPER)),
            ("a helper of all tests", "AloneTests.swift", swift("Alone", after=in_lab_suite)),
            ("a file that is not Swift", "seed.json", "{}\n"),
        ]:
            self.assertEqual(self.stale_after(f"Tests/LabTests/{name}", text), ALL, case)

    def test_deleted_helper_affects_all(self) -> None:
        self.git("rm", "Tests/LabTests/Controller.swift")
        self.commit()
        self.assertEqual(self.stale(), ALL)

    def test_uncommitted_change_affects_all(self) -> None:
        self.write({"Tests/LabTests/AloneTests.swift": swift("Alone", "new()")})
        self.assertEqual(self.stale(), ALL)

    def test_result_of_uncommitted_or_unknown_code_is_stale(self) -> None:
        for commit in [self.recorded + "+", "0123abcd"]:
            self.recorded = commit
            self.assertEqual(self.stale(), ALL, self.recorded)

    def test_suite_needs_the_tests_of_those_that_it_continues(self) -> None:
        first = suite_table.Suite("first", ["ATests"], [])
        second = suite_table.Suite("second", ["BTests"], [], continues="first")
        third = suite_table.Suite("third", ["CTests"], [], continues="second", follows=["other"])
        with patch.object(suite_table, "read_suites", return_value=[first, second, third]):
            self.assertEqual(suite_table.needed_tests(third), ["CTests", "BTests", "ATests"])
