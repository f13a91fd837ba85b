"""Make swarm nodes advertise their new addresses. They keep their IDs and labels."""

import base64
import re
from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.local.certificates import parse_certificate
from nasclustergui.machines.references import address_substitution, rewrite_step
from nasclustergui.machines.scripts import read_tagged_lines, shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange
from nasclustergui.subsystems.docker.commands import docker

# Marks a manager while it is demoted, so that the next run promotes it after an interruption.
_PROMOTE_LABEL = "nascluster.promote"
_MANAGER_STATUS = "{{with .ManagerStatus}}{{.Reachability}}{{end}}"
_IS_WORKER = docker("info", "--format", "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}")
_TIMEOUT = 180.0
_Tags = Mapping[str, list[str]]


def _read_swarm(cluster: Cluster, job: Job) -> dict[str, _Tags]:
    command = shell(load_script("docker", "address_facts.sh"), _PROMOTE_LABEL, timeout=60.0)
    return {node: tags for node, tags in read_tagged_lines(cluster.nodes, command, job).items() if "folder" in tags}


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    swarm = _read_swarm(cluster, job)
    used = {address for tags in swarm.values() for address in tags.get("address", ())}
    moved = sorted({move.node for move in change.moves if move.node in swarm and used & {move.old, move.new}})
    if not moved:
        return ChangeSteps()
    manager = next((node for node, tags in swarm.items() if "member" in tags and node not in moved), "")
    if not manager or any("autolock" in swarm[node] for node in moved):
        return _left_out()
    members = {line.split()[0]: line.split()[1:] for line in swarm[manager]["member"]}
    ids = {node: parse_certificate(base64.b64decode(swarm[node]["certificate"][0])).subject for node in moved}
    managers = {member for member, roles in members.items() if "manager" in roles}
    if 2 * len(managers.intersection(ids.values())) >= len(managers) or not members.keys() >= set(ids.values()):
        return _left_out()
    steps: list[Step] = []
    for node, member in ids.items():
        restart = _restart_steps(change, node, swarm[node]["folder"][0], manager, member)
        steps += _while_demoted(restart, node, manager, member) if member in managers else restart
    title = _("Docker restarts on {nodes}").format(nodes=", ".join(moved))
    text = _("Containers without a restart policy stay stopped.")
    return ChangeSteps(steps=steps, consequences=[Consequence(Severity.WARN, title, text)])


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    """Refuse if a service is placed by the host name. The swarm notices the new one by itself."""
    pattern = re.compile(rf'node\.hostname\s*[!=]=\s*{re.escape(change.old)}[\s."]', re.IGNORECASE)
    placements = {line for tags in _read_swarm(cluster, job).values() for line in tags.get("placement", ())}
    if services := sorted(line.split()[0] for line in placements if pattern.search(line)):
        text = _("These Swarm services are placed by the host name of {node}: {services}.")
        hint = _("Use a node label in their constraints first.")
        raise InvalidInput(text.format(node=change.old, services=", ".join(services)), hint=hint)
    return ChangeSteps()


def _left_out() -> ChangeSteps:
    text = _(
        "The swarm is not changed, because it is locked or most of its managers have moved or are down. Afterwards, "
        "force a new cluster if it has no quorum, and let the moved nodes leave the swarm and join it again."
    )
    return ChangeSteps(left_out=[text])


def _member_shows(description: str, manager: str, member: str, template: str, expected: str) -> Postcondition:
    query = docker("node", "inspect", "--format", template, member)
    return command_succeeds(description, query, expected_output=expected, node=manager, timeout=_TIMEOUT)


def _restart_steps(change: AddressChange, node: str, folder: str, manager: str, member: str) -> list[Step]:
    expected = _("{node} is ready in the swarm").format(node=node)
    return [
        unit_step(node, _("Stop Docker"), UnitVerb.STOP, "docker.socket", "docker", risk=Risk.CAUTION),
        rewrite_step(
            node, [f"{folder}/docker-state.json", f"{folder}/state.json"], address_substitution(change.replacements)
        ),
        unit_step(node, _("Start Docker"), UnitVerb.START, "docker").with_postconditions(
            command_succeeds(expected, _IS_WORKER, expected_output="active false", timeout=_TIMEOUT),
            _member_shows(expected, manager, member, "{{.Status.State}}", expected="ready"),
        ),
    ]


def _while_demoted(steps: Sequence[Step], node: str, manager: str, member: str) -> Iterator[Step]:
    """Surround the steps with a demotion and a promotion, since Raft learns an address only when a manager joins."""
    demote = docker("node", "update", "--role", "worker", "--label-add", f"{_PROMOTE_LABEL}=manager", member)
    expected = _("{node} is not a Swarm manager.").format(node=node).rstrip(".")
    yield Step(
        _("Demote {node} in the swarm for now").format(node=node), manager, demote, driver="nodes", risk=Risk.CAUTION
    ).with_postconditions(_member_shows(expected, manager, member, _MANAGER_STATUS, expected=""))
    yield from steps
    promote = docker("node", "update", "--role", "manager", "--label-rm", _PROMOTE_LABEL, member)
    expected = _("The other Swarm managers reach {node}").format(node=node)
    yield Step(
        _("Promote {node} in the swarm again").format(node=node), manager, promote, driver="nodes"
    ).with_postconditions(_member_shows(expected, manager, member, _MANAGER_STATUS, expected="reachable"))
