"""Whom restored files will belong to. No I/O."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.config.accounts import NON_SYSTEM_ID_RANGE, is_id_reservation
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.recovery.domain import maps_same_ids, other_owners_title
from nasclustergui.subsystems.share.recovery.saved import SavedServer
from nasclustergui.subsystems.share.samba.account_steps import reserve_ids_steps


def owner_steps(
    nodes: Sequence[ShareNode], saved: SavedServer, uids: Collection[int], gids: Collection[int]
) -> LifecycleSteps:
    """Warn about files that are restored without their accounts, and reserve their IDs.

    ACLs are not listed, and may name any former account.
    """
    reservations = reserve_ids_steps(nodes, {*uids, *gids, *saved.accounts.ids})
    return LifecycleSteps(
        steps=tuple(replace(step, driver="nodes") for step in reservations),  # The cluster may have no shares yet.
        consequences=(*_warnings(nodes, saved, uids, gids), *_new_owner_warnings(nodes, saved, uids, gids)),
    )


def nameless_owner_steps(
    nodes: Sequence[ShareNode], saved: SavedServer, uids: Collection[int], gids: Collection[int]
) -> LifecycleSteps:
    """Reserve the files' IDs that no former account had, such as those of the users of NFS clients."""
    reservations = reserve_ids_steps(nodes, {*uids, *gids} - saved.accounts.ids)
    return LifecycleSteps(reservations, tuple(_new_owner_warnings(nodes, saved, uids, gids)))


def _new_owner_warnings(
    nodes: Sequence[ShareNode], saved: SavedServer, uids: Collection[int], gids: Collection[int]
) -> Iterator[Consequence]:
    known = saved.accounts.ids | {group.gid for group in saved.accounts.system_groups}
    nameless = {number for number in {*uids, *gids} - known if number in NON_SYSTEM_ID_RANGE}
    names = {user.name for node in nodes for user in node.users if user.uid in nameless and user.uid in uids}
    names |= {
        f"@{group.name}"
        for node in nodes
        for group in node.groups
        if group.gid in nameless and group.gid in gids and group.name not in names and not is_id_reservation(group)
    }
    if names:
        text = _("These accounts are not in the backup, but have the IDs of restored files: {names}.")
        yield Consequence(Severity.WARN, other_owners_title(), text.format(names=summarize_names(sorted(names))))


def _warnings(
    nodes: Sequence[ShareNode], saved: SavedServer, uids: Collection[int], gids: Collection[int]
) -> Iterator[Consequence]:
    accounts = saved.accounts
    conflicts = accounts.conflicts(nodes)
    former = saved.as_node
    if former.domain and not any(maps_same_ids(node, former) for node in nodes):
        text = _("The files belong to users of {domain}, but the cluster has another domain or ID mapping.")
        conflicts.append(text.format(domain=former.domain))
    if conflicts:
        yield Consequence(Severity.CRITICAL, other_owners_title(), join_sentences(*conflicts))
    unknown = [
        user.name for user in accounts.users if user.uid in uids and not any(node.user(user.name) for node in nodes)
    ]
    unknown += [
        f"@{group.name}"
        for group in accounts.groups
        if group.gid in gids
        and group.name not in unknown
        and not is_id_reservation(group)
        and not any(node.group(group.name) for node in nodes)
    ]
    if unknown:
        title = _("These owners do not exist on the cluster: {names}").format(names=summarize_names(unknown))
        text = _("On a new cluster, restore everything instead (restore all), which brings back the accounts.")
        yield Consequence(Severity.WARN, title, text)
