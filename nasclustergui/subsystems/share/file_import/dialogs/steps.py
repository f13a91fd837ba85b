"""The words for the stages and steps of the dialog."""

from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.share.file_import.stages import ImportStep


class StepText(NamedTuple):
    button: str
    icon: str
    explanation: str


def stage_titles() -> tuple[str, ...]:
    return (
        _("Source"),
        pgettext("import stage", "Check"),
        pgettext("import stage", "Copy"),
        pgettext("import stage", "Switch"),
    )


def step_text(step: ImportStep) -> StepText:
    return {
        ImportStep.SAVE: StepText(
            _("Check the source…"), "search", _("The address and the login are tried first. Nothing is copied yet.")
        ),
        ImportStep.CHECK: StepText(_("Check again…"), "search", _("The source is only listed.")),
        ImportStep.COPY: StepText(
            _("Copy files…"),
            "download",
            _("A pass copies what is new or changed. People can keep working on the old server."),
        ),
        ImportStep.BEGIN_SWITCH: StepText(
            _("Begin the switch"), "arrow-right", _("Until people move to the cluster, you can copy again at any time.")
        ),
        ImportStep.LIST_DELETIONS: StepText(
            _("List the changes…"), "search", _("The final pass deletes only what this listing shows.")
        ),
        ImportStep.FINAL_PASS: StepText(
            _("Run the final pass…"), "download", _("Its plan shows what it deletes on the cluster.")
        ),
        ImportStep.VERIFY: StepText(
            _("Verify files…"),
            "shield-check",
            _("Every file is read on both sides, which can take as long as the first pass."),
        ),
        ImportStep.FINISH: StepText(
            _("Finish the import…"), "check", _("This deletes the source's credentials from the node.")
        ),
        ImportStep.CANCEL: StepText(
            _("Stop the run…"), "circle-stop", _("The run continues if you close this dialog.")
        ),
        ImportStep.CLOSE: StepText(_("Done"), "check", _("The import is finished.")),
    }[step]
