"""Plans for membership, leadership and database maintenance. They raise InvalidInput for what etcd would reject."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_percent, format_size
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.subsystems.etcd.commands import members as commands
from nasclustergui.subsystems.etcd.members.checks import (
    FileCanBeCreated,
    HasQuorum,
    MembersUnchanged,
    NoOtherAlarm,
    OtherMembersOnline,
)
from nasclustergui.subsystems.etcd.members.quorum import (
    QuorumAssessment,
    assess_add,
    assess_promote,
    assess_remove,
    initial_cluster,
)
from nasclustergui.subsystems.etcd.model import (
    MIN_RECLAIM_BYTES,
    MIN_RECLAIM_FRACTION,
    EtcdState,
    Member,
    is_worth_defragmenting,
    reclaimable_bytes,
    require_visible_alarms,
    root_only_info_text,
    root_required_error,
    unknown_leader_reason,
)
from nasclustergui.subsystems.etcd.planning import etcd_plan, etcd_step

MEMBERS_RESOURCE = "etcd/members"  # a plan that affects this path locks it against other plans
_members_plan = partial(etcd_plan, locked_resources=(MEMBERS_RESOURCE,))


@rebuildable_from_fresh_state
def plan_add_member(
    state: EtcdState, cluster: str, name: str, peer_urls: Sequence[str], *, learner: bool = True
) -> Plan:
    """Plan adding a member to the member list. Its etcd is started separately, by hand or by a node promotion."""
    urls = _validate_new_member(state, name, peer_urls)
    assessment = _require_allowed(assess_add(state.members, learner=learner))
    title = _("Add {name} as a learner") if learner else _("Add {name}")
    risk = Risk.SAFE if learner else Risk.CAUTION
    if assessment.needs_confirmation:
        risk = Risk.DESTRUCTIVE
    add = commands.member_add(name, urls, learner=learner)
    undo = commands.member_remove_by_url(urls[0])
    main_step = membership_step(
        state, title=title.format(name=name), command=add, undo_text=_("Undo: remove it"), undo=undo, risk=risk
    )
    start_hint = _(
        "Start etcd on the new member with ETCD_INITIAL_CLUSTER_STATE=existing and ETCD_INITIAL_CLUSTER={cluster}"
    )
    member_list = initial_cluster(state.members, name, urls)
    not_started = _("This plan does not start etcd on the new member")
    consequences = [
        quorum_consequence(assessment),
        Consequence(Severity.INFO, not_started, start_hint.format(cluster=member_list)),
    ]
    confirmation_name = name if assessment.needs_confirmation else ""
    plan_undo_text = _("Remove the member.")
    cancel_text = _("Cancelling removes the member again.")
    return _members_plan(
        cluster,
        main_step,
        consequences,
        plan_undo_text,
        cancel_text,
        icon="plus",
        estimated_seconds=3.0,
        confirmation_name=confirmation_name,
    )


@rebuildable_from_fresh_state
def plan_remove_member(state: EtcdState, cluster: str, member: Member) -> Plan:
    assessment = _require_allowed(assess_remove(state.members, member))
    voter_risk = Risk.DESTRUCTIVE if assessment.needs_confirmation else Risk.CAUTION
    risk = Risk.SAFE if member.is_learner else voter_risk
    title = _("Remove {member} from etcd").format(member=member.label)
    main_step = membership_step(
        state, title, commands.member_remove(member.id), _("Undo: add it again with an empty database"), risk=risk
    )
    consequences = [quorum_consequence(assessment)]
    if member.is_leader:
        consequences.append(
            Consequence(Severity.INFO, _("The member is the leader: a new leader is elected within about 2 s"))
        )
    if member.healthy:
        text = _("Its data directory is kept but cannot be reused: the member can only rejoin with an empty one.")
        consequences.append(
            Consequence(Severity.INFO, _("etcd on {member} shuts down automatically").format(member=member.label), text)
        )
    plan_undo_text = _(
        "Add it again as a new member. With an empty data directory, it copies all data from the leader."
    )
    cancel_text = _("Even if you cancel, the member may already have been removed.")
    return _members_plan(
        cluster,
        main_step,
        sort_by_severity(consequences),
        plan_undo_text,
        cancel_text,
        icon="unplug",
        estimated_seconds=3.0,
        confirmation_name=member.label,
    )


@rebuildable_from_fresh_state
def plan_promote_learner(state: EtcdState, cluster: str, member: Member) -> Plan:
    if not member.is_learner:
        raise AlreadyInEffect(_("{member} is already a voting member.").format(member=member.label), field="member")
    assessment = _require_allowed(assess_promote(state.members, member))
    title = _("Promote learner {member}").format(member=member.label)
    main_step = membership_step(state, title, commands.member_promote(member.id), _("Undo: remove it"))
    wait_text = _(
        "etcd rejects the promotion until the learner has nearly all of the leader's data. The plan waits up to 2 min."
    )
    consequences = [
        quorum_consequence(assessment),
        Consequence(Severity.INFO, _("The learner must have caught up"), wait_text),
    ]
    plan_undo_text = _("A voting member cannot become a learner again: remove it and add it again.")
    return _members_plan(
        cluster,
        main_step,
        consequences,
        plan_undo_text,
        _("The learner may already have been promoted."),
        icon="check",
        estimated_seconds=3.0,
    )


@rebuildable_from_fresh_state
def plan_move_leader(state: EtcdState, cluster: str, member: Member) -> Plan:
    leader = state.leader
    if (reason := why_not_make_leader(state, member)) or leader is None:
        raise InvalidInput(reason, field="member")
    title = _("Transfer etcd leadership to {member}").format(member=member.label)
    undo_text = _("Undo: transfer it back to {member}").format(member=leader.label)
    main_step = membership_step(
        state, title, command=commands.move_leader(member.id), undo_text=undo_text, undo=commands.move_leader(leader.id)
    )
    text = _("Writes to etcd pause briefly. {member} remains a voting member.").format(member=leader.label)
    consequences = [Consequence(Severity.OK, _("Current leader: {member}").format(member=leader.label), text)]
    plan_undo_text = _("Transfer the leadership back.")
    cancel_text = _("Cancelling transfers the leadership back.")
    return _members_plan(
        cluster, main_step, consequences, plan_undo_text, cancel_text, icon="crown", estimated_seconds=2.0
    )


def membership_step(
    state: EtcdState, title: str, command: Command, undo_text: str, undo: Command | None = None, risk: Risk = Risk.SAFE
) -> Step:
    """Build a step that runs only if the member list is unchanged and etcd has quorum."""
    return etcd_step(title, command, undo_text, undo, risk, preconditions=[MembersUnchanged.since(state), HasQuorum()])


def why_not_make_leader(state: EtcdState, member: Member) -> str:
    """Return why the member cannot become the leader, or "" if it can."""
    if reason := unknown_leader_reason(state):
        return reason
    if member.is_leader:
        return _("{member} is already the leader.").format(member=member.label)
    if member.is_learner:
        return _("A learner cannot become the leader.")
    if not member.healthy:
        return _("{member} is offline.").format(member=member.label)
    return ""


def quorum_consequence(assessment: QuorumAssessment) -> Consequence:
    before = assessment.before
    after = assessment.after
    title = _(
        "Voting members: {before} now, {after} afterwards; quorum {needed}, failures tolerated {tolerance}"
    ).format(before=before.voters, after=after.voters, needed=after.majority, tolerance=max(0, after.spare_voters))
    return Consequence(assessment.severity, title, assessment.reason)


def find_member(state: EtcdState, name: str) -> Member:
    """Find a member by node, name or ID. Raises NotFound with a list of the existing members."""
    if state.members_require_root:
        raise root_required_error(root_only_info_text(state))
    for member in state.members:
        if member.is_named(name):
            return member
    names = ", ".join(member.label for member in state.members)
    text = _("etcd has no member “{name}”.").format(name=printable(name))
    raise NotFound(text, field="member", hint=_("Available: {names}.").format(names=names))


def _validate_new_member(state: EtcdState, name: str, peer_urls: Sequence[str]) -> tuple[str, ...]:
    if not name or not all(char.isalnum() or char in "-_." for char in name):
        text = _("“{name}” is not a valid member name: use only letters, digits, “-”, “_” and “.”.").format(name=name)
        raise InvalidInput(text, field="name")
    if (existing := next((member for member in state.members if member.name == name), None)) is not None:
        error_type = AlreadyInEffect if set(peer_urls) == set(existing.peer_urls) else NameTaken
        raise error_type(_("A member named {name} already exists.").format(name=name), field="name")
    if not peer_urls:
        raise InvalidInput(_("Enter the member's peer URL."), field="url")
    urls = tuple(_validate_peer_url(state, url) for url in peer_urls)
    learners = [member for member in state.members if member.is_learner]
    if learners:
        text = _("{member} is already a learner, and etcd allows only one at a time.").format(member=learners[0].label)
        raise InvalidInput(text, hint=_("Promote or remove that member first."))
    return urls


def _validate_peer_url(state: EtcdState, url: str) -> str:
    endpoint = parse_endpoint(url, default_tls=_peers_use_tls(state))
    existing = next((member for member in state.members if endpoint.url in member.peer_urls), None)
    if existing is not None:
        text = _("{member} already uses {url}.").format(member=existing.label, url=endpoint.url)
        raise InvalidInput(text, field="url")
    if endpoint.tls != _peers_use_tls(state):
        scheme = "https" if _peers_use_tls(state) else "http"
        raise InvalidInput(_("The other members use {scheme}.").format(scheme=scheme), field="url")
    return endpoint.url


def _peers_use_tls(state: EtcdState) -> bool:
    return any(url.startswith("https:") for member in state.members for url in member.peer_urls)


def _require_allowed(assessment: QuorumAssessment) -> QuorumAssessment:
    if assessment.is_refused:
        raise InvalidInput(assessment.reason, field="member")
    return assessment


def fault_tolerance_text(state: EtcdState) -> str:
    """Describe the current fault tolerance, counting members that are already offline."""
    if state.members_require_root:
        return root_only_info_text(state)
    quorum = state.quorum
    if not quorum.has_quorum:
        return _("no quorum")
    if quorum.online_voters == quorum.voters:
        return quorum.describe_tolerance()
    if not quorum.spare_voters:
        text = _("{online} of {voters} voting members online; none may fail")
        return text.format(online=quorum.online_voters, voters=quorum.voters)
    return ngettext(
        "{online} of {voters} voting members online; {n} more may fail",
        "{online} of {voters} voting members online; {n} more may fail",
        quorum.spare_voters,
    ).format(online=quorum.online_voters, voters=quorum.voters, n=quorum.spare_voters)


DEFAULT_KEPT_REVISIONS = 1000  # revisions that a compaction keeps by default


def latest_revision(state: EtcdState) -> int | None:
    """Return the highest revision that a member reports, or None."""
    return max((member.revision for member in state.members if member.revision is not None), default=None)


def plan_compact(state: EtcdState, cluster: str, keep: int = DEFAULT_KEPT_REVISIONS) -> Plan:
    """Plan compacting the history, keeping the last `keep` revisions."""
    main_step = compact_step(state, keep)
    retention_title = ngettext("The last revision remains readable", "The last {n} revisions remain readable", keep)
    loss_text = _("Older values can no longer be read or restored. No key is deleted.")
    space_text = _("etcd reuses the freed space. Defragment to return it to the file system.")
    consequences = [
        Consequence(Severity.INFO, retention_title.format(n=format_count(keep)), loss_text),
        Consequence(Severity.OK, _("The database file does not shrink"), space_text),
    ]
    plan_undo_text = _("Compaction cannot be undone. An earlier snapshot still contains the history.")
    title = _("Compact the etcd history")
    cancel_effect = _("If you cancel, etcd completes the compaction anyway.")
    return _members_plan(
        cluster,
        main_step,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="combine",
        estimated_seconds=10.0,
    )


def compact_step(state: EtcdState, keep: int) -> Step:
    """Build the compaction step. Raises InvalidInput if there is nothing to compact."""
    if (newest := latest_revision(state)) is None or state.leader is None:
        raise InvalidInput(unknown_leader_reason(state) or _("No member reports its revision."))
    if keep < 0:
        raise InvalidInput(_("The number must not be negative."), field="keep")
    if keep >= newest:
        text = _("There are only {n} revisions.").format(n=format_count(newest))
        raise InvalidInput(text, field="keep", hint=_("Keep fewer revisions."))
    revision = newest - keep
    title = _("Compact the history before revision {revision}").format(revision=format_count(revision))
    return etcd_step(
        title, commands.compact(revision), _("Cannot be undone"), risk=Risk.CAUTION, preconditions=[HasQuorum()]
    )


@rebuildable_from_fresh_state
def plan_defragment(state: EtcdState, cluster: str, selected: tuple[Member, ...] = ()) -> Plan:
    """Plan defragmenting members one at a time, the leader last.

    The default is all members for which it is worthwhile.
    """
    members = selected or tuple(member for member in state.members if is_worth_defragmenting(member))
    if not members:
        text = _("Defragmenting would not free significant space on any member.")
        raise AlreadyInEffect(
            text, hint=_("Compact the history first: this creates the free space that defragmenting reclaims.")
        )
    steps = defragment_steps(state, members)
    freed = sum(reclaimable_bytes(member) or 0 for member in members)
    skipped = [member.label for member in state.members if member not in members]
    blocked = ngettext(
        "{n} member is blocked while it is defragmented",
        "{n} members are blocked one at a time while they are defragmented",
        len(members),
    ).format(n=len(members))
    consequences = [
        Consequence(Severity.WARN, blocked, _blocking_text(state)),
        Consequence(Severity.OK, _("About {size} of disk space is freed").format(size=format_size(freed))),
    ]
    if skipped and not selected:
        text = _("Defragmenting these members would free less than {share} of their database, or less than {size}.")
        text = text.format(share=format_percent(100 * MIN_RECLAIM_FRACTION), size=format_size(MIN_RECLAIM_BYTES))
        consequences.append(
            Consequence(Severity.INFO, _("Skipped: {members}").format(members=", ".join(skipped)), text)
        )
    title = _("Defragment {members}").format(
        members=", ".join(member_step.driver_args["label"] for member_step in steps)
    )
    plan_undo_text = _("Nothing to undo: no keys are changed.")
    cancel_effect = _("If you cancel, the current member finishes defragmenting; the remaining ones are skipped.")
    return _members_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="combine",
        estimated_seconds=5.0 * len(members),
    )


def _blocking_text(state: EtcdState) -> str:
    quorum = state.quorum
    if not quorum.failure_tolerance:
        return _("{quorum_summary}: etcd has no quorum in the meantime.").format(
            quorum_summary=quorum.describe_tolerance()
        )
    return _("Followers go first and the leader last. The next member is defragmented only when all are online again.")


def defragment_steps(state: EtcdState, members: tuple[Member, ...]) -> tuple[Step, ...]:
    """Return one step per member, the leader last. Raises InvalidInput while a member is offline."""
    if state.leader_requires_root:
        raise InvalidInput(unknown_leader_reason(state))
    if offline := [member.label for member in state.members if not member.healthy]:
        text = ngettext(
            "{members} is offline, and defragmenting would block another member.",
            "{members} are offline, and defragmenting would block another member.",
            len(offline),
        )
        text = text.format(members=", ".join(offline))
        raise InvalidInput(text, hint=_("Bring offline members back online or remove them first."))
    if state.leader is None:
        raise InvalidInput(
            _("etcd currently has no leader."), hint=_("Bring enough members back online to restore quorum first.")
        )
    return tuple(map(_defragment_step, sorted(members, key=lambda m: (m.is_leader, not m.is_learner, m.label))))


def _defragment_step(member: Member) -> Step:
    title = _("Defragment {member}").format(member=member.label)
    command = commands.defrag(member.endpoint)
    defragment = etcd_step(
        title,
        command,
        undo_text=_("Nothing to undo"),
        risk=Risk.CAUTION,
        preconditions=[OtherMembersOnline(member.endpoint)],
        driver_args={"label": member.label},
        background_task="members.healthy",
    )
    return defragment.with_postconditions(verified_by_task_waiter(_("All members respond and have a leader")))


@rebuildable_from_fresh_state
def plan_disarm_alarms(state: EtcdState, cluster: str) -> Plan:
    if not require_visible_alarms(state):
        raise AlreadyInEffect(_("No alarm is active."))
    warning = _("If the cause persists, the next write raises the alarm again")
    advice = _("Compact and defragment first. “Free up space…” compacts, defragments and disarms the alarm.")
    consequences = [
        Consequence(Severity.WARN, warning, advice),
        Consequence(Severity.OK, _("etcd accepts writes again")),
    ]
    title = _("Disarm the etcd alarm")
    plan_undo_text = _("etcd raises the alarm again when its database is full.")
    cancel_effect = _("Even if you cancel, the alarm may already be disarmed.")
    return _members_plan(
        cluster,
        disarm_step(state),
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="bell",
        estimated_seconds=2.0,
    )


def disarm_step(state: EtcdState) -> Step:
    """Build the step that disarms NOSPACE. Raises InvalidInput for a CORRUPT alarm."""
    if any(alarm.kind == "CORRUPT" for alarm in state.alarms):
        text = _("etcd reports that the members' data is inconsistent. This alarm must not be disarmed.")
        raise InvalidInput(
            text, hint=_("Remove the member with the corrupt data and add it again with an empty database.")
        )
    title = _("Disarm the alarm")
    undo_text = _("Raised again automatically")
    return etcd_step(
        title, commands.alarm_disarm(), undo_text, risk=Risk.CAUTION, preconditions=[NoOtherAlarm("NOSPACE")]
    )


def plan_snapshot(state: EtcdState, cluster: str, member: Member, path: str) -> Plan:
    """Plan saving a member's database to a new local file and verifying it."""
    if not member.healthy or not member.endpoint:
        raise InvalidInput(_("{member} is offline.").format(member=member.label), field="member")
    if member.is_learner:
        raise InvalidInput(_("A learner cannot provide a snapshot. Select a voting member."), field="member")
    title = _("Save the database of {member}")
    command = commands.snapshot_save(member.endpoint, path)
    save = etcd_step(
        title.format(member=member.label), command, _("Delete the file"), preconditions=[FileCanBeCreated(path)]
    )
    secrets_warning = _("The file contains every key and the password hashes of etcd's users")
    size_text = _("About {size} is downloaded from {member}").format(
        size=format_size(member.db_size), member=member.label
    )
    progress_text = _("etcd keeps running. The file appears only once it is complete and its checksum matches.")
    consequences = [Consequence(Severity.WARN, secrets_warning, _("Store it where only administrators can access it."))]
    consequences.append(Consequence(Severity.OK, size_text, progress_text))
    if not state.has_leader:
        text = _("The snapshot lacks any changes that this member has not received.")
        consequences.insert(0, Consequence(Severity.WARN, _("There is no leader: the snapshot may be outdated"), text))
    steps = (save, etcd_step(_("Verify the snapshot"), commands.snapshot_status(path)))
    title = _("Save an etcd snapshot")
    plan_undo_text = _("Delete the file.")
    cancel_effect = _("Cancelling leaves no file behind.")
    locked_resources = ("etcd/snapshot",)
    estimated_seconds = max(3.0, (member.db_size or 0) / 20e6)  # estimated duration, at 20 MB/s
    return etcd_plan(
        cluster,
        steps,
        consequences,
        plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="download",
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
    )
