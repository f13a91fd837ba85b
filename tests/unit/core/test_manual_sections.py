"""The sections of a page of the manual."""

import pytest

from nasclustergui.core.manual import ManualPage


@pytest.mark.parametrize("indent", ["", "   "])
def test_heading_after_a_picture_is_found(indent: str) -> None:
    markdown = f"# Setup\n\n1. Start the wizard.\n\n{indent}![The wizard](wizard.png)\n\n## Reference\n"
    page = ManualPage("user/setup.md", "", markdown)
    assert [section.heading for section in page.sections] == ["Setup", "Reference"]
