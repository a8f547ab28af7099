"""Each rule of the linter finds what it is for, and accepts the same scripts without that mistake."""

import unittest

from lint_host_scripts import check

LIBRARY = """\
# Reads: name
# Sets: greeting
greet() {
    local word
    word=hello
    greeting="$word $name"
}
"""
SCRIPT = """\
. A/library.sh
name=$1
greet
echo "$greeting"
"""


def findings(library: str = LIBRARY, script: str = SCRIPT, **others: str) -> str:
    texts = {"A/library.sh": library, "A/script.sh": script} | {f"A/{name}.sh": text for name, text in others.items()}
    return "\n".join(f"{each.path}:{each.line}: {each.text}" for each in check(texts))


class LintTests(unittest.TestCase):
    def test_good_scripts(self) -> None:
        self.assertEqual(findings(), "")

    def test_function_defined_twice(self) -> None:
        self.assertIn("greet is also defined in A/script.sh", findings(script="greet() { :; }\n" + SCRIPT))

    def test_missing_function(self) -> None:
        for line in ["say_goodbye", 'echo "$(say_goodbye)"', "within 5 say_goodbye"]:
            self.assertIn("A/script.sh does not define say_goodbye", findings(script=f"{SCRIPT}{line}\n"), line)

    def test_variable_that_is_not_local(self) -> None:
        self.assertIn("it sets `word`", findings(library=LIBRARY.replace("    local word\n", "")))

    def test_wrong_header(self) -> None:
        found = findings(library=LIBRARY.replace("Reads: name", "Reads: other"))
        self.assertIn("it reads `name`", found)
        self.assertIn("names `other`", found)

    def test_library_that_runs(self) -> None:
        for line in ["shift", "greeting=$1", "greeting=$(date)", "[ -e a ] || exit"]:
            self.assertIn("A/library.sh:8: this runs", findings(library=f"{LIBRARY}{line}\n"), line)

    def test_variable_that_a_called_function_lacks(self) -> None:
        self.assertIn("A/library.sh:6: SC2154", findings(script=SCRIPT.replace("name=$1\n", "")))

    def test_variable_that_no_script_uses(self) -> None:
        self.assertIn("A/library.sh:6: SC2034", findings(script=SCRIPT.replace('echo "$greeting"\n', "")))

    def test_script_that_uses_only_a_part_of_a_library(self) -> None:
        self.assertEqual(findings(other=". A/library.sh\necho\n"), "")

    def test_disabled_warnings(self) -> None:
        self.assertIn("turns off", findings(script="# shellcheck disable=SC2154\n" + SCRIPT))
