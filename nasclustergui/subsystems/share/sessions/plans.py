"""Plan to close a session or a file."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.checks import SessionOrFileClosed
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.sessions.model import file_handles
from nasclustergui.subsystems.share.texts import client_text, connected_clients_text, unsaved_files_text


@rebuildable_from_fresh_state
def plan_close_session(state: ShareState, session_id: str, cluster: str) -> Plan:
    session = next((session for session in state.sessions if session.id == session_id), None)
    if session is None:
        raise _not_open_error(state, session_id)
    title = _("Close the session of {client}").format(client=client_text(session))
    ended = [other for other in state.sessions_on(session.node) if other.pid == session.pid]
    text = join_sentences(
        connected_clients_text(ended), unsaved_files_text(file for other in ended for file in other.files)
    )
    consequence = Consequence(Severity.WARN, _("The client's connection and all its files are closed"), text)
    plan = _closing_plan(title, cluster, [_message_step(state, session, title, "shutdown")], consequence)
    return plan.with_postconditions(
        SessionOrFileClosed(session.node, session_id).as_postcondition(_("The session has ended"))
    )


@rebuildable_from_fresh_state
def plan_close_file(state: ShareState, handle_id: str, cluster: str) -> Plan:
    """Disconnect the file's client from the share, because smbcontrol cannot close a single file."""
    handle = next((handle for handle in file_handles(state) if handle.id == handle_id), None)
    if handle is None or not handle.shares:
        raise _not_open_error(state, handle_id)
    session = handle.session
    step_title = _("Disconnect {client} from {share}")
    steps = [
        _message_step(state, session, step_title.format(client=client_text(session), share=share), "close-share", share)
        for share in handle.shares
    ]
    closed = (
        other.file
        for other in file_handles(state)
        if other.session is session and set(other.shares) & set(handle.shares)
    )
    consequence = Consequence(
        Severity.WARN, _("All files that this client has open in the share are closed"), unsaved_files_text(closed)
    )
    plan = _closing_plan(
        _("Close the file {name}").format(name=printable(handle.file.name)), cluster, steps, consequence
    )
    return plan.with_postconditions(
        SessionOrFileClosed(session.node, handle_id).as_postcondition(_("The file is closed"))
    )


def _not_open_error(state: ShareState, item_id: str) -> NasError:
    return sessions_read_error(state) or AlreadyInEffect(
        _("No open session or file has the ID {id}.").format(id=item_id)
    )


def _message_step(state: ShareState, session: SmbSession, title: str, *message: str) -> Step:
    node = state.node(session.node)
    if node is None or node.error:
        raise InvalidInput(join_sentences(_("Samba's status cannot be read on {node}").format(node=session.node)))
    return Step(title, node.name, Command(("smbcontrol", "--", str(session.pid), *message)), DRIVER, risk=Risk.CAUTION)


def _closing_plan(title: str, cluster: str, steps: Sequence[Step], consequence: Consequence) -> Plan:
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=(consequence,),
        undo_text=_("Most clients reconnect by themselves. To keep a user out, disable the user first."),
        locked_resources=("share/sessions",),
        icon="unplug",
        affected_endpoints=(),
    )
