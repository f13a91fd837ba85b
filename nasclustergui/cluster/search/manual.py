"""Add the sections of the manual to the results of a search."""

from nasclustergui.cluster.search.index import SearchResults
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, language
from nasclustergui.core.manual import ManualLocation, search_manual, topic_of
from nasclustergui.core.search import SearchItem, SearchKind

MANUAL_ACTION_PREFIX = "manual:"
MAX_SECTIONS = 4
MIN_QUERY_LENGTH = 3
_COMMAND_REFERENCE = "commands"  # It mentions nearly every word.


def with_manual_sections(results: SearchResults, text: str) -> SearchResults:
    """List the sections last, unless the other results only match a guess at what was meant."""
    try:
        hits = search_manual(text, language()) if len(text.strip()) >= MIN_QUERY_LENGTH else []
        hits = [hit for hit in hits if hit.page.topic != _COMMAND_REFERENCE]
        sections = list(map(_section_item, hits[:MAX_SECTIONS]))
    except NasError:  # F1 reports a manual that cannot be read.
        return results
    items = [*sections, *results.items] if results.has_spelling_correction else [*results.items, *sections]
    return results._replace(items=items, total=results.total + len(sections))


def _section_item(location: ManualLocation) -> SearchItem:
    return SearchItem(
        title=location.page.sections[location.section].heading,
        action_id=MANUAL_ACTION_PREFIX + topic_of(location),
        kind=SearchKind.SETTING,
        icon="book-open",
        parent_name=location.page.title if location.section else "",
        category=_("Manual"),
    )
