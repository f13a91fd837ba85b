"""The table of SMB shares."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.smb.columns import share_columns
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import build_rows


class SharesTable(ActionTable):
    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading shares…"),
            tree=build_table(_("SMB shares"), share_columns()),
            rows=lambda state, stale: build_rows(share_columns(), state.shares, lambda share: share.name, stale),
        )
