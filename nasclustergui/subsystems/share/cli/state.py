"""Read the state for a command."""

from __future__ import annotations

from nasclustergui.console.job_runner import run_query
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE


def read_state(session: Session) -> ShareState:
    return run_query(session, _("Read the shares"), session.of(SHARE).read)
