"""Recovery from a full database, a failed member, or the permanent loss of quorum."""

import time
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from nasclustergui.core.errors import InvalidInput, NasError, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.units import format_count, format_size
from nasclustergui.machines.units import UnitVerb, unit_command, unit_step
from nasclustergui.remote.etcd import txn
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.subsystems.etcd.commands import members as commands
from nasclustergui.subsystems.etcd.commands import on_node
from nasclustergui.subsystems.etcd.members import plans
from nasclustergui.subsystems.etcd.members.checks import (
    HasQuorum,
)
from nasclustergui.subsystems.etcd.members.quorum import assess_remove, initial_cluster
from nasclustergui.subsystems.etcd.members.read import EtcdNodeSettings, read_members_awaiting_quorum, read_settings
from nasclustergui.subsystems.etcd.model import EtcdState, Member, QuorumCounts, count_quorum, unknown_leader_reason
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE, backend_quota_bytes
from nasclustergui.subsystems.etcd.planning import DRIVER, etcd_plan, etcd_step
from nasclustergui.subsystems.etcd.store import EtcdHandle

TEST_KEY = "/cluster/selftest"
_recovery_plan = partial(etcd_plan, icon="heart-pulse", estimated_seconds=30.0)


def plan_free_space(state: EtcdState, cluster: str, quota: int | None = None, keep: int = 0) -> Plan:
    """Plan recovery from NOSPACE: compact, defragment all members, disarm, and test a write. `quota` is in bytes.

    No history is kept by default, since even a few changes of large values can fill the database.
    """
    newest = plans.latest_revision(state) or 0
    delete_test_key = txn.unconditional_txn_command([Delete(TEST_KEY)])
    write = txn.unconditional_txn_command([Put(TEST_KEY, value="")])
    undo_text = _("Removed in the next step")
    steps = (
        plans.compact_step(state, min(keep, max(0, newest - 1))),
        *plans.defragment_steps(state, state.members),
        plans.disarm_step(state),
        etcd_step(
            _("Write a test key"),
            write,
            undo_text,
            delete_test_key,
            driver_args={"kind": "NOSPACE"},
            background_task="members.no_alarm",
        ),
        etcd_step(_("Remove the test key"), delete_test_key),
    )
    hint_title = _("If the database fills up again soon, the history is not the cause")
    text = _("Delete unneeded keys, or raise ETCD_QUOTA_BACKEND_BYTES in {file} on each member.")
    consequences = (
        *_usage_consequences(state, quota),
        *_free_space_consequences(keep),
        Consequence(Severity.INFO, hint_title, text.format(file=ENVIRONMENT_FILE)),
    )
    plan_undo_text = _("Compacted history cannot be recovered. The other steps need no undo.")
    cancel_effect = _("If you cancel, completed steps remain in effect, and the plan can be run again.")
    title = _("Free up space in the etcd database")
    estimated_seconds = 10.0 + 5.0 * len(state.members)
    return etcd_plan(
        cluster,
        steps,
        consequences,
        plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="database",
        locked_resources=(plans.MEMBERS_RESOURCE,),
        estimated_seconds=estimated_seconds,
    )


def _free_space_consequences(keep: int) -> tuple[Consequence, ...]:
    history = _("The key history is discarded")
    if keep:
        history = ngettext(
            "The key history is discarded, except for the last revision",
            "The key history is discarded, except for the last {n} revisions",
            keep,
        ).format(n=format_count(keep))
    text = _("Older values can no longer be restored. No key is deleted.")
    blocked = _("Each member is blocked in turn while it is defragmented")
    return (Consequence(Severity.WARN, history, text), Consequence(Severity.WARN, blocked, _("The leader goes last.")))


def _usage_consequences(state: EtcdState, quota: int | None) -> tuple[Consequence, ...]:
    largest = max((member.db_size for member in state.members if member.db_size is not None), default=None)
    used = max((member.db_size_in_use for member in state.members if member.db_size_in_use is not None), default=None)
    limit = format_size(quota) if quota is not None else _("unknown (etcd's default is 2 GiB)")
    text = _("Database size {size}, in use {used}, quota {quota}.")
    text = text.format(size=format_size(largest), used=format_size(used), quota=limit)
    full = bool(state.alarms)
    title = _("etcd rejects writes: its database is full") if full else _("The etcd database is not currently full")
    return (Consequence(Severity.CRITICAL if full else Severity.INFO, title, text),)


def plan_recover_member(
    state: EtcdState, cluster: str, settings: EtcdNodeSettings, member: Member | None, now: float | None = None
) -> Plan:
    """Plan removing a member and adding its node again with an empty data directory.

    `member` is None if it has already been removed.
    """
    if state.leader_requires_root:
        raise InvalidInput(unknown_leader_reason(state))
    quorum = state.quorum
    if not quorum.has_quorum:
        text = _("etcd has lost quorum, so members cannot be removed or added.")
        raise InvalidInput(
            text,
            hint=_(
                "Bring members back online, or restore etcd from a snapshot as described under “Members” in the manual."
            ),
        )
    others = [other_member for other_member in state.members if member is None or other_member.id != member.id]
    if member is not None and (assessment := assess_remove(state.members, member)).is_refused:
        raise InvalidInput(assessment.reason, field="member")
    if (learner := next((member for member in others if member.is_learner or not member.name), None)) is not None:
        text = _("{member} is not a voting member yet, and etcd allows only one new member at a time.")
        raise InvalidInput(text.format(member=learner.label), hint=_("Promote or remove that member first."))
    timestamp = _timestamp(now)
    node = settings.node
    aside_text = _("Nothing is deleted: the directory is kept as {name}.").format(
        name=f"{settings.data_dir}.lost-{timestamp}"
    )
    sync_title = _("The member rejoins as a learner and copies all data from the leader")
    sync_text = _("It is promoted once it has caught up. etcd accepts writes throughout.")
    consequences = [
        _recovery_quorum_consequence(quorum, others),
        Consequence(Severity.WARN, _("The member's data directory is renamed"), aside_text),
    ]
    consequences.append(Consequence(Severity.INFO, sync_title, sync_text))
    steps = _rejoin_steps(state, settings, member, others, timestamp=timestamp)
    locked_resources = (plans.MEMBERS_RESOURCE,)
    plan_undo_text = _("See the individual steps. A removed member can only rejoin as a new member.")
    cancel_effect = _("If you cancel, completed steps remain in effect. Run the plan again to continue.")
    title = _("Recover etcd member {node}").format(node=node)
    confirmation_name = node if member and member.healthy else ""
    return _recovery_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        locked_resources=locked_resources,
        confirmation_name=confirmation_name,
    )


def _recovery_quorum_consequence(quorum: QuorumCounts, others: Sequence[Member]) -> Consequence:
    """Describe the quorum before, during and after the recovery."""
    during = count_quorum(others)
    after = QuorumCounts(during.voters + 1, during.online_voters + 1)
    title = _("Voting members online: {before} of {voters} now, {after} of {total} afterwards").format(
        before=quorum.online_voters, voters=quorum.voters, after=after.online_voters, total=after.voters
    )
    text = _("During recovery, {interim_quorum}; afterwards, {quorum_summary}.").format(
        interim_quorum=during.describe_tolerance(), quorum_summary=after.describe_tolerance()
    )
    return Consequence(Severity.WARN if during.spare_voters < 1 else Severity.INFO, title, text)


def _rejoin_steps(
    state: EtcdState, settings: EtcdNodeSettings, member: Member | None, others: Sequence[Member], timestamp: str
) -> Iterator[Step]:
    node = settings.node
    url = settings.peer_urls[0]
    urls = settings.peer_urls
    yield _stop_step(settings)
    if member is not None:
        title = _("Remove {member} from etcd")
        undo_text = _("No undo: a later step adds the member again")
        remove = commands.member_remove(member.id)
        yield plans.membership_step(state, title.format(member=member.label), remove, undo_text, risk=Risk.CAUTION)
    backup_dir = f"{settings.data_dir}.lost-{timestamp}"
    move_aside = on_node.move_data_aside(settings.data_dir, backup_dir, settings.service_user)
    restore = on_node.restore_data(settings.data_dir, backup_dir)
    yield etcd_step(
        title=_("Move the data directory aside"),
        command=move_aside,
        undo_text=_("Undo: rename it back"),
        undo_command=restore,
        risk=Risk.CAUTION,
        node=node,
    )
    add = commands.member_add(settings.name, urls, learner=True)
    undo = commands.member_remove_by_url(url)
    yield etcd_step(
        _("Add the member again as a learner"), add, _("Undo: remove it"), undo, preconditions=[HasQuorum()]
    )
    cluster = initial_cluster(others, settings.name, urls)
    values = {"ETCD_INITIAL_CLUSTER": cluster, "ETCD_INITIAL_CLUSTER_STATE": "existing"}
    yield _change_settings_step(_("Configure etcd to join the existing cluster"), node, values, f".before-{timestamp}")
    title = _("Start etcd on {node} and wait until it has caught up").format(node=node)
    start = unit_command(UnitVerb.START, "etcd")
    stop = unit_command(UnitVerb.STOP, "etcd")
    args = {"peer_url": url}
    yield etcd_step(
        title, start, _("Undo: stop it"), stop, driver_args=args, background_task="members.caught_up", node=node
    )
    yield etcd_step(_("Promote the learner"), commands.member_promote_by_url(url), _("Undo: remove it"))


def _stop_step(settings: EtcdNodeSettings) -> Step:
    title = _("Stop etcd on {node}").format(node=settings.node)
    undo_text = _("Undo: start it")
    return unit_step(
        settings.node,
        title,
        UnitVerb.STOP,
        "etcd",
        undo=UnitVerb.START,
        undo_text=undo_text,
        risk=Risk.CAUTION,
        driver=DRIVER,
    )


def _change_settings_step(title: str, node: str, values: Mapping[str, str], suffix: str) -> Step:
    command = on_node.change_settings(ENVIRONMENT_FILE, values, suffix)
    restore = on_node.restore_settings(ENVIRONMENT_FILE, suffix)
    return etcd_step(
        title, command, undo_text=_("Undo: restore the file"), undo_command=restore, risk=Risk.CAUTION, node=node
    )


def plan_force_new_cluster(
    state: EtcdState,
    cluster: str,
    settings: EtcdNodeSettings,
    member: Member,
    others: Sequence[EtcdNodeSettings],
    now: float | None = None,
) -> Plan:
    """Plan forcing a new cluster from one surviving member, after stopping etcd on the reachable `others`."""
    if state.has_leader:
        text = _("etcd has a leader. A new cluster can be forced only after quorum is permanently lost.")
        raise InvalidInput(text, hint=_("Recover the failed member instead."))
    if member.is_learner:
        raise InvalidInput(_("A learner cannot become the leader."), field="member")
    node = settings.node
    reached = {other.node for other in others}
    unreachable = [
        other_member.label
        for other_member in state.members
        if other_member.id != member.id and other_member.node not in reached
    ]
    steps = (*map(_stop_step, others), *_force_new_cluster_steps(settings, f".before-{_timestamp(now)}"))
    candidates = [
        other_member
        for other_member in state.members
        if other_member.healthy and not other_member.is_learner and other_member.id != member.id
    ]
    newer = [m.label for m in candidates if _log_position(m) > _log_position(member)]
    was_compared = all(compared.raft_index is not None for compared in (member, *candidates))
    consequences = _force_new_consequences(node, unreachable, newer, was_compared=was_compared)
    plan_undo_text = _("Use the copy of the data directory: stop etcd, move the copy back into place, and start etcd.")
    cancel_effect = _(
        "If you cancel, completed steps remain in effect. Check {node} before doing anything else."
    ).format(node=node)
    title = _("Force a new etcd cluster from {node}").format(node=node)
    return _recovery_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        locked_resources=("etcd",),  # no other etcd plan may run at the same time
        confirmation_name=node,
    )


def _force_new_cluster_steps(settings: EtcdNodeSettings, suffix: str) -> Iterator[Step]:
    node = settings.node
    args = {"peer_url": settings.peer_urls[0]}
    no_undo = _("Nothing to undo")
    yield _stop_step(settings)
    copy = on_node.back_up_data(settings.data_dir, settings.data_dir + suffix)
    yield etcd_step(_("Copy the data directory"), copy, no_undo, node=node)
    force_title = _("Set ETCD_FORCE_NEW_CLUSTER")
    yield _change_settings_step(force_title, node, {"ETCD_FORCE_NEW_CLUSTER": "true"}, suffix)
    title = _("Start etcd on {node} as the only member")
    undo_text = _("No undo; the copy is unchanged")
    start = unit_command(UnitVerb.START, "etcd")
    background_task = "members.alone"
    yield etcd_step(
        title.format(node=node),
        start,
        undo_text,
        risk=Risk.DESTRUCTIVE,
        driver_args=args,
        background_task=background_task,
        node=node,
    )
    restore = on_node.restore_settings(ENVIRONMENT_FILE, suffix)
    yield etcd_step(_("Remove ETCD_FORCE_NEW_CLUSTER"), restore, _("The option must not stay set"), node=node)
    title = _("Restart etcd without the option")
    restart = etcd_step(
        title,
        unit_command(UnitVerb.RESTART, "etcd"),
        no_undo,
        driver_args=args,
        background_task=background_task,
        node=node,
    )
    yield restart.with_postconditions(
        verified_by_task_waiter(_("{node} is the leader and the only member").format(node=node))
    )


def _log_position(member: Member) -> tuple[int, int]:
    """Return a sort key that is higher for more recent data."""
    return member.raft_term or 0, member.raft_index or 0


def _force_new_consequences(
    node: str, unreachable: Sequence[str], newer: Sequence[str], *, was_compared: bool
) -> Iterator[Consequence]:
    text = _("No online member has newer data. Do this only if the other members are permanently lost.")
    if not was_compared:
        text = _("The members' data cannot be compared. Do this only if the other members are permanently lost.")
    elif newer:
        text = ngettext(
            "{members} has newer data: force the new cluster from that member.",
            "{members} have newer data: force the new cluster from one of them.",
            len(newer),
        ).format(members=", ".join(newer))
    yield Consequence(Severity.CRITICAL, _("Changes that {node} has not received are lost").format(node=node), text)
    if unreachable:
        title = _("etcd cannot be stopped on these members from this workstation: {members}").format(
            members=", ".join(unreachable)
        )
        text = _(
            "If these members start with their old data, the old cluster runs alongside the new one. "
            "Disable etcd on their nodes."
        )
        yield Consequence(Severity.CRITICAL, title, text)
    text = _("Recover the other members one at a time, which moves their old data aside.")
    yield Consequence(Severity.WARN, _("Afterwards, etcd has one member and tolerates no failure"), text)


def _timestamp(now: float | None) -> str:
    return time.strftime("%Y%m%d-%H%M%S", time.localtime(now))


def read_and_plan_free_space(store: EtcdHandle, cluster: str, keep: int, job: Job) -> Plan:
    """Read the state and plan recovery from a full database. Raises NasError."""
    state = store.read_state(job)
    return plan_free_space(state, cluster, read_quota(store, state, job), keep)


def read_quota(store: EtcdHandle, state: EtcdState, job: Job) -> int | None:
    """Read the smallest quota configured on the members' nodes, in bytes. Return None if no node can be read."""
    return min(
        [
            backend_quota_bytes(settings.variables)
            for member in state.members
            if (settings := _try_read_settings(store, member.node, job)) is not None
        ],
        default=None,
    )


def read_and_plan_recover_member(store: EtcdHandle, cluster: str, name: str, job: Job) -> Plan:
    """Read the state and plan recovering a member, or a node that is no longer a member. Raises NasError."""
    state = store.read_state(job)
    member = next((member for member in state.members if member.is_named(name)), None)
    node = member.node if member is not None else name
    if not node:
        text = _(
            "{member} does not run on a node of the cluster's profile, so the application cannot log in to it."
        ).format(member=name)
        raise InvalidInput(text, hint=_("Remove the member and add it again manually."))
    return plan_recover_member(state, cluster, read_settings(store, node, job), member)


def read_and_plan_force_new_cluster(store: EtcdHandle, cluster: str, name: str, job: Job) -> Plan:
    """Read the state and plan forcing a new cluster from the named member. Raises NasError."""
    try:
        state = store.read_state(job)
    except StoreError:
        members = read_members_awaiting_quorum(store, job)
        if not members:
            raise
        state = EtcdState(members)
    member = next((member for member in state.members if member.is_named(name)), None)
    if member is None or not member.healthy:
        raise InvalidInput(_("{member} is not an online member.").format(member=name))
    others = [
        _try_read_settings(store, other_member.node, job)
        for other_member in state.members
        if other_member.id != member.id
    ]
    reachable = [settings for settings in others if settings is not None]
    return plan_force_new_cluster(
        state, cluster, settings=read_settings(store, member.node, job), member=member, others=reachable
    )


def most_up_to_date_member(state: EtcdState) -> Member | None:
    """Return the online voting member with the most recent data."""
    candidates = [member for member in state.members if member.healthy and not member.is_learner and member.node]
    return max(candidates, key=_log_position, default=None)


def _try_read_settings(store: EtcdHandle, node: str, job: Job) -> EtcdNodeSettings | None:
    try:
        return read_settings(store, node, job) if node else None
    except NasError:
        return None
