"""Follow a run that a plan has started."""

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError, NodeError, OutcomeUnknown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.text import printable
from nasclustergui.core.waiting import wait_for
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.share.file_import.model import (
    FileImport,
    ImportFacts,
    ImportNode,
    ImportRun,
    ImportRunKind,
    ImportRunState,
)
from nasclustergui.subsystems.share.file_import.read import read_imports, read_report
from nasclustergui.subsystems.share.file_import.texts import failure_error, progress_text, run_text

POLL_SECONDS = 3.0
_OUTAGE_SECONDS = 120.0
_EXAMPLES = 3


def wait_for_import(node: Node, step: Step, job: Job) -> None:
    """Report the progress. Raises NasError if the run fails, or if a pass or a verification leaves something open."""
    kind = ImportRunKind(step.driver_args["kind"])

    def find_pending() -> str:
        facts = ImportFacts({node.name: ImportNode(node.name, read_imports(node, job))})
        item = facts.require(step.driver_args["share"])
        run = item.run_of(kind)
        if run is None:
            raise OutcomeUnknown(_("The run has ended without a result."))
        left = run.seconds_left
        job.seconds_left_range = None if left is None else (left, left, left)
        if run.state is ImportRunState.RUNNING:
            job.report_progress(progress_text(run), run.fraction)
            return progress_text(run)
        if run.state is not ImportRunState.ENDED:
            raise failure_error(run)
        job.set_result_summary(run_text(run), to_json_data(run))
        if run.open_findings and kind is not ImportRunKind.CHECK:
            hint = join_sentences(
                run_text(run), _example_text(node, item, run, job), _("The import's report lists them.")
            )
            raise NasError(_("Some files do not match the source."), hint=hint)
        return ""

    wait_for(
        find_pending,
        job,
        interval=POLL_SECONDS,
        outages=NodeError,
        outage_timeout=_OUTAGE_SECONDS,
        reports_progress=False,
    )


def _example_text(node: Node, item: FileImport, run: ImportRun, job: Job) -> str:
    """Name a few of the files that do not match, or return "" if the report cannot be read."""
    try:
        findings = read_report(node, item, run.kind, job, limit=_EXAMPLES)
    except NasError:
        return ""
    paths = [printable(finding.path) for finding in findings if finding.kind in run.open_findings]
    return _("Files that do not match include {paths}.").format(paths=", ".join(paths[:_EXAMPLES])) if paths else ""
