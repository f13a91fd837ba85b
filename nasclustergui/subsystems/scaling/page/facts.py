"""The facts on the detail pages of a policy and of its service."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.scaling import columns
from nasclustergui.subsystems.scaling.columns import PolicyRow
from nasclustergui.subsystems.scaling.schedule import format_schedule
from nasclustergui.ui.widgets.facts import Fact


def policy_facts(policy_row: PolicyRow) -> list[Fact]:
    policy = policy_row.policy
    state, status = policy_row.badge
    facts = [
        Fact(_("Status"), status, state),
        Fact(_("Details"), policy_row.explanation),
        Fact(_("Target range"), columns.target_range_text(policy)),
        Fact(_("Duration"), format_duration(round(policy.seconds))),
    ]
    return [*facts, Fact(_("Query"), policy.query)] if policy.metric == "query" else facts


def limit_facts(policy_row: PolicyRow) -> list[Fact]:
    policy = policy_row.policy
    return [
        Fact(_("Limits"), f"{policy.minimum}–{policy.maximum}"),
        Fact(_("Step"), str(policy.step)),
        Fact(_("Cooldown"), format_duration(round(policy.cooldown))),
        Fact(_("Schedule"), "\n".join(map(format_schedule, policy.hours))),
    ]
