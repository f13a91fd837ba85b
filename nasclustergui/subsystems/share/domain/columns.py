"""The columns and texts of the domain's status and accounts, for the window and the command line."""

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.probes import ProbeOutcome
from nasclustergui.core.units import DASH, NBSP
from nasclustergui.subsystems.share.domain.status import DomainNodeStatus, DomainStatus
from nasclustergui.subsystems.share.domain.validation import not_a_member_text
from nasclustergui.subsystems.share.model.domain import DomainAccount
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def status_summary(status: DomainStatus) -> str:
    if not status.domain:
        return not_a_member_text()
    text = _("{name} is configured as a member of {domain} ({workgroup}). ID mapping: {backend}, {range}.")
    return text.format(
        name=status.dns_name,
        domain=status.domain,
        workgroup=status.workgroup,
        backend=status.id_backend or DASH,
        range=status.id_range or DASH,
    )


def problem_lines(status: DomainStatus) -> list[str]:
    nodes_by_problem: dict[str, list[str]] = {}
    for node in status.nodes:
        for problem in node.problems:
            nodes_by_problem.setdefault(problem, []).append(node.node)
    return [f"{summarize_names(nodes)}: {problem}" for problem, nodes in nodes_by_problem.items()]


def status_columns() -> list[Column[DomainNodeStatus]]:
    return [
        Column(_("Node"), lambda node: node.node, ColumnKind.TEXT, 100),
        Column(_("Domain controller"), lambda node: node.controller or DASH, ColumnKind.TEXT, STRETCH),
        Column(_("Clock offset"), _offset_text, ColumnKind.NUMBER, 120),
        Column(_("Connection"), lambda node: _badge(node.connection), ColumnKind.STATE, 140),
        Column(_("Domain trust"), lambda node: _badge(node.trust), ColumnKind.STATE, 150),
        Column(_("SMB login"), lambda node: _badge(node.login), ColumnKind.STATE, 140),
    ]


def _offset_text(node: DomainNodeStatus) -> str:
    return DASH if node.clock_offset_seconds is None else f"{node.clock_offset_seconds}{NBSP}s"


def _badge(outcome: ProbeOutcome) -> tuple[DisplayState, str]:
    return {
        ProbeOutcome.OK: (DisplayState.OK, _("OK")),
        ProbeOutcome.SLOW: (DisplayState.INFO, _("Slow")),
        ProbeOutcome.FAILED: (DisplayState.CRITICAL, _("Failed")),
        ProbeOutcome.NOT_CHECKED: (DisplayState.UNKNOWN, _("Not checked")),
    }[outcome]


def account_columns() -> list[Column[DomainAccount]]:
    return [
        Column(_("Name"), lambda account: account.name, ColumnKind.TEXT, STRETCH),
        Column(_("Type"), lambda account: _("Group") if account.is_group else _("User"), ColumnKind.TEXT, 110),
        Column(_("Display name"), lambda account: account.display_name or DASH, ColumnKind.TEXT, 220),
    ]
