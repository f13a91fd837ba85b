"""Follow a run of a move on its node."""

import json
from dataclasses import dataclass

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.errors import NasError, NodeError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, format_size
from nasclustergui.core.waiting import wait_for
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.share.file_import.health import explain_cause
from nasclustergui.subsystems.share.file_import.model import ImportRunState
from nasclustergui.subsystems.share.move.steps import move_command

_POLL_SECONDS = 1.0
_OUTAGE_SECONDS = 30.0


@stored_as(size="bytes")
@dataclass(frozen=True)
class MoveRun:
    """`files` and `size` are what it has copied. `pass_seconds` is the duration of its latest pass."""

    state: ImportRunState
    files: int = 0
    size: int = 0
    done_entries: int = 0
    pass_seconds: float = 0.0
    cause: str = ""
    detail: str = ""


def wait_for_move(node: Node, step: Step, job: Job) -> None:
    """Raises NasError unless the run succeeds. One that cannot be asked counts as failed, so that the share opens."""
    action = step.driver_args["action"]
    share = step.driver_args["share"]

    def find_pending() -> str:
        run = _read_run(node, share, job)
        if run.state is ImportRunState.RUNNING:
            text = _("{done} files and folders, {size} copied")
            copying = text.format(done=format_count(run.done_entries), size=format_size(run.size))
            return step.title if action == "delete" else copying
        if run.state is not ImportRunState.ENDED:
            raise _failure_error(run)
        if action != "delete":
            job.set_result_summary(_result_text(run, share, is_last=action == "last-pass"), to_json_data(run))
        return ""

    try:
        wait_for(find_pending, job, interval=_POLL_SECONDS, outages=NodeError, outage_timeout=_OUTAGE_SECONDS)
    except NodeError as error:
        raise NasError(str(error), hint=_again_text(), details=error.details) from error


def _read_run(node: Node, share: str, job: Job) -> MoveRun:
    result = run_checked(node, move_command("status", share).as_side_effect_free(), job)
    try:
        run: MoveRun = from_json_data(MoveRun, json.loads(result.stdout))
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(node.name, result) from error
    return run


def _result_text(run: MoveRun, share: str, *, is_last: bool) -> str:
    duration = format_duration(max(1, round(run.pass_seconds)))
    if is_last:
        text = _("All files of share {name} are on the new volume. The last pass took {duration}.")
        return text.format(name=share, duration=duration)
    copied = _("Files copied: {files} ({size}).").format(files=format_count(run.files), size=format_size(run.size))
    estimate = _("The latest pass took {duration}. Expect the share to be closed for about as long.")
    return join_sentences(copied, estimate.format(duration=duration))


def _again_text() -> str:
    return _("Run the same command again once the volumes work. The share has lost nothing.")


def _failure_error(run: MoveRun) -> NasError:
    cause = run.cause or "interrupted"
    full_text = _("The new volume or the share's size limit leaves too little space.")
    evidence = "; ".join(map(printable, run.detail.splitlines()[:3]))
    text = full_text if cause == "share-full" else explain_cause(cause)[0]
    return NasError(text, hint=join_sentences(evidence, _again_text()), details=run.detail)
