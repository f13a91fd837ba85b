"""Protect the copies of a resource while they differ.

A verification only marks the blocks that differ. The next resync, whatever starts it, overwrites them with those of the
node that has newer data, usually the primary. That node may be the one with the damaged disk.
"""

from __future__ import annotations

from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.postconditions import DRIVER, PRECONDITION_NO_DIFFERENCES, PRECONDITION_NOT_VERIFYING


def differences_title(resource: Resource) -> str:
    return _("The copies of DRBD resource {resource} differ").format(resource=resource.name)


def overwrite_text(resource: Resource) -> str:
    """Return a sentence on which copy the next resync would overwrite."""
    sources = _resync_sources(resource)
    if len(sources) != 1:
        return _("A reconnection can overwrite the differing blocks of either node, even if they are the correct ones.")
    targets = [replica.node for replica in resource.replicas_except(sources[0]) if not replica.is_diskless_client]
    text = _(
        "Any reconnection overwrites the differing blocks on {targets} with those of {node}, "
        "even if {node} has the damaged ones."
    )
    return text.format(targets=", ".join(targets), node=sources[0])


def _resync_sources(resource: Resource) -> list[str]:
    if any(volume.has_lost_disk for replica in resource.replicas for volume in replica.volumes):
        return [replica.node for replica in resource.replicas if replica.disks_report_up_to_date]
    if primaries := [replica.node for replica in resource.primaries if not replica.is_diskless_client]:
        return primaries
    return [
        replica.node
        for replica in resource.up_replicas
        if any(other.is_behind(replica) for other in resource.replicas_except(replica.node))
    ]


def repair_advice(resource: Resource) -> str:
    if resource.differing_bytes:
        return _("Repair the resource from the node with the correct data, and check the disks.")
    return _("Check the disks. If the copy that would be overwritten may be the correct one, back it up first.")


def refuse_differences(resource: Resource) -> None:
    if resource.has_differences:
        hint = join_sentences(overwrite_text(resource), repair_advice(resource))
        raise InvalidInput(f"{differences_title(resource)}.", hint=hint)


def refuse_verifying(resource: Resource) -> None:
    if resource.is_verifying:
        text = _("{resource} is being verified.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Wait for the result, or stop the verification."))


def guard_disconnection(plan: Plan, resource: Resource) -> Plan:
    """Refuse a plan that breaks a connection while the copies differ or are being compared. Raises InvalidInput."""
    if not any(resource.replica(node).has_connection for node in plan.nodes):
        return plan
    refuse_differences(resource)
    refuse_verifying(resource)
    return _with_preconditions(plan, PRECONDITION_NO_DIFFERENCES, PRECONDITION_NOT_VERIFYING)


def guard_resync(plan: Plan, resource: Resource) -> Plan:
    """Make a plan that can start a resync destructive while the copies differ."""
    is_harmless = not resource.primaries and resource.has_same_generation
    if resource.has_differences and is_harmless:
        return plan
    return guard_choice_of_copy(plan, resource, overwrite_text(resource))


def guard_choice_of_copy(plan: Plan, resource: Resource, effect: str) -> Plan:
    """Make the plan destructive while the copies differ, and otherwise make it stop if differences appear."""
    if not resource.has_differences:
        return _with_preconditions(plan, PRECONDITION_NO_DIFFERENCES)
    warning = Consequence(Severity.CRITICAL, differences_title(resource), effect)
    return replace(
        plan,
        steps=(replace(plan.steps[0], risk=Risk.DESTRUCTIVE), *plan.steps[1:]),
        consequences=(warning, *plan.consequences),
        undo_text=join_sentences(plan.undo_text, _("The overwritten blocks cannot be restored.")),
    )


def promotion_text(node: str) -> str:
    text = _(
        "Applications will read the blocks as stored on {node}, "
        "and any reconnection overwrites those of its peers with them, even if they are damaged."
    )
    return text.format(node=node)


def _with_preconditions(plan: Plan, *names: str) -> Plan:
    """Add the preconditions to the plan's first DRBD step."""
    steps = list(plan.steps)
    index = next(index for index, step in enumerate(steps) if step.driver == DRIVER)
    steps[index] = replace(steps[index], precondition=" ".join([*steps[index].precondition.split(), *names]))
    return replace(plan, steps=tuple(steps))
