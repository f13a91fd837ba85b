"""The keys, members, tabs and actions that the search (Ctrl+K) finds."""

from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.actions import action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.keyvalue.actions import key_action_items
from nasclustergui.keyvalue.keys.search import key_source
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.subsystems.etcd.access.actions import (
    authentication_actions,
    certificate_actions,
    role_actions,
    user_actions,
)
from nasclustergui.subsystems.etcd.changes.actions import comparison_actions, history_actions
from nasclustergui.subsystems.etcd.coordination.actions import lease_actions, lock_actions
from nasclustergui.subsystems.etcd.members.actions import cluster_actions, member_actions
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.sections import access_titles, coordination_titles, tab_titles

if TYPE_CHECKING:
    from nasclustergui.subsystems.etcd.service import EtcdService

_KEYWORDS = {"locks": "elections", "users": "authentication", "roles": "permissions", "certificates": "tls"}


def search_items(state: EtcdState) -> Iterator[SearchItem]:
    """Yield the tabs, members and actions. In their commands, "config" is the ID of the etcd page."""
    tabs = [(title, f"config.{tab_id}", tab_id) for tab_id, title in tab_titles().items()]
    for tab_id, titles in (("coordination", coordination_titles()), ("access", access_titles())):
        tabs += [(title, f"config.{tab_id}:{key}", f"{key} {_KEYWORDS.get(key, '')}") for key, title in titles.items()]
    for title, command, keywords in tabs:
        yield SearchItem(title, command, SearchKind.PAGE, "key-round", parent_name="etcd", keywords=keywords)
    for member in state.members:
        command = open_row_action_id("config.members", f"{member.id:x}")
        yield SearchItem(member.label, command, icon="crown", category=_("etcd member"), keywords="etcd member")
    yield from _action_items(state)


def _action_items(state: EtcdState) -> Iterator[SearchItem]:
    command_item = partial(SearchItem, kind=SearchKind.ACTION, parent_name="etcd")
    yield command_item(_("New key…"), "config.keys-new", icon="plus", keywords="new create key")
    yield command_item(_("Break lock…"), "config.coordination:operation", icon="lock-open", keywords="break lock")
    yield from key_action_items("etcd", place_prefix="config.")
    for action in cluster_actions():
        (item,) = action_items([action], "config.members", "etcd")
        reason = action.unavailable_reason(state, None) if action.unavailable_reason else ""
        yield item._replace(unavailable_reason=reason)
    for actions, place, category in (
        (member_actions(), "members", _("Members")),
        (history_actions(), "history", _("History")),
        (comparison_actions(), "compare", _("Compare")),
        (lock_actions(), "coordination:locks", _("Locks and elections")),
        (lease_actions(), "coordination:leases", _("Leases")),
        (authentication_actions(), "access", _("Authentication")),
        (user_actions(), "access:users", _("Users")),
        (role_actions(), "access:roles", _("Roles")),
        (certificate_actions(), "access:certificates", _("Certificates")),
    ):
        yield from action_items(actions, f"config.{place}", "etcd", category)


def search_sources(state: EtcdState, manager: EtcdService) -> Iterator[SearchSource]:
    """Yield the source of the key names, which are not part of the state and must be loaded separately."""
    yield key_source(ETCD_LOCATION, manager.store, open_action="etcd.open")
