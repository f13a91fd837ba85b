"""The columns of the table of SMB shares."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model import SmbShare
from nasclustergui.ui.tables.columns import STRETCH, Column


def share_columns() -> list[Column[SmbShare]]:
    return [Column(_("Name"), lambda share: share.name), Column(_("Path"), lambda share: share.path, width=STRETCH)]
