"""Plans for leases, locks and elections."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.keyvalue.keys.schema import node_names_of
from nasclustergui.keyvalue.locks.plans import election_plan, lock_plan
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.etcd.txn import txn_command
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, printable
from nasclustergui.subsystems.etcd.coordination import commands
from nasclustergui.subsystems.etcd.coordination.checks import LeaseKeysUnchanged, keys_fingerprint
from nasclustergui.subsystems.etcd.coordination.model import Contender, ContenderQueue
from nasclustergui.subsystems.etcd.planning import etcd_plan, etcd_step

_MAX_LISTED_KEYS = 8


def plan_grant_lease(cluster: str, ttl: int) -> Plan:
    main_step = etcd_step(_("Grant a lease"), commands.lease_grant(ttl), _("Expires automatically"))
    main_step = replace(
        main_step,
        unverified_reason=_("The lease ID is known only from etcd's reply, and the lease expires automatically."),
    )
    text = _("Keys attached to the lease are deleted when it expires. You can keep it alive from the list of leases.")
    consequence = Consequence(Severity.INFO, _("The lease expires after {n} seconds").format(n=ttl), text)
    return etcd_plan(cluster, main_step, [consequence], icon="hourglass", takes_cluster_lock=False)


def plan_keep_alive(cluster: str, lease: LeaseInfo) -> Plan:
    main_step = etcd_step(
        _("Keep the lease alive"), commands.lease_keep_alive(lease.id), _("Ends when this window closes")
    )
    names = summarize_names(map(printable, lease.keys), _MAX_LISTED_KEYS)
    consequences = [Consequence(Severity.INFO, _("The lease is renewed as long as this window is open"), names)]
    if lease.keys:
        text = _("Clients that wait for this lease to expire keep waiting.")
        consequences.insert(0, Consequence(Severity.WARN, _("A failure of its owner may go unnoticed"), text))
    title = _("Keep lease {lease} alive").format(lease=f"{lease.id:x}")
    return etcd_plan(cluster, main_step, consequences, icon="repeat", title=title, takes_cluster_lock=False)


def plan_revoke_lease(cluster: str, lease: LeaseInfo, *, held_by_this_app: bool = False) -> Plan:
    """Plan revoking a lease, which deletes its keys."""
    foreign_lease_risk = Risk.DESTRUCTIVE if lease.keys else Risk.CAUTION
    risk = Risk.SAFE if held_by_this_app else foreign_lease_risk
    lease_hex = f"{lease.id:x}"
    main_step = etcd_step(
        title=_("Revoke the lease"),
        command=commands.lease_revoke(lease.id),
        undo_text=_("Cannot be undone"),
        risk=risk,
        preconditions=[LeaseKeysUnchanged(lease_hex, keys_fingerprint(lease.keys))],
    )
    title = _("Revoke lease {lease}").format(lease=lease_hex)
    confirmation_name = lease_hex if risk is Risk.DESTRUCTIVE else ""
    plan_undo_text = _(
        "This cannot be undone: the keys are deleted. Their values remain in the history until it is compacted."
    )
    consequences = _revoke_consequences(lease, held_by_this_app)
    return etcd_plan(
        cluster,
        main_step,
        consequences,
        plan_undo_text,
        icon="trash-2",
        title=title,
        confirmation_name=confirmation_name,
        takes_cluster_lock=not held_by_this_app,
    )


def _revoke_consequences(lease: LeaseInfo, held_by_this_app: bool) -> tuple[Consequence, ...]:
    if not lease.keys:
        return (Consequence(Severity.INFO, _("No keys are attached to the lease")),)
    n = len(lease.keys)
    title = ngettext("{n} key is deleted immediately", "{n} keys are deleted immediately", n).format(n=n)
    consequences = [
        Consequence(
            Severity.INFO if held_by_this_app else Severity.CRITICAL,
            title,
            summarize_names(map(printable, lease.keys), _MAX_LISTED_KEYS),
        )
    ]
    if nodes := node_names_of(lease.keys):
        warning = ngettext("{nodes} appears offline", "{nodes} appear offline", len(nodes)).format(
            nodes=", ".join(nodes)
        )
        consequences.append(
            Consequence(Severity.WARN, warning, _("This lasts until the next registration, usually a few seconds."))
        )
    return tuple(consequences)


def plan_lock(cluster: str, name: str, ttl: int) -> Plan:
    step = etcd_step(_("Acquire the lock"), commands.lock(name, ttl), _("Released when this window closes"))
    return lock_plan(cluster, step, name=name, ttl=ttl)


def plan_elect(cluster: str, name: str, value: str) -> Plan:
    step = etcd_step(_("Campaign in the election"), commands.elect(name, value), _("Resigns when this window closes"))
    return election_plan(cluster, step, name=name, value=value, ttl=commands.LOCK_TTL)


def plan_release(cluster: str, queue: ContenderQueue, contender: Contender, *, held_by_this_app: bool) -> Plan:
    """Plan releasing our own lock or candidacy, or forcibly removing another client's."""
    own_title = _("Resign from {name}") if queue.is_election else _("Release lock {name}")
    forced_title = _("Force the leader of {name} to resign") if queue.is_election else _("Force release of lock {name}")
    title = (own_title if held_by_this_app else forced_title).format(name=queue.name)
    undo_text, risk = (
        (_("Can be acquired again"), Risk.SAFE) if held_by_this_app else (_("Cannot be undone"), Risk.DESTRUCTIVE)
    )
    # Our lease has only this key, so it can be revoked. Another client's lease may have unrelated keys.
    unchanged = Compare(contender.key, CompareTarget.CREATE_REVISION, contender.create_revision)
    command = (
        commands.lease_revoke(contender.lease)
        if held_by_this_app
        else txn_command([unchanged], [Delete(contender.key)])
    )
    main_step = etcd_step(_("Delete the queue entry"), command, undo_text, risk=risk)
    consequences = _release_consequences(queue, contender, held_by_this_app)
    plan_undo_text = _("This cannot be undone: the owner has to request the lock or leadership again.")
    confirmation_name = queue.name
    if held_by_this_app:
        plan_undo_text = confirmation_name = ""
    return etcd_plan(
        cluster,
        main_step,
        consequences,
        plan_undo_text,
        icon="lock-open",
        title=title,
        confirmation_name=confirmation_name,
        takes_cluster_lock=not held_by_this_app,
    )


def _release_consequences(queue: ContenderQueue, contender: Contender, held_by_this_app: bool) -> Iterator[Consequence]:
    if contender != queue.owner:
        return
    if not held_by_this_app:
        text = _(
            "Two clients may then run an operation that is meant to be exclusive. Make sure that the owner has stopped."
        )
        yield Consequence(Severity.CRITICAL, _("The owner is not notified and keeps running"), text)
    if waiting := len(queue.contenders) - 1:
        text = ngettext(
            "{n} client is waiting and takes over", "{n} clients are waiting, and the first takes over", waiting
        )
        yield Consequence(Severity.INFO, text.format(n=waiting))
    else:
        yield Consequence(Severity.INFO, _("No client is waiting to take over"))


def require_owner(queue: ContenderQueue) -> Contender:
    """Return the holder or leader. Raises InvalidInput if there is none."""
    if queue.owner is None:
        error_type = InvalidInput if queue.error else AlreadyInEffect
        text = _("{name} is not held by any client.").format(name=queue.name)
        hint = queue.error or _("Check the name.")
        raise error_type(text, field="name", hint=hint)
    return queue.owner
