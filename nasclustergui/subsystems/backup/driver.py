"""Follow a backup or a drill that a plan has started."""

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, NodeError, OutcomeUnknown, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.waiting import wait_for
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.backup.causes import fault_error
from nasclustergui.subsystems.backup.commands import manual_unit
from nasclustergui.subsystems.backup.model import JobReport, RunKind, RunOutcome, RunResult
from nasclustergui.subsystems.backup.read import read_node
from nasclustergui.subsystems.backup.texts import phase_text, result_text

POLL_SECONDS = 2.0
_OUTAGE_SECONDS = 120.0


def wait_for_run(node: Node, step: Step, job: Job) -> None:
    """Report the run's progress until it has succeeded. Raises NasError if it ends otherwise."""
    name = step.driver_args["job"]
    kind = RunKind(step.background_task)
    unit = manual_unit(name, kind)
    read_state = Command(("systemctl", "is-active", unit), include_in_recording=False, read_only=True)

    def find_pending() -> str:
        # In this order, a unit that has ended has also written its result.
        has_ended = node.run(read_state, job).stdout.strip() in ("inactive", "failed")
        reading = read_node(node, job)
        if reading.error:
            raise ServiceDown(reading.error)
        report = reading.report(name) or JobReport(name)
        if not has_ended:
            if report.running:
                job.report_progress(phase_text(report.running), report.running.fraction)
            return unit
        result = report.last_result(kind)
        if result is None or result.id == step.driver_args["previous"]:
            hint = _("See the log of {unit} on {node}.").format(unit=unit, node=node.name)
            raise OutcomeUnknown(_("The run has ended without a result."), hint=hint)
        _report_result(result, job)
        return ""

    wait_for(
        find_pending,
        job,
        interval=POLL_SECONDS,
        outages=(NodeError, ServiceDown),
        outage_timeout=_OUTAGE_SECONDS,
        reports_progress=False,
    )


def _report_result(result: RunResult, job: Job) -> None:
    if result.outcome is RunOutcome.CANCELLED:
        raise NasError(_("The run was cancelled."))
    if result.outcome is not RunOutcome.SUCCEEDED:
        raise fault_error(result.node, result.fault)
    job.set_result_summary(result_text(result), to_json_data(result))
