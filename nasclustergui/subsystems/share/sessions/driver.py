"""Verify that a session or a file is closed."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.read import read_sessions
from nasclustergui.subsystems.share.sessions.model import file_handles


def _verify_closed(manager: ShareManager, condition: Postcondition, job: Job) -> str:
    sessions = read_sessions(manager.nodes[condition.args["node"]], job)
    handles = file_handles(ShareState(sessions=sessions))
    open_ids = {session.id for session in sessions} | {handle.id for handle in handles}
    return _("Samba still lists the session or file as open.") if condition.args["id"] in open_ids else ""


VERIFIERS = {"smb-closed": _verify_closed}
