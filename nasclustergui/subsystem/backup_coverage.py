"""Lets one subsystem keep a directory that moves in the backups of another."""

from typing import Protocol

from nasclustergui.core.plan import Plan


class BackupCoverage(Protocol):
    """A reading of the backup jobs. As an argument of a planning function, it is read again with the others."""

    def move_plans(self, old: str, new: str, share: str, cluster: str) -> list[Plan]:
        """Return the plans still needed so that whatever is backed up of `old` is of `new`. Both are VOLUME[/PATH]."""
