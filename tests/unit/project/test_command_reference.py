"""The manual's command reference matches the argument parser."""

import pytest

from tests.tools.command_reference import PAGE_TEXTS, page_path, render_page


@pytest.mark.extended
@pytest.mark.parametrize("language", PAGE_TEXTS)
def test_command_reference_is_current(language: str) -> None:
    is_current = page_path(language).read_text("utf-8") == render_page(language)
    assert is_current, "run ./run texts"


@pytest.mark.extended
def test_commands_are_listed_with_their_own_arguments() -> None:
    section = render_page("en").partition("#### monitoring silence create\n")[2].partition("\n#")[0]
    assert "nasclustergui monitoring silence create --for TIME --reason TEXT [OPTIONS] [PROBLEM ...]" in section
    assert "- `--in TIME`: start after this delay" in section
    assert "options for changes" in section
    assert "--dry-run" not in section
