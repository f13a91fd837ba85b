"""What the search finds on the Shares and People pages."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.share.actions import row_actions
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users.search import people_search_items

_TAB_KEYWORDS = {"sessions": "smb clients connected smbstatus", "files": "smb open locks locked"}


def tab_titles() -> dict[str, str]:
    return {
        "smb": _("SMB shares"),
        "nfs": _("NFS exports"),
        "failover": _("Failover volumes"),
        "snapshots": _("Snapshots"),
        "sessions": pgettext("SMB", "Sessions"),
        "files": _("Open files"),
        "nodes": _("Nodes"),
    }


def search_items(state: ShareState) -> Iterator[SearchItem]:
    actions = row_actions()
    for tab, title in tab_titles().items():
        keywords = f"{tab} {_TAB_KEYWORDS.get(tab, '')}"
        yield SearchItem(title, f"share.{tab}", SearchKind.PAGE, "share-2", parent_name=_("Shares"), keywords=keywords)
        yield from action_items(actions[tab], f"share.{tab}", "NFS" if tab == "nfs" else "SMB", category=title)
    if state.clustered_nodes:
        yield SearchItem(_("Add SMB nodes…"), "share.setup", SearchKind.ACTION, "wrench", parent_name="SMB")
    for share in state.shares:
        category = _("SMB share")
        yield SearchItem(
            share.name,
            open_row_action_id("share.smb", share.name),
            icon="folder",
            category=category,
            keywords=share.path,
        )
        yield from object_action_items(actions["smb"], "share.smb", share, share.name, category)
    for volume in state.failover_volumes.values():
        category = _("Failover volume")
        yield SearchItem(
            volume.name, open_row_action_id("share.failover", volume.name), icon="database", category=category
        )
        yield from object_action_items(actions["failover"], "share.failover", volume, volume.name, category)
    for export in state.nfs.exports:
        yield SearchItem(
            export.path, open_row_action_id("share.nfs", export.path), icon="folder", category=_("NFS export")
        )
    yield from people_search_items(state)
    for address in state.public_addresses:
        yield SearchItem(
            address.address,
            open_row_action_id("share.nodes", address.node),
            icon="globe",
            category=_("Floating address"),
        )
