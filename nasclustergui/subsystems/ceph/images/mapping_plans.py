"""Plans that map images to block devices and unmap them.

They use the node's own `rbd`, not the profile's command, because an `rbd` in a container or a snap cannot map images.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.failover_volumes import check_not_failover_image
from nasclustergui.subsystems.ceph.images.checks import (
    CanMap,
    CanMapExclusively,
    DeviceUnmapped,
    DeviceUnmounted,
    ImageMapped,
)
from nasclustergui.subsystems.ceph.images.steps import single_image_plan
from nasclustergui.subsystems.ceph.images.validation import check_not_mapped, require_image
from nasclustergui.subsystems.ceph.model import DRIVER, CephHost, CephState, ImageMapping

_RBDMAP = "/etc/ceph/rbdmap"
_RBDMAP_SPEC = re.compile(r"[\w.:+=-]+/[\w.:+=-]+")  # The rbdmap script does not quote its entries.


@rebuildable_from_fresh_state
def plan_map_image(
    state: CephState, spec: str, node: str, cluster: str, *, at_boot: bool = False, allow_other_clients: bool = False
) -> Plan:
    """Plan to map an image. Only with `allow_other_clients` may other machines be using it as well."""
    check_not_failover_image(spec)
    require_image(state, spec)
    host = _require_host(state, node)
    steps = []
    if not any(mapping.spec == spec and not mapping.snapshot for mapping in host.mappings):
        steps.append(_map_step(spec, node, shared=allow_other_clients))
    if at_boot and spec not in host.rbdmap_images:
        steps += _map_at_boot_steps(spec, node)
    if not steps:
        raise AlreadyInEffect(_("{image} is already mapped on {node}.").format(image=spec, node=node))
    consequences = []
    if allow_other_clients:
        text = _("Mounting ext4 or XFS on two machines at once destroys the file system.")
        consequences.append(
            Consequence(Severity.CRITICAL, _("Other machines may write to the image at the same time"), text)
        )
    else:
        check_not_mapped(state, spec, except_node=node)
    if not at_boot and spec not in host.rbdmap_images:
        consequences.append(Consequence(Severity.INFO, _("The mapping ends when the node reboots")))
    plan = single_image_plan(spec, steps, cluster, icon="plug", undo=_("Unmap the image."), consequences=consequences)
    return replace(
        plan,
        title=_("Map {image} on {node}").format(image=spec, node=node),
        locked_resources=(*plan.locked_resources, f"node/{node}/system"),
    )


@rebuildable_from_fresh_state
def plan_unmap_image(state: CephState, spec: str, node: str, cluster: str) -> Plan:
    """Plan to remove all of a node's mappings of an image and its snapshots, also for later boots."""
    check_not_failover_image(spec)
    host = _require_host(state, node)
    steps = [_unmap_step(mapping) for mapping in host.mappings if mapping.spec == spec]
    if spec in host.rbdmap_images:
        title = _("Remove {image} from {file}").format(image=spec, file=_RBDMAP)
        description = _("{file} does not list {image}").format(image=spec, file=_RBDMAP)
        step = Step(title, node=node, command=_edit_rbdmap("remove", spec), driver=DRIVER)
        steps.append(
            step.with_postconditions(command_succeeds(description, _edit_rbdmap("count", spec), expected_output="0"))
        )
    if not steps:
        require_image(state, spec, may_be_unreadable=True)
        raise AlreadyInEffect(_("{image} is not mapped on {node}.").format(image=spec, node=node))
    note = Consequence(
        Severity.INFO, _("The image keeps its data"), _("A device that is mounted or open is not unmapped.")
    )
    plan = single_image_plan(spec, steps, cluster, icon="unplug", undo=_("Map the image again."), consequences=[note])
    return replace(
        plan,
        title=_("Unmap {image} on {node}").format(image=spec, node=node),
        locked_resources=(*plan.locked_resources, f"node/{node}/system"),
    )


def _require_host(state: CephState, node: str) -> CephHost:
    host = next((host for host in state.hosts if host.node == node), None)
    if host is None:
        raise InvalidInput(_("The profile has no node “{node}”.").format(node=node), field="node")
    if host.error:
        raise InvalidInput(_("The mappings of {node} are unknown.").format(node=node), hint=host.error, field="node")
    return host


def _map_step(spec: str, node: str, *, shared: bool) -> Step:
    description = _("{image} is mapped on {node}").format(image=spec, node=node)
    step = Step(
        title=_("Map {image} on {node}").format(image=spec, node=node),
        node=node,
        command=Command(("rbd", "device", "map", spec), timeout=STEP_TIMEOUT),
        driver=DRIVER,
        risk=Risk.CAUTION if shared else Risk.SAFE,
        postconditions=(ImageMapped(spec, node).as_postcondition(description),),
    )
    return with_preconditions(step, CanMap(spec, node) if shared else CanMapExclusively(spec, node))


def _map_at_boot_steps(spec: str, node: str) -> Iterator[Step]:
    if not _RBDMAP_SPEC.fullmatch(spec):
        raise InvalidInput(_("The name “{image}” cannot be used in {file}.").format(file=_RBDMAP, image=spec))
    yield unit_step(node, _("Enable {unit}").format(unit="rbdmap"), UnitVerb.ENABLE, "rbdmap", driver=DRIVER)
    add = Step(
        _("Add {image} to {file}").format(image=spec, file=_RBDMAP),
        node=node,
        command=_edit_rbdmap("add", spec),
        driver=DRIVER,
    )
    description = _("{file} lists {image}").format(image=spec, file=_RBDMAP)
    yield add.with_postconditions(command_succeeds(description, _edit_rbdmap("count", spec), expected_output="1"))


def _unmap_step(mapping: ImageMapping) -> Step:
    description = _("{name} no longer exists").format(name=mapping.device)
    step = Step(
        title=_("Unmap {device}").format(device=mapping.device),
        node=mapping.node,
        command=Command(("rbd", "device", "unmap", mapping.device), timeout=STEP_TIMEOUT),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(DeviceUnmapped(mapping.spec, mapping.node, mapping.device).as_postcondition(description),),
    )
    return with_preconditions(step, DeviceUnmounted(mapping.spec, mapping.node, mapping.device))


def _edit_rbdmap(action: str, spec: str) -> Command:
    script = load_compact_script("ceph", "rbdmap.sh")
    return shell(script if action == "count" else with_replace_file(script), action, spec, _RBDMAP)
