"""What the search finds on the Ceph page."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.ceph.actions import row_actions
from nasclustergui.subsystems.ceph.features import feature_functions, feature_tabs
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.objects import open_action_id


def tab_titles() -> dict[str, str]:
    return {
        "health": _("Health"),
        "osds": "OSDs",
        "pools": _("Pools"),
        "images": pgettext("RBD", "Images"),
        "trash": _("Trash"),
        "daemons": _("Daemons"),
        **{tab.id: tab.title for tab in feature_tabs()},
    }


def search_items(state: CephState) -> Iterator[SearchItem]:
    hidden_tabs = {tab.id for tab in feature_tabs() if not tab.is_shown(state)}
    actions = row_actions()
    for tab, title in tab_titles().items():
        if tab not in hidden_tabs:
            yield SearchItem(title, f"ceph.{tab}", SearchKind.PAGE, icon="disc", parent_name="Ceph", keywords=tab)
            yield from action_items(actions.get(tab, ()), f"ceph.{tab}", parent_name="Ceph", category=title)
    for feature_items in feature_functions("search", "search_items"):
        yield from feature_items(state)
    for osd in state.osds:
        yield SearchItem(
            osd.name, open_action_id("osds", osd.id), icon="hard-drive", category="Ceph", keywords=osd.host
        )
    for pool in state.pools:
        yield SearchItem(
            pool.name, open_action_id("pools", pool.name), icon="database", category=_("Pool"), keywords="ceph"
        )
    category = pgettext("RBD", "Image")
    for image in state.images:
        yield SearchItem(
            image.spec, open_action_id("images", image.spec), icon="disc", category=category, keywords="ceph rbd"
        )
