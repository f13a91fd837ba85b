"""Drift in the nodes' own settings: the central configuration, and package versions that should match."""

import re
from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from nasclustergui.cluster.drift.samba_names import SambaIdentity, read_identity, samba_drift
from nasclustergui.core.command import Command, Result
from nasclustergui.core.drift import Drift, most_common
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Action, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_script
from nasclustergui.keyvalue.central_config import (
    CONFIG_PREFIX,
    NETBIOS_NAME_KEY,
    TIMEZONE_KEY,
    WORKGROUP_KEY,
    CentralConfig,
    read_central_config,
)
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.session.session import Session

PACKAGES = ["glusterfs-server", "etcd-server", "haproxy", "keepalived", "docker.io", "docker-ce", "samba"]

_READ_SETTINGS_SCRIPT = load_script("machine", "settings.sh")
_SET_TIMEZONE_SCRIPT = with_replace_file(load_script("machine", "set_time_zone.sh"))


class NodeSettings(NamedTuple):
    """The settings that a node reports.

    Attributes:
        timezone: The name of its time zone.
        timezone_checksum: A checksum of that zone's rules.
        desired_timezone_checksum: The same checksum for the zone in the central configuration.
        workgroup: The Windows workgroup; "" if it cannot be read, and None without Samba.
    """

    timezone: str
    timezone_checksum: str
    desired_timezone_checksum: str = ""
    package_versions: Mapping[str, str] = {}
    workgroup: str | None = None


def read_node_drift(session: Session, job: Job) -> Iterator[Drift]:
    """Yield the drift of all nodes, including an entry for each node that does not respond."""
    config = read_central_config(session, job)
    command = shell(_READ_SETTINGS_SCRIPT, config.value(TIMEZONE_KEY), *PACKAGES)
    results = gather_outcomes({name: partial(_read_settings, session, name, command) for name in session.nodes}, job)
    for name, answer in results.items():
        if isinstance(answer, NasError):
            yield not_compared_drift(name, answer)
    machines = {name: answer for name, answer in results.items() if isinstance(answer, NodeSettings)}
    if machines:
        yield from _timezone_drift(machines, config)
        yield from _unknown_timezone_drift(machines, config.value(TIMEZONE_KEY))
        yield from _version_drift(machines)
    if config.value(WORKGROUP_KEY) or config.value(NETBIOS_NAME_KEY):
        yield from _read_samba_drift(session, machines, config, job)


def not_compared_drift(name: str, error: NasError) -> Drift:
    """Return the entry for something that could not be compared."""
    setting = _("Not compared: {name}").format(name=name)
    reason = join_sentences(str(error), error.hint)
    return Drift(f"unread/{name}", setting, explanation=reason, severity=Severity.UNKNOWN)


def _read_settings(session: Session, name: str, command: Command, job: Job) -> NodeSettings:
    return parse_settings(name, session.nodes[name].run(command, job))


def parse_settings(node: str, result: Result) -> NodeSettings:
    """Parse the output of the settings script. Raises UnexpectedOutput."""
    tags = parse_tagged_lines(result)
    if "zone" not in tags:
        raise unexpected_output_error(node, result)
    rules, _blank, zone = tags["zone"][0].partition(" ")
    packages = dict(re.findall(r"^(\S+) (\S+) installed$", "\n".join(tags.get("package", ())), re.MULTILINE))
    return NodeSettings(
        timezone=zone,
        timezone_checksum=rules,
        desired_timezone_checksum=tags.get("wanted", [""])[0],
        package_versions=packages,
        workgroup=tags["workgroup"][0] if "workgroup" in tags else None,
    )


def _timezone_drift(machines: Mapping[str, NodeSettings], config: CentralConfig) -> Iterator[Drift]:
    """Compare each time zone with the central one, or else with the most common one."""
    key = config.entries.get(TIMEZONE_KEY)
    most_common_checksum = most_common(item.timezone_checksum for item in machines.values())
    zone = (
        key.text
        if key
        else next(item.timezone for item in machines.values() if item.timezone_checksum == most_common_checksum)
    )
    reason = _("The node's log timestamps are misleading, and its scheduled jobs run at a different time.")
    for node, machine in machines.items():
        desired_rules = machine.desired_timezone_checksum if key else ""
        if machine.timezone_checksum != (desired_rules or most_common_checksum):
            yield Drift(
                key=f"nodes/zone/{node}",
                setting=_("Time zone"),
                node=node,
                desired_value=zone,
                running_value=machine.timezone,
                explanation=reason,
                enforce_plan_factory=partial(plan_set_timezone, node, zone, machine.timezone),
                adopt_plan_factory=config.write_plan_factory(TIMEZONE_KEY, machine.timezone),
            )


def _unknown_timezone_drift(machines: Mapping[str, NodeSettings], zone: str) -> Iterator[Drift]:
    """Report a central zone that nodes lack. They can then only be compared with each other."""
    nodes = [node for node, machine in machines.items() if not machine.desired_timezone_checksum]
    if zone and nodes:
        message = _("Time zone “{zone}” does not exist on {nodes}.").format(zone=zone, nodes=summarize_names(nodes))
        hint = _("Correct the cluster's time zone setting, or install tzdata or tzdata-legacy.")
        yield not_compared_drift(TIMEZONE_KEY.removeprefix(CONFIG_PREFIX), NasError(message, hint=hint))


def plan_set_timezone(node: str, zone: str, before: str, cluster: str) -> Plan:
    """Plan a time zone change. Raises InvalidInput if the zone name is not valid."""
    from nasclustergui.keyvalue.keys.schema import require_valid_value

    require_valid_value(TIMEZONE_KEY.encode(), zone.encode())
    title = _("Set the time zone of {node} to {zone}")
    command = _set_timezone_command(zone)
    undo_command = _set_timezone_command(before)
    step = Step(
        title=title.format(node=node, zone=zone),
        node=node,
        command=command,
        driver="nodes",
        undo_text=_("Reversible"),
        undo_command=undo_command,
    )
    step = step.with_postconditions(_timezone_is(zone), after_undo=[_timezone_is(before)])
    consequence = Consequence(Severity.INFO, _("Running programs keep the old time zone until they are restarted"))
    undo = _("The previous time zone is restored.")
    locked_resources = (resource_path("node", node, "system"),)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(consequence,),
        undo_text=undo,
        locked_resources=locked_resources,
        estimated_seconds=1.0,
        icon="clock",
    )


def _timezone_is(zone: str) -> Postcondition:
    same_rules = Command(("cmp", "--", "/etc/localtime", f"/usr/share/zoneinfo/{zone}"), needs_root=False)
    return command_succeeds(_("The time zone is {zone}").format(zone=zone), same_rules)


def _set_timezone_command(zone: str) -> Command:
    return shell(_SET_TIMEZONE_SCRIPT, zone)


def _version_drift(machines: Mapping[str, NodeSettings]) -> Iterator[Drift]:
    """Compare package versions. A missing package is not drift, because the node may have a different role."""
    names = sorted({name for item in machines.values() for name in item.package_versions})
    most_common_versions = {
        name: most_common(item.package_versions[name] for item in machines.values() if name in item.package_versions)
        for name in names
    }
    reason = _("All nodes of a cluster should run the same versions, except during an upgrade.")
    for node, machine in machines.items():
        if differing := [
            name for name, version in machine.package_versions.items() if version != most_common_versions[name]
        ]:
            desired, installed = (
                summarize_names((f"{name} {versions[name]}" for name in differing), 2)
                for versions in (most_common_versions, machine.package_versions)
            )
            show = Action("nodes.software", node, _("Versions"))
            drift = Drift(
                key=f"nodes/versions/{node}",
                setting=_("Package versions"),
                node=node,
                desired_value=desired,
                file_value="",
                running_value=installed,
                explanation=reason,
            )
            yield drift._replace(severity=Severity.INFO, repair_action=show)


def _read_samba_drift(
    session: Session, machines: Mapping[str, NodeSettings], config: CentralConfig, job: Job
) -> Iterator[Drift]:
    servers = {name: SambaIdentity(machine.workgroup) for name, machine in machines.items() if machine.workgroup}
    if session.playback is None:  # Earlier recordings have only the workgroup.
        names = [name for name, machine in machines.items() if machine.workgroup is not None]
        for name, answer in gather_outcomes(
            {name: partial(read_identity, session.nodes[name]) for name in names}, job
        ).items():
            if isinstance(answer, NasError):
                servers.pop(name, None)
                yield not_compared_drift(f"Samba, {name}", answer)
            else:
                servers[name] = answer
    yield from samba_drift(servers, config)
