"""Read the state for a command."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.guards import config_read_error
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE


def read_state(session: Session) -> ShareState:
    return run_query(session, _("Read the shares"), session.require_manager(SHARE).read)


def read_fresh_state(session: Session) -> ShareState:
    """Like `read_state`, but also find out whether the volumes can have snapshots."""
    return run_query(session, _("Read the shares"), session.require_manager(SHARE).read_fresh)


def read_configured_state(session: Session) -> ShareState:
    """Like `read_state`, but fail if the shares are unknown, so that they are not listed as empty."""
    state = read_state(session)
    if error := config_read_error(state):
        raise error
    return state


def print_problems(state: ShareState, options: Namespace) -> Exit:
    """Print the problems below a table."""
    if not options.json:
        for problem in SHARE.problems(state, unreachable=()):
            print_stderr(join_sentences(problem.title, problem.text, *problem.advice))
    return Exit.OK
