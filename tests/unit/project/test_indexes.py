"""The indexes of `resources/` and of the design notes are complete."""

import re

from tests.tools.parts import ROOT


def test_index_of_the_resources_has_a_row_for_each_folder_and_file() -> None:
    rows = re.findall(r"^\| `([^`]+)` \|", (ROOT / "resources/README.md").read_text("utf-8"), re.MULTILINE)
    assert sorted([*rows, "README.md"]) == sorted(path.name for path in (ROOT / "resources").iterdir())


def test_index_of_the_design_notes_links_each_once() -> None:
    links = re.findall(r"\]\(([\w-]+\.md)\)", (ROOT / "docs/design/index.md").read_text("utf-8"))
    assert sorted([*links, "index.md"]) == sorted(path.name for path in (ROOT / "docs/design").glob("*.md"))
