"""The running setup, with the progress of each node."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import location_label
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_duration
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Cell, CellKind, OutputView, Panel, Row, Tree, col, stretched
from nasclustergui.window.setup_wizard.step import WizardStep

_FAILED_STATES = (StepState.FAILED, StepState.NOT_IN_EFFECT)


class ProgressStep(WizardStep):
    """The executor keeps `outcomes` up to date from its worker thread."""

    def __init__(self) -> None:
        super().__init__(_("Installation"))
        self.outcomes: list[StepOutcome] = []
        self.banner = Banner(DisplayState.BUSY, title="")
        headers = [(_("Node"), 150), (_("State"), 130), (_("Progress"), 170), (_("Step"), STRETCH)]
        self.tree = Tree(headers, flat=True, accessible_name=_("Setup progress"), sort_by_severity=False)
        self.output = OutputView(_("Output"))
        self._last_line: tuple[float, str, str] | None = None
        self.build_layout(
            "",
            self.banner,
            stretched(Panel(col(self.tree, margins=(1, 1, 1, 6))), factor=3),
            stretched(self.output, factor=2),
        )

    def show_progress(self, job: Job) -> None:
        done = sum(outcome.state is StepState.DONE for outcome in self.outcomes)
        steps = _("{n} of {count} steps").format(n=done, count=len(self.outcomes))
        title = _("Stopping…") if job.cancelled else job.title
        self.banner.set_message(DisplayState.BUSY, title, f"{steps} · {format_duration(int(job.elapsed))}")
        self._show_nodes(job, is_running=True)

    def show_interruption(self, job: Job, error: Exception | None) -> None:
        """Show why the setup has ended early. Without an error, the user has stopped it."""
        self._show_nodes(job, is_running=False)
        if error is None:
            self.banner.set_message(DisplayState.STOPPED, _("The setup was stopped"))
            return
        title, hint, details = describe_error(error)
        self.banner.set_message(DisplayState.CRITICAL, title, hint)
        self.output.write(details.splitlines())

    def _show_nodes(self, job: Job, *, is_running: bool) -> None:
        by_node: dict[str, list[StepOutcome]] = {}
        for outcome in tuple(self.outcomes):
            by_node.setdefault(outcome.node, []).append(outcome)
        self.tree.update_rows([_node_row(node, outcomes, is_running) for node, outcomes in by_node.items()])
        lines = job.output
        start = next((index + 1 for index, line in enumerate(lines) if line is self._last_line), 0)
        if new_lines := lines[start:]:
            self.output.write(f"{location_label(node)}: {printable(text)}" for _at, node, text in new_lines)
            self._last_line = new_lines[-1]


def _node_row(node: str, outcomes: Sequence[StepOutcome], is_running: bool) -> Row:
    remaining = [outcome for outcome in outcomes if outcome.state is not StepState.DONE]
    state, text = _status(remaining[0].state if remaining else StepState.DONE, is_running)
    done = len(outcomes) - len(remaining)
    cells = (
        Cell(location_label(node), CellKind.NAME, icon="server" if node else "user", bold=True),
        Cell(text, CellKind.STATE, state=state),
        Cell(f"{done} / {len(outcomes)}", CellKind.PROGRESS, bar_fraction=done / len(outcomes), state="accent"),
        Cell(remaining[0].title if remaining else ""),
    )
    return Row(f"node/{node}", cells)


def _status(state: StepState, is_running: bool) -> tuple[DisplayState, str]:
    if state is StepState.DONE:
        return DisplayState.OK, _("Done")
    if state in _FAILED_STATES:
        return DisplayState.CRITICAL, _("Failed")
    if state is StepState.UNKNOWN:
        return DisplayState.UNKNOWN, _("Unknown")
    if not is_running:
        return DisplayState.STOPPED, _("Stopped")
    return (DisplayState.BUSY, _("Running")) if state is StepState.RUNNING else (DisplayState.INFO, _("Waiting"))
