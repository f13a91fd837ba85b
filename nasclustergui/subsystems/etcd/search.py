"""The keys, members, tabs and actions that the search (Ctrl+K) finds."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.keyvalue.keys.search import key_source
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.subsystems.etcd.model import EtcdState, unknown_leader_reason
from nasclustergui.subsystems.etcd.sections import tab_titles

if TYPE_CHECKING:
    from nasclustergui.subsystems.etcd.service import EtcdService


def search_items(state: EtcdState) -> Iterator[SearchItem]:
    """Yield the tabs, members and actions. In their commands, "config" is the ID of the etcd page."""
    tabs = [(title, f"config.{tab_id}", tab_id) for tab_id, title in tab_titles().items()]
    tabs += [
        (_("Locks and elections"), "config.coordination:locks", "locks elections"),
        (_("Leases"), "config.coordination:leases", "leases"),
        (_("Heartbeats"), "config.coordination:heartbeats", "heartbeats"),
        (_("Users"), "config.access:users", "users authentication"),
        (_("Roles"), "config.access:roles", "roles permissions"),
        (_("Certificates"), "config.access:certificates", "certificates tls"),
    ]
    for title, command, keywords in tabs:
        yield SearchItem(title, command, SearchKind.PAGE, "key-round", parent_name="etcd", keywords=keywords)
    for member in state.members:
        command = f"config.members:{member.id:x}"
        yield SearchItem(member.label, command, icon="crown", category=_("etcd member"), keywords="etcd member")
    no_leader = unknown_leader_reason(state)
    for title, command, icon, keywords, unavailable_reason in (
        (_("New key…"), "config.keys-new", "plus", "new create key", ""),
        (_("Add member…"), "config.members-new", "plus", "add member", no_leader),
        (_("Compact…"), "config.members:action:compact", "combine", "compact", no_leader),
        (_("Defragment all members…"), "config.members:action:defragment", "combine", "defragment", no_leader),
        (_("Save snapshot…"), "config.members:action:snapshot", "download", "save snapshot backup", ""),
        (_("Log in…"), "config.access:sign-in", "log-in", "sign in log in login", ""),
    ):
        yield SearchItem(
            title=title,
            action_id=command,
            kind=SearchKind.ACTION,
            icon=icon,
            parent_name="etcd",
            keywords=keywords,
            unavailable_reason=unavailable_reason,
        )


def search_sources(state: EtcdState, manager: EtcdService) -> Iterator[SearchSource]:
    """Yield the source of the key names, which are not part of the state and must be loaded separately."""
    yield key_source(ETCD_LOCATION, manager.store, open_action="etcd.open")
