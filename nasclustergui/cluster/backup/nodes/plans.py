"""The plan that restores all nodes. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.backup.driver import DRIVER, MatchesBackup
from nasclustergui.cluster.backup.nodes.model import BEGUN, FINISHED, INCOMPLETE, RestoreFacts, ServicePart
from nasclustergui.cluster.backup.plans import age_consequence, local_step, with_left_out
from nasclustergui.cluster.rebuild.model import DRIVER as REBUILD_DRIVER
from nasclustergui.cluster.setup.steps.names import name_steps
from nasclustergui.cluster.setup.steps.time_sync import time_packages, time_steps, time_warnings
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, as_bookkeeping, in_parallel
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import unit_is_active, unit_is_enabled
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.firewall.model import FirewallKind
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step

_START_TIMEOUT = 300.0


def plan_node_restore(facts: RestoreFacts) -> Plan:
    """Plan what is still missing. If anything is left out, the plan does not end as done."""
    name = facts.backup.profile.name
    preparation = [step for node in facts.machines for step in _base_steps(facts, node)]
    preparation += (step for part in facts.restored_parts for step in part.steps.preparation)
    # Only now are logical volumes visible, and the logs of the file systems replayed.
    compare = local_step(
        _("Compare the mounted disks with the backup"), "restore", str(facts.source), "--nodes", "--dry-run"
    )
    probe = Step(
        _("Probe the cluster as a client"), "", Command(("nasclustergui", "probe"), needs_root=False), REBUILD_DRIVER
    )
    expected = _("All restored services can be read, and no probe fails")
    left_out = list(_left_out(facts))
    steps = [
        *facts.ssh_key_steps,
        *_record_steps(facts, BEGUN, _("Record that the restore has begun")),
        *in_parallel(_("Prepare the machines"), preparation),
        compare,
        *(step for part in facts.restored_parts for step in _service_steps(facts, part)),
        probe.with_postconditions(MatchesBackup().as_postcondition(expected, driver=DRIVER, timeout=_START_TIMEOUT)),
        *(_record_steps(facts, INCOMPLETE, _("Record that the restore is incomplete")) if left_out else ()),
        *_record_steps(facts, FINISHED, _("Finish the restore")),
    ]
    if left_out:
        steps[-1] = with_left_out(steps[-1], left_out)
    consequences = (
        *(Consequence(Severity.CRITICAL, _("Not restored"), text) for text in left_out),
        *(consequence for part in facts.parts for consequence in part.steps.consequences),
        *_general_consequences(facts),
    )
    return Plan(
        title=_("Restore cluster {name}").format(name=name),
        cluster=name,
        steps=tuple(steps),
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=_("To start again, reinstall the machines. No data disk is formatted."),
        locked_resources=("node",),
        cancel_effect_text=_("If you cancel, completed steps are kept. Start it again to continue."),
        icon="life-buoy",
        takes_cluster_lock=False,
    )


def _record_steps(facts: RestoreFacts, record: str, title: str) -> Iterator[Step]:
    for node in facts.machines:
        yield from map(as_bookkeeping, facts.progress.once(record, title, node, Command(("true",))))


def _base_steps(facts: RestoreFacts, node: str) -> Iterator[Step]:
    machine = facts.machines[node]
    system = machine.base.system
    saved = facts.backup.nodes[node]
    yield from name_steps(node, system, saved.hosts, set_hostname=saved.uses_node_name)
    yield from firewall_steps(node, machine.base.survey.firewall, _port_rules(facts, node))
    packages = [name for part in facts.restored_parts if node in part.saved for name in part.saved[node].packages]
    if saved.has_time_service:
        packages += time_packages(system)
    if missing := machine.packages.missing(packages):
        yield install_step(node, missing)
    if saved.has_time_service:
        yield from time_steps(node, system, saved.time_servers)


def _port_rules(facts: RestoreFacts, node: str) -> Iterator[PortRule]:
    """Yield the former rules, and open the services' other ports to the nodes, or to all if they were open."""
    saved = facts.backup.nodes[node]
    yield from saved.firewall_rules
    covered = {replace(rule, sources=()) for rule in saved.firewall_rules}
    peers = [other.address for other in facts.backup.nodes.values()]
    parts = [part for part in facts.restored_parts if node in part.saved]
    for service in (service for part in parts for service in (*part.service.ports, *part.steps.ports)):
        rules = service.port_rules(peers, clients=peers if saved.has_firewall else ())
        yield from (rule for rule in rules if replace(rule, sources=()) not in covered)


def _service_steps(facts: RestoreFacts, part: ServicePart) -> Iterator[Step]:
    """No node starts the service before all have its files, because it would meet their packages' defaults."""
    service = part.service
    title = _("Restore the files of {service}").format(service=service.title)
    script = load_compact_script("backup", "restore_files.sh") + service.finish_script
    writes: list[Step] = []
    for node, saved in part.saved.items():
        command = shell(script, *saved.units, stdin=saved.archive.encode())
        writes += (replace(step, risk=Risk.CAUTION) for step in facts.progress.once(service.key, title, node, command))
    yield from in_parallel(title, (*part.steps.installation, *writes, *part.steps.before_start))
    yield from part.steps.recovery
    title = _("Start {service}").format(service=service.title)
    yield from in_parallel(title, (*_start_steps(part, title), *part.steps.after_start))


def _start_steps(part: ServicePart, title: str) -> Iterator[Step]:
    """Start what a boot would start, or else what was started by hand. Only what was running must run."""
    for node, saved in part.saved.items():
        if units := saved.enabled_units or saved.active_units:
            verb = UnitVerb.ENABLE_NOW if saved.enabled_units else UnitVerb.START
            running = (
                replace(unit_is_active(unit), timeout=_START_TIMEOUT) for unit in units if unit in saved.active_units
            )
            step = unit_step(node, title, verb, *units, wait=False)
            yield step.with_postconditions(*running, *map(unit_is_enabled, saved.enabled_units))


def _left_out(facts: RestoreFacts) -> Iterator[str]:
    for node in facts.backup.profile.nodes:
        if node.name not in facts.machines:
            yield _("{node} is not restored. Rebuild or replace it afterwards.").format(node=node.name)
    yield from (gap.text for gap in facts.backup.gaps if not gap.node)
    yield from (f"{part.service.title}: {text}" for part in facts.parts for text in part.steps.left_out)


def _general_consequences(facts: RestoreFacts) -> Iterator[Consequence]:
    yield age_consequence(facts.backup, Severity.WARN)
    for node, machine in facts.machines.items():
        saved = facts.backup.nodes[node]
        firewall = machine.base.survey.firewall
        yield from firewall_warnings(node, firewall, _port_rules(facts, node))
        yield from time_warnings(node, machine.base.system, saved.time_servers)
        if saved.has_firewall and firewall.kind is FirewallKind.NONE:
            title = _("{node} had a firewall, but has none now").format(node=node)
            yield Consequence(
                Severity.WARN, title, _("If you enable one first, the plan opens the cluster's ports in it.")
            )
    text = _("Allow the keys of other administrators again afterwards, with “cluster authorize-key”.")
    yield Consequence(Severity.INFO, _("Only your own SSH key is installed"), text)
    text = _("Software, accounts and settings that the application does not manage are not restored.")
    yield Consequence(Severity.INFO, _("Metrics and logs on the system disks are lost"), text)
