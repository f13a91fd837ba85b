"""Handlers for the `etcd` commands about members, database maintenance and recovery."""

from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.object_health import ObjectHealth, assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH, format_count, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.cli.helpers import Handler, plan_handler, read_etcd
from nasclustergui.subsystems.etcd.members import plans, recovery
from nasclustergui.subsystems.etcd.members.driver import raft_lag
from nasclustergui.subsystems.etcd.model import (
    EtcdState,
    Member,
    require_visible_alarms,
    root_login_hint,
    root_only_info_text,
)
from nasclustergui.subsystems.etcd.objects import member_path


def _read_state(session: Session) -> EtcdState:
    state: EtcdState = read_etcd(session, _("Read etcd"), lambda store, job: store.read_state(job))
    return state


def members(session: Session, options: Namespace) -> Exit:
    """List the members. Exit with FAILED if etcd has no leader."""
    state = _read_state(session)
    code = Exit.OK if state.has_leader else Exit.FAILED
    health = assess_health(options, "etcd", state)
    paths = list(map(member_path, state.members))
    if options.json:
        data = _state_data(state)
        print_json(data | {"members": health.add_to_json(data["members"], paths)})
        return code
    if hidden := root_only_info_text(state):
        print_line(hidden)
        print_line(root_login_hint())
    rows = [(_("Member"), _("Status"), _("Version"), _("Database"), _("Used"), _("Lag"), _("Endpoint"))]
    for member in state.members:
        sizes = (format_size(member.db_size), format_size(member.db_size_in_use)) if member.healthy else (DASH, DASH)
        lag = format_count(raft_lag(member, state.leader))
        rows.append((member.label, _status_text(member), member.version or DASH, *sizes, lag, member.endpoint or DASH))
    if state.members:
        print_table(ObjectHealth(statuses=health.statuses).add_to_table(rows, paths))  # Status keeps role or error.
        print_line(plans.fault_tolerance_text(state))
    for alarm in state.alarms:
        print_line(_("Alarm {kind} on {member}").format(kind=alarm.kind, member=alarm.member))
    return code


def _status_text(member: Member) -> str:
    if not member.healthy:
        return member.error
    if member.status_requires_root:
        return _("online")
    if member.is_leader:
        return _("leader")
    return _("learner") if member.is_learner else _("follower")


def _state_data(state: EtcdState) -> dict[str, Any]:
    quorum = state.quorum
    return {
        "leader": state.leader.label if state.leader else None,
        "has_leader": state.has_leader,
        "hidden": root_only_info_text(state) or None,
        **pick_by_json_names(quorum, "voters answering majority"),  # "answering" is the JSON name of `online_voters`
        "may_be_lost": max(0, quorum.spare_voters) if quorum.has_quorum else None,
        "alarms": [pick_by_json_names(alarm, "kind member") for alarm in state.alarms],
        "members": [_member_data(member, state) for member in state.members],
    }


def _member_data(member: Member, state: EtcdState) -> dict[str, Any]:
    return {
        "id": f"{member.id:x}",
        "name": member.name or None,
        "node": member.node or None,
        **pick_by_json_names(member, "healthy hidden"),
        "error": member.error or None,
        **pick_by_json_names(member, "leader learner"),
        "version": member.version or None,
        **pick_by_json_names(member, "db_size db_in_use raft_term raft_index"),
        "behind": raft_lag(member, state.leader),
        **pick_by_json_names(member, "revision seconds"),
        "client_urls": list(member.client_urls),
        "peer_urls": list(member.peer_urls),
    }


def member_add(session: Session, options: Namespace) -> Exit:
    urls = tuple(url for url in options.url.split(",") if url)
    plan = plans.plan_add_member(
        _read_state(session), session.profile.name, options.name, urls, learner=not options.voter
    )
    return run_plan_command(session, plan, options)


def _member_handler(plan_factory: Callable[[EtcdState, str, Member], Plan]) -> Handler:
    def plan_for_name(state: EtcdState, cluster: str, name: str) -> Plan:
        return plan_factory(state, cluster, plans.find_member(state, name))

    return plan_handler(_read_state, plan_for_name, "member")


member_remove = _member_handler(plans.plan_remove_member)
member_promote = _member_handler(plans.plan_promote_learner)
move_leader = _member_handler(plans.plan_move_leader)
compact = plan_handler(_read_state, plans.plan_compact, "keep")
alarm_disarm = plan_handler(_read_state, plans.plan_disarm_alarms)


def defrag(session: Session, options: Namespace) -> Exit:
    """Defragment the named members, or all for which it is worthwhile."""
    state = _read_state(session)
    selected = tuple(dict.fromkeys(plans.find_member(state, name) for name in options.member))
    return run_plan_command(session, plans.plan_defragment(state, session.profile.name, selected), options)


def alarm_list(session: Session, options: Namespace) -> Exit:
    """List the alarms. Exit with FAILED if there are any."""
    alarms = require_visible_alarms(_read_state(session))
    rows = [(_("Alarm"), _("Member")), *((alarm.kind, alarm.member) for alarm in alarms)]
    print_result(
        options, [pick_by_json_names(alarm, "kind member") for alarm in alarms], rows, _("No alarm is active.")
    )
    return Exit.FAILED if alarms else Exit.OK


def snapshot_save(session: Session, options: Namespace) -> Exit:
    """Save a snapshot of the named member, or by default of a follower."""
    state = _read_state(session)
    voters = sorted(
        (member for member in state.members if member.healthy and not member.is_learner),
        key=lambda m: (m.is_leader, m.label),
    )
    if not options.member and not voters:
        raise InvalidInput(_("No member is online."))
    member = plans.find_member(state, options.member) if options.member else voters[0]
    path = str(Path(options.file).expanduser().absolute())
    return run_plan_command(session, plans.plan_snapshot(state, session.profile.name, member, path), options)


def _recovery_handler(plan_factory: Callable[..., Plan], option: str) -> Handler:
    """Return a handler for a recovery plan, which first reads the etcd settings on the nodes."""

    def handler(session: Session, options: Namespace) -> Exit:
        plan = read_etcd(
            session, _("Read the nodes' settings"), plan_factory, session.profile.name, getattr(options, option)
        )
        return run_plan_command(session, plan, options)

    return handler


recover_nospace = _recovery_handler(recovery.read_and_plan_free_space, "keep")
recover_member = _recovery_handler(recovery.read_and_plan_recover_member, "member")
force_new_cluster = _recovery_handler(recovery.read_and_plan_force_new_cluster, "member")
