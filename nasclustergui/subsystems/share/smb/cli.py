"""The commands for SMB shares."""

from __future__ import annotations

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_result
from nasclustergui.core.codec import to_plain
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.smb.columns import share_columns
from nasclustergui.ui.tables.columns import build_text_rows


def list_shares(session: Session, options: Namespace) -> Exit:
    shares = read_state(session).shares
    print_result(options, to_plain(shares), build_text_rows(share_columns(), shares), empty_text=_("No SMB shares"))
    return Exit.OK
