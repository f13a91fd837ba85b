"""How far an import has come, and what comes next."""

from enum import Enum, IntEnum, auto

from nasclustergui.subsystems.share.file_import.model import FileImport, ImportRunKind, ImportRunState

FRESH_LISTING_SECONDS = 3600


class ImportStage(IntEnum):
    SOURCE = 0
    CHECK = 1
    COPY = 2
    SWITCH = 3
    FINISHED = 4


class ImportStep(Enum):
    SAVE = auto()
    CHECK = auto()
    COPY = auto()
    BEGIN_SWITCH = auto()
    LIST_DELETIONS = auto()
    FINAL_PASS = auto()
    VERIFY = auto()
    FINISH = auto()
    CANCEL = auto()
    CLOSE = auto()


SWITCH_STEPS = (ImportStep.LIST_DELETIONS, ImportStep.FINAL_PASS, ImportStep.VERIFY, ImportStep.FINISH)
# What the user may choose instead of the next step. The final pass always needs a fresh listing.
STEPS_BY_STAGE = {
    ImportStage.CHECK: (ImportStep.CHECK, ImportStep.FINISH),
    ImportStage.COPY: (
        ImportStep.CHECK,
        ImportStep.COPY,
        ImportStep.BEGIN_SWITCH,
        ImportStep.VERIFY,
        ImportStep.FINISH,
    ),
    ImportStage.SWITCH: (ImportStep.LIST_DELETIONS, ImportStep.COPY, ImportStep.VERIFY, ImportStep.FINISH),
}


def current_stage(item: FileImport) -> ImportStage:
    if item.finished_at is not None:
        return ImportStage.FINISHED
    if item.run_of(ImportRunKind.COPY) is None:
        return ImportStage.CHECK
    checks_and_passes = [run for run in item.runs if run.kind is not ImportRunKind.VERIFY]
    return ImportStage.SWITCH if checks_and_passes[-1].for_switch else ImportStage.COPY


def next_step(item: FileImport, now: float) -> ImportStep:
    run = item.last_run
    stage = current_stage(item)
    if stage is ImportStage.FINISHED:
        return ImportStep.CLOSE
    if item.is_running:
        return ImportStep.CANCEL
    if stage is ImportStage.SWITCH:
        return switch_step(item, now)
    if run is None or not item.is_checked:
        return ImportStep.CHECK
    is_copied = stage is ImportStage.COPY and run.kind is not ImportRunKind.CHECK and run.is_complete
    return ImportStep.BEGIN_SWITCH if is_copied else ImportStep.COPY


def switch_step(item: FileImport, now: float) -> ImportStep:
    """Return the step of the switch that is running or due. Whatever is left open needs a new listing and pass."""
    run = item.last_run
    if run is None or current_stage(item) is not ImportStage.SWITCH:
        return ImportStep.LIST_DELETIONS
    has_ended = run.state is ImportRunState.ENDED
    if run.kind is ImportRunKind.CHECK:
        is_fresh = has_ended and now - (run.ended_at or 0) < FRESH_LISTING_SECONDS
        return ImportStep.FINAL_PASS if is_fresh else ImportStep.LIST_DELETIONS
    if run.is_complete:
        return ImportStep.VERIFY if run.kind is ImportRunKind.COPY else ImportStep.FINISH
    if run.kind is ImportRunKind.VERIFY and not has_ended:
        return ImportStep.VERIFY
    return ImportStep.FINAL_PASS if item.is_running else ImportStep.LIST_DELETIONS
