"""What a node reports about its imports."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _


class ImportStatus(StrEnum):
    NOTHING_COPIED = "nothing-copied"
    RUNNING = "running"
    STUCK = "stuck"
    CHECK_FAILED = "check-failed"
    FAILED = "failed"
    UNFINISHED = "unfinished"

    @property
    def needs_attention(self) -> bool:
        return self in (ImportStatus.STUCK, ImportStatus.CHECK_FAILED, ImportStatus.FAILED)


@dataclass(frozen=True)
class UnfinishedImport:
    share: str
    status: ImportStatus


@dataclass(frozen=True)
class UnrepairedImport:
    """An import of an earlier release. `private_folders` were private at its source, and are relative to `folder`."""

    share: str
    folder: str = ""
    private_folders: tuple[str, ...] = ()


@dataclass(frozen=True)
class FailedImport:
    """An unfinished import whose last pass or verification has failed, with the import program's code for why."""

    share: str
    cause: str


def import_status_text(status: ImportStatus) -> str:
    return {
        ImportStatus.NOTHING_COPIED: _("Import: nothing copied yet"),
        ImportStatus.RUNNING: _("Import running"),
        ImportStatus.STUCK: _("Import stuck"),
        ImportStatus.CHECK_FAILED: _("Import: check failed"),
        ImportStatus.FAILED: _("Import failed"),
        ImportStatus.UNFINISHED: _("Import unfinished"),
    }[status]
