"""The actions in the header of the Logs page."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.actions import RowAction, action_items
from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem


def log_actions() -> list[RowAction]:
    action = partial(RowAction, needs_no_selection=True)
    return [
        action("loki", _("Set up Loki…"), "database", keywords="install alloy"),
        action("collect", _("Collect…"), "server", keywords="central"),
        action("copy", _("Copy"), "copy", keywords="entries"),
        action("save", _("Save…"), "download", keywords="export entries"),
        action("pause", _("Pause"), "pause", keywords="resume"),
    ]


def stateless_search_items() -> Iterator[SearchItem]:
    for item in action_items(log_actions(), "page:logs", parent_name=_("Logs")):
        is_unavailable = is_playback() and item.row_action_id in ("loki", "collect")
        yield item._replace(unavailable_reason=_("This is not available in a recording.") if is_unavailable else "")
