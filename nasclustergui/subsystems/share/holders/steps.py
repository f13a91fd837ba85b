"""The steps of the plans for failover volumes. All are safe to repeat."""

import json
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.failover_volumes import FAILOVER_CEPH_USER, FAILOVER_POOL, placement_group_count
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import NO_BACKUP, replace_file_step, with_replace_file
from nasclustergui.machines.lvm_filter import lvm_filter_step
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT, FAILOVER_EVENTS
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.config.subvolumes import needs_maintenance
from nasclustergui.subsystems.share.holders.checks import VolumeIsMounted
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.flush_library import build_libraries_step
from nasclustergui.subsystems.share.model.failover import DEFINITION_FORMAT, DEFINITIONS, VolumeDefinition, agent_unit
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.restart import restart_outdated_smbd_step
from nasclustergui.subsystems.share.subvolumes.steps import installation_steps

CEPH_TIMEOUT = 300.0
_TAKE_ADDRESS = 'own=$(ctdb pnn) && { ctdb -X ip all | grep -F "|$1|$own|" || ctdb moveip "$1" "$own"; }'


def agent_command(operation: str, *arguments: str, timeout: float | None = CEPH_TIMEOUT) -> Command:
    return Command(("/usr/bin/python3", "-IBXutf8", FAILOVER_AGENT.main_file, operation, *arguments), timeout=timeout)


def definition_path(name: str) -> str:
    return f"{DEFINITIONS}/{name}.json"


def pool_step(node: str, pool: PoolFacts) -> Step:
    """The autoscaler is off, since it would give an empty pool too few placement groups for its later size."""
    groups = placement_group_count(pool.host_disks)
    command = shell(load_script("failover", "create_pool.sh"), FAILOVER_POOL, str(groups), timeout=CEPH_TIMEOUT)
    exists = command_succeeds(
        _("Pool {name} exists").format(name=FAILOVER_POOL), Command(("rbd", "ls", FAILOVER_POOL), timeout=60.0)
    )
    step = Step(_("Create the Ceph pool {name}").format(name=FAILOVER_POOL), node, command, driver="nodes")
    return step.with_postconditions(exists)


def agent_installation_steps(node: str) -> Iterator[Step]:
    """Yield what a node needs whatever its volumes, and also for a cluster lock in Ceph. The pool must exist."""
    script = with_replace_file(load_script("failover", "install_key.sh"))
    command = shell(script, FAILOVER_CEPH_USER, FAILOVER_POOL, timeout=CEPH_TIMEOUT)
    listing = Command(("rbd", f"--id={FAILOVER_CEPH_USER}", "ls", FAILOVER_POOL), timeout=60.0)
    key = Step(_("Install a Ceph key that reaches only the failover volumes"), node, command, driver="nodes")
    yield key.with_postconditions(command_succeeds(_("Ceph accepts the key"), listing))
    yield lvm_filter_step(node)
    yield program_step(FAILOVER_AGENT, node)
    command = shell(load_script("failover", "enable.sh"), FAILOVER_EVENTS)
    is_enabled = command_succeeds(_("CTDB runs the event script"), Command(("test", "-x", FAILOVER_EVENTS)))
    enable = Step(_("Enable CTDB's event script for failover volumes"), node, command, driver="nodes")
    yield enable.with_postconditions(is_enabled)
    yield build_libraries_step(node)
    yield restart_outdated_smbd_step(node)


def definition_steps(node: str, definition: VolumeDefinition, *, restart: bool = False) -> Iterator[Step]:
    text = json.dumps({"format": DEFINITION_FORMAT, "address": definition.address}) + "\n"
    path = definition_path(definition.name)
    title = _("Write {path}").format(path=path)
    write = replace_file_step(node, title, path, text, mode="644", backup_suffix=NO_BACKUP, can_undo=False)
    yield replace(write, driver_args=SHOW_STDIN)
    unit = agent_unit(definition.name)
    verb = UnitVerb.ENABLE_AND_RESTART if restart else UnitVerb.ENABLE_NOW
    yield unit_step(node, _("Start and enable {unit}").format(unit=unit), verb, unit)


def failover_member_steps(state: ShareState | None, node: str) -> Iterator[Step]:
    """Yield what a node must have before its CTDB starts, since it may get a volume's address at once."""
    if state is not None and state.uses_ceph:
        yield from agent_installation_steps(node)
        for volume in state.failover_volumes.values():
            yield from definition_steps(node, volume.definition)
        if any(map(needs_maintenance, state.shares)):
            yield from installation_steps(node)


def is_mounted(name: str, nodes: Iterable[str], *, size: int = 0) -> Postcondition:
    description = _("Failover volume {volume} is mounted").format(volume=name)
    return VolumeIsMounted(name, tuple(nodes), size).as_postcondition(description, timeout=CEPH_TIMEOUT, driver=DRIVER)


def take_over_step(node: str, definition: VolumeDefinition) -> Step:
    """Return the step after which the node holds a volume that has no clients yet, or that it holds already."""
    title = _("Move failover volume {volume} to {node}").format(volume=definition.name, node=node)
    step = Step(title, node, shell(_TAKE_ADDRESS, definition.address, timeout=120.0), driver="nodes")
    return step.with_postconditions(is_mounted(definition.name, [node]))


def flush_step(node: str, name: str) -> Step:
    """Return the step that stops a plan unless the node could release the volume without a loss."""
    title = _("Check Ceph and flush failover volume {volume}").format(volume=name)
    return Step(title, node, agent_command("flush", name), driver="nodes")


def with_volume_handover(
    state: ShareState, addresses: Iterable[str], step: Step, new_holders: Collection[str]
) -> Iterator[Step]:
    """Surround a step that moves floating addresses: flush their volumes first, and expect them mounted afterwards."""
    volumes = [volume for address in addresses for volume in state.volumes_at(address) if volume.holder]
    yield from (flush_step(volume.holder, volume.name) for volume in volumes)
    yield step.with_postconditions(*(is_mounted(volume.name, new_holders) for volume in volumes))
