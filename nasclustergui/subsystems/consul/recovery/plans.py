"""Plans that bring back a leader: start the stopped servers or, as the last resort, rebuild Raft with peers.json."""

import json
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Recipe, Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.machines.files import (
    NO_BACKUP,
    files_deleted_postcondition,
    replace_file_step,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command, unit_step
from nasclustergui.subsystems.consul.checks import (
    AgentResponds,
    AgentsAgreeOnLeader,
)
from nasclustergui.subsystems.consul.commands import DRIVER
from nasclustergui.subsystems.consul.recovery.model import DEFAULT_UNIT, AgentHost, QuorumSurvey

ICON = "life-buoy"
LOCKED_RESOURCES = ("consul",)
ELECTION_TIMEOUT = 120.0
_STOP_AND_RENAME = 'systemctl stop -- "$1" && mv -f -- "$2" "$2.old"'
# Leaves no part behind if the disk is full.
_COPY_DIRECTORY = 'mkdir -m 700 -- "$2" && { cp -aT -- "$1" "$2" || { rm -rf -- "$2"; exit 1; }; }'


@rebuildable_from_fresh_state
def plan_start_servers(survey: QuorumSurvey, cluster: str) -> Plan:
    _require_no_leader(survey)
    if not survey.stopped_hosts:
        hint = _("Bring the missing servers back. Rebuild the quorum only if they are permanently lost.")
        raise InvalidInput(_("No reachable node has a stopped Consul server."), hint=hint)
    hosts = [host for host in survey.stopped_hosts if host not in survey.outdated_hosts]
    return Plan(
        title=_("Start the stopped Consul servers"),
        cluster=cluster,
        steps=(*_lift_age_limit_steps(hosts), *map(_start_step, hosts)),
        consequences=tuple(_start_consequences(survey, hosts)),
        undo_text=_("Stop them again."),
        locked_resources=LOCKED_RESOURCES,
        icon=ICON,
    ).with_postconditions(_has_leader(hosts))


@rebuildable_from_fresh_state
def plan_rebuild_quorum(survey: QuorumSurvey, cluster: str) -> Plan:
    """Plan to make the running servers the only ones. Their start is a follow-up plan, as it cannot be rolled back."""
    survivors = _require_rebuildable(survey)
    suffix = time.strftime(".before-%Y%m%d-%H%M%S", time.localtime(plan_time()))
    peers = [{"id": host.node_id, "address": host.raft_address, "non_voter": False} for host in survivors]
    steps = (
        *in_parallel(_("Stop the Consul servers"), map(_stop_step, survivors)),
        *(_backup_step(host, suffix) for host in survivors),
        *(_peers_file_step(host, json.dumps(peers, indent=2) + "\n") for host in survivors),
    )
    return Plan(
        title=_("Rebuild Consul's quorum from {nodes}").format(nodes=summarize_names(host.node for host in survivors)),
        cluster=cluster,
        steps=steps,
        consequences=tuple(_rebuild_consequences(survey)),
        undo_text=_("Stop the servers, replace each raft directory with its copy, and start them."),
        cancel_effect_text=_(
            "If you cancel before peers.json has been written everywhere, the servers are started again unchanged."
        ),
        locked_resources=LOCKED_RESOURCES,
        icon=ICON,
        rollback_on_failure=True,
        follow_up_recipe=Recipe(_plan_start_rebuilt, (survivors, cluster), {}, plan_time()),
    )


def _plan_start_rebuilt(survivors: Sequence[AgentHost], cluster: str) -> Plan:
    steps = tuple(map(_start_step, survivors))
    plan = Plan(_("Start the stopped Consul servers"), cluster, steps, locked_resources=LOCKED_RESOURCES, icon=ICON)
    return plan.with_postconditions(_has_leader(survivors))


def _require_no_leader(survey: QuorumSurvey) -> None:
    if len({host.leader for host in survey.hosts if host.leader}) > 1:
        raise InvalidInput(_("The agents report different leaders."), hint=_("Run “nasclustergui status” for details."))
    if survey.leader:
        raise AlreadyInEffect(
            _("Consul has a leader, {node}, and needs no recovery.").format(node=survey.name_of(survey.leader))
        )


def _require_rebuildable(survey: QuorumSurvey) -> tuple[AgentHost, ...]:
    _require_no_leader(survey)
    for host in survey.hosts:
        if host.raft_directory and host.api_error:
            text = _("The server on {node} is running, but does not respond.").format(node=host.node)
            raise InvalidInput(text, hint=_("Restart or stop it first."), details=host.api_error)
    if not survey.survivors:
        hint = _("Start one that still has its data, or set up new servers and restore a snapshot.")
        raise InvalidInput(_("No Consul server with data is running on a reachable node."), hint=hint)
    if survey.has_running_majority:
        hint = _("Wait for the election, or check the network and the certificates between them.")
        raise InvalidInput(_("A majority of the servers is running, so rebuilding would not help."), hint=hint)
    for host in survey.survivors:
        if not (host.unit and host.node_id and host.owner):
            text = _("The server on {node} has no systemd unit of its own, or no node-id file.").format(node=host.node)
            raise InvalidInput(text, hint=_("Write peers.json by hand, as the manual describes."))
    return survey.survivors


def _start_consequences(survey: QuorumSurvey, hosts: Sequence[AgentHost]) -> Iterator[Consequence]:
    if 2 * (len(survey.survivors) + len(hosts)) <= len(survey.peers):
        yield Consequence(Severity.WARN, _("Starting these servers is not enough for a quorum"))
    for host in survey.outdated_hosts:
        title = _("Consul on {node} stopped long before the others, and is not started").format(node=host.node)
        text = _("It may have been removed from the cluster. If the others elect no leader, run the recovery again.")
        yield Consequence(Severity.WARN, title, text)
    if refusing := [host.node for host in hosts if host.refuses_to_start]:
        title = _("Consul on {nodes} would refuse to start").format(nodes=summarize_names(refusing))
        text = _(
            "Its server_metadata.json is older than server_rejoin_age_max, or damaged. The plan renames that file. "
            "Do not wipe the data directory as Consul's log suggests: it may hold the only copy of the data."
        )
        yield Consequence(Severity.WARN, title, text)
    yield Consequence(Severity.OK, _("No data is lost"), _("The servers start with the data that they have."))


def _lift_age_limit_steps(hosts: Sequence[AgentHost]) -> Iterator[Step]:
    """Skip the check for one start: a server without the file starts, and writes a new one."""
    for host in hosts:
        if host.metadata is None or not host.refuses_to_start:
            continue
        path = host.metadata.path
        yield Step(
            title=_("Stop Consul and rename server_metadata.json"),
            node=host.node,
            command=shell(_STOP_AND_RENAME, DEFAULT_UNIT, path, timeout=180.0),
            driver=DRIVER,
            risk=Risk.CAUTION,
            undo_text=_("Undo: rename it back"),
        ).with_postconditions(files_deleted_postcondition(path))


def _rebuild_consequences(survey: QuorumSurvey) -> Iterator[Consequence]:
    missing = ", ".join(map(survey.name_of, survey.missing_peers))
    text = _(
        "If they run elsewhere or return with their data, they can form a second cluster. "
        "Keep them off, and empty their data directories before they rejoin."
    )
    yield Consequence(
        Severity.CRITICAL,
        _("These servers are removed from the Raft configuration: {nodes}").format(nodes=missing),
        text,
    )
    text = _("Uncommitted writes in the Raft log of the remaining servers take effect.")
    yield Consequence(Severity.CRITICAL, _("Changes that only the lost servers had are gone"), text)
    if survey.stopped_hosts:
        title = _("Consul on {nodes} is stopped, not permanently lost").format(
            nodes=summarize_names(host.node for host in survey.stopped_hosts)
        )
        yield Consequence(Severity.WARN, title, _("Try to start it first, which loses nothing."))
    voters = len(survey.survivors)
    title = _("Voting servers afterwards: {voters}. Failure tolerance: {tolerance}")
    yield Consequence(Severity.WARN, title.format(voters=voters, tolerance=(voters - 1) // 2))


def _start_command(host: AgentHost) -> Command:
    """A unit of the type "notify" would block until the agent has joined another one."""
    return unit_command(UnitVerb.START, host.unit or DEFAULT_UNIT, wait=False)


def _start_step(host: AgentHost) -> Step:
    return Step(_("Start Consul on {node}").format(node=host.node), host.node, _start_command(host), DRIVER)


def _stop_step(host: AgentHost) -> Step:
    responds = AgentResponds(host.node).as_postcondition(_("The Consul agent responds"), timeout=60.0)
    title = _("Stop Consul on {node}").format(node=host.node)
    step = unit_step(host.node, title, UnitVerb.STOP, host.unit, risk=Risk.CAUTION, driver=DRIVER)
    step = replace(step, undo_command=_start_command(host), undo_text=_("Undo: start it"))
    return step.with_postconditions(after_undo=[responds])


def _backup_step(host: AgentHost, suffix: str) -> Step:
    command = shell(_COPY_DIRECTORY, host.raft_directory, host.raft_directory + suffix, timeout=1800.0)
    return Step(_("Copy the raft directory"), host.node, command, DRIVER, undo_text=_("Nothing to undo"))


def _peers_file_step(host: AgentHost, text: str) -> Step:
    path = f"{host.raft_directory}/peers.json"
    title = _("Write peers.json")
    step = replace_file_step(
        host.node, title, path, text, owner=host.owner, backup_suffix=NO_BACKUP, risk=Risk.DESTRUCTIVE
    )
    step = replace(step, undo_command=Command(("rm", "-f", "--", path)), undo_text=_("Takes effect at the next start"))
    return step.with_postconditions(after_undo=[files_deleted_postcondition(path)])


def _has_leader(hosts: Sequence[AgentHost]) -> Postcondition:
    check = AgentsAgreeOnLeader([host.node for host in hosts])
    return check.as_postcondition(_("The started agents agree on a leader"), timeout=ELECTION_TIMEOUT)
