"""Refuse plans, or make them destructive, while the copies of a resource differ."""

from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.subsystems.drbd.checks.preconditions import NoDifferences, NotVerifying, ResourceCheck
from nasclustergui.subsystems.drbd.differences import (
    differences_title,
    overwrite_text,
    refuse_differences,
    refuse_verifying,
)
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.steps import DRIVER


def guard_disconnection(plan: Plan, resource: Resource) -> Plan:
    """Refuse a plan that breaks a connection while the copies differ or are being compared. Raises InvalidInput."""
    if not any(resource.replica(node).has_connection for node in plan.nodes):
        return plan
    refuse_differences(resource)
    refuse_verifying(resource)
    return _check_first(plan, NoDifferences(resource.name), NotVerifying(resource.name))


def guard_resync(plan: Plan, resource: Resource) -> Plan:
    """Make a plan that can start a resync destructive while the copies differ."""
    is_harmless = not resource.primaries and resource.has_same_generation
    if resource.has_differences and is_harmless:
        return plan
    return guard_choice_of_copy(plan, resource, overwrite_text(resource))


def guard_choice_of_copy(plan: Plan, resource: Resource, effect: str) -> Plan:
    """Make the plan destructive while the copies differ, and otherwise make it stop if differences appear."""
    if not resource.has_differences:
        return _check_first(plan, NoDifferences(resource.name))
    warning = Consequence(Severity.CRITICAL, differences_title(resource), effect)
    return replace(
        plan,
        steps=(replace(plan.steps[0], risk=Risk.DESTRUCTIVE), *plan.steps[1:]),
        consequences=(warning, *plan.consequences),
        undo_text=join_sentences(plan.undo_text, _("The overwritten blocks cannot be restored.")),
    )


def _check_first(plan: Plan, *checks: ResourceCheck) -> Plan:
    """Add the preconditions to the plan's first DRBD step."""
    steps = list(plan.steps)
    index = next(index for index, step in enumerate(steps) if step.driver == DRIVER)
    steps[index] = with_preconditions(steps[index], *checks)
    return replace(plan, steps=tuple(steps))
