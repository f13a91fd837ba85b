"""The tabs of the Shares page."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.ctdb.view import ShareNodesTable
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.nfs.view import ExportsTable
from nasclustergui.subsystems.share.sessions.view import OpenFilesTable, SessionsTable
from nasclustergui.subsystems.share.smb.view import SharesTable
from nasclustergui.subsystems.share.users.view import UsersTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.tables.action_table import ActionTable


class ShareTab(NamedTuple):
    id: str
    title: str
    create_table: Callable[[BackgroundReader[ShareManager], Profile], ActionTable]


def share_tabs() -> list[ShareTab]:
    return [
        ShareTab("smb", _("SMB shares"), SharesTable),
        ShareTab("nfs", _("NFS exports"), ExportsTable),
        ShareTab("sessions", pgettext("SMB", "Sessions"), SessionsTable),
        ShareTab("files", _("Open files"), OpenFilesTable),
        ShareTab("users", _("Users and groups"), UsersTable),
        ShareTab("nodes", _("Nodes"), ShareNodesTable),
    ]
