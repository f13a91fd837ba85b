"""The problems of shares that are moving, or have left a copy behind."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.move import MoveRecord, MoveStage, move_record
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def move_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        if record := move_record(share):
            yield _move_problem(share, record)


def _move_problem(share: SmbShare, record: MoveRecord) -> Problem:
    volume = share.volume if record.stage is MoveStage.SWITCHED else record.copy.volume
    names = {"name": share.name, "volume": volume, "location": record.copy}
    action = Action("share.smb.move", subject=share.name, label=_("Move share…"))
    go_on = _("If no job is doing this, continue with “share move {name} {volume}”.")
    cancel = _("To keep the share where it is, run “share move-cancel {name}”.")
    advice: tuple[str, ...] = (go_on, cancel)
    severity = Severity.INFO
    if record.stage is MoveStage.COPYING:
        title = _("Share {name} is being moved to {volume}")
        text = _("Its clients still use the old volume.")
    elif record.stage is MoveStage.CLOSED:
        severity = Severity.CRITICAL
        title = _("Share {name} is closed for its move to {volume}")
        text = _("Clients cannot connect until the last pass has ended. All files are still on the old volume.")
    elif record.stage is MoveStage.SWITCHED:
        severity = Severity.WARN
        title = _("The move of share {name} is not finished")
        text = _("The share works on volume {volume}, but its NFS export and its backup may not have followed.")
        advice = (go_on,)
    elif record.export:
        severity = Severity.WARN
        title = _("The NFS export of share {name} is missing")
        text = _("Its move was cancelled while the exports could not be changed.")
        advice = (_("Run “share move-cancel {name}” again once all nodes are online."),)
        action = Action("share.smb.cancel-move", subject=share.name, label=_("Cancel move…"))
    else:
        title = _("Share {name} still has a copy in {location}")
        is_old = record.stage is MoveStage.DONE
        text = _("It is the state before the move, and takes space.") if is_old else _("It is incomplete.")
        advice = (_("Delete it with “share move-delete-copy {name}” when you no longer need it."),)
        action = Action("share.smb.delete-copy", subject=share.name, label=_("Delete other copy…"))
    return Problem(
        key=f"share/smb/{share.name}/move",
        severity=severity,
        title=title.format(**names),
        text=text.format(**names),
        advice=tuple(line.format(**names) for line in advice),
        action=action,
        subject=share.name,
        resolution=Resolution.UNCERTAIN if record.is_under_way else Resolution.MANUAL,
        fails_clients=record.stage is MoveStage.CLOSED,
    )
