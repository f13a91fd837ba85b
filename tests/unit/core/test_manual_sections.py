"""The sections of a page of the manual."""

import pytest

from nasclustergui.core.manual import MERGED_TOPICS, ManualPage, find_topic, topic_of


@pytest.mark.parametrize("indent", ["", "   "])
def test_heading_after_a_picture_is_found(indent: str) -> None:
    markdown = f"# Setup\n\n1. Start the wizard.\n\n{indent}![The wizard](wizard.png)\n\n## Reference\n"
    page = ManualPage("user/setup.md", "", markdown)
    assert [section.heading for section in page.sections] == ["Setup", "Reference"]


@pytest.mark.parametrize("language", ["en", "de"])
@pytest.mark.parametrize("topic", MERGED_TOPICS)
def test_topic_of_a_merged_page_leads_to_its_section(topic: str, language: str) -> None:
    location = find_topic(topic, language)
    assert location is not None
    assert topic_of(location) == MERGED_TOPICS[topic]
    assert find_topic(f"{topic}#reference", language) == location
