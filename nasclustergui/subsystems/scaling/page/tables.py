"""The tables of policies, decisions and engines."""

from collections.abc import Callable, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    node_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.scaling import columns
from nasclustergui.subsystems.scaling.actions import engine_actions, policy_actions
from nasclustergui.subsystems.scaling.dialogs import PolicyDialog
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.subsystems.scaling.objects import policy_path
from nasclustergui.subsystems.scaling.page.facts import limit_facts, policy_facts
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button, Row, Tree


class PoliciesTable(ActionTable):
    """The table of policies. `user` is recorded when scaling is paused.

    Attributes:
        services: The services that a new policy can be created for, besides those that the engines have measured.
    """

    def __init__(self, reader: BackgroundReader[ScalingManager], profile: Profile, user: str) -> None:
        tree = build_table(_("Policies"), columns.policy_columns(), flat=True, sort_by_severity=False)
        super().__init__(
            reader,
            profile,
            _("Loading policies…"),
            tree=tree,
            rows_factory=self._build_rows,
            actions=policy_actions(user),
            title=_("Policies"),
        )
        self.services: Sequence[str] = ()
        self.action_set.handlers["create"] = lambda: self.start_action(PolicyDialog, "", self.services)
        self._empty_buttons = (
            self.action_set.create_button("create", "primary"),
            self.action_set.create_button("install"),
        )

    @staticmethod
    def _build_rows(state: ScalingState, stale: bool) -> list[Row]:
        return build_rows(columns.policy_columns(), columns.policy_rows(state), lambda row: row.policy.service, stale)

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, columns.PolicyRow)
        return RowDescription(
            _("Scaling policy"), policy_path(row.key), [*policy_facts(row.data), *limit_facts(row.data)]
        )

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("A policy adds replicas to a service under load. A new policy only observes at first.")
        return "trending-up", _("No policies yet"), text, self._empty_buttons

    def create_new(self) -> None:
        self.trigger_action("create")


def decisions_tree(placeholder: str) -> Tree:
    tree = build_table(_("Decisions"), columns.decision_columns(), flat=True, sort_by_severity=False)
    tree.set_placeholder(placeholder)
    return tree


def decision_rows(state: ScalingState, stale: bool, service: str = "") -> list[Row]:
    """Return the rows of the decisions about a service, or about all services."""
    decisions = [decision for decision in state.decisions if service in ("", decision.service)]
    return build_rows(columns.decision_columns(), decisions, lambda decision: str(decision.number), stale)


class _EnginesTable(ActionTable):
    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Scaling engine"), depends_on=[node_path(row.key)])


def engines_table(
    reader: BackgroundReader[ScalingManager], profile: Profile, is_stale: Callable[[], bool]
) -> ActionTable:
    """Build the table of engines. It is not given errors, because the policies table already shows them."""

    def engine_rows(state: ScalingState, _stale: bool) -> list[Row]:
        return build_rows(columns.engine_columns(), state.engines, lambda engine: engine.node, is_stale())

    return _EnginesTable(
        reader=reader,
        profile=profile,
        loading_text=_("Loading policies…"),
        tree=build_table(_("Scaling engines"), columns.engine_columns(), flat=True, sort_by_severity=False),
        rows_factory=engine_rows,
        actions=engine_actions(),
        title=_("Scaling engines"),
    )
