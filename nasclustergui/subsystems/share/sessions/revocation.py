"""Close the sessions that would keep access which a plan takes away. Samba checks it only when a client connects."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import AccessEffect, Consequence, Step
from nasclustergui.subsystems.share.config.admission import admitted_users, list_entries, writing_users
from nasclustergui.subsystems.share.config.host_rules import admits_address
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.guards import require_admin_node, sessions_read_error
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.steps import disconnect_steps, smbd_message_steps
from nasclustergui.subsystems.share.texts import connected_clients_text, unsaved_files_text


class Revocation(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


def revoke_users(state: ShareState, users: Sequence[str], *, keep_sessions: bool) -> Revocation:
    """The step finds the sessions itself, so that it also closes those that are opened meanwhile."""
    sessions = [session for session in state.sessions if session.user in users]
    if keep_sessions or not users:
        return Revocation(consequences=kept_session_consequences(sessions))
    return Revocation((_closing_step(state, users),), _closing_consequences(state, sessions))


def revoke_share_access(state: ShareState, before: SmbShare, after: SmbShare, *, keep_sessions: bool) -> Revocation:
    old = share_spec(before)
    new = share_spec(after)
    sessions = state.sessions_of(before)
    if keep_sessions:
        return Revocation(consequences=kept_session_consequences(sessions))
    if (
        (old.guest and not new.guest)
        or (old.common_group and not new.common_group)
        or set(old.admins) - set(new.admins)
    ):
        # Samba cannot check these again for a connected client.
        reload = smbd_message_steps(state, _("Reload Samba's configuration"), "reload-config")
        return Revocation((*reload, *disconnect_steps(state, before.name)), _closing_consequences(state, sessions))
    steps: list[Step] = []
    closed = _sessions_at_refused_addresses(sessions, after) if new.networks != old.networks else []
    if closed:
        steps.append(_closing_step(state, sorted({session.client for session in closed})))
    has_fewer_users = bool(new.users) and (
        not old.users or bool({*old.users, *old.readers} - {*new.users, *new.readers})
    )
    has_fewer_writers = (new.read_only and not old.read_only) or bool(set(new.readers) - set(old.readers))
    if has_fewer_users or has_fewer_writers:
        title = _("Disconnect the clients whose access to {name} has changed").format(name=before.name)
        steps += smbd_message_steps(state, title, "close-denied-share", before.name)
        closed += _sessions_with_changed_rights(state, before, after)
    if not steps:
        return Revocation(consequences=kept_session_consequences(sessions, Severity.INFO))
    return Revocation(tuple(steps), _closing_consequences(state, closed))


def _sessions_at_refused_addresses(sessions: Sequence[SmbSession], share: SmbShare) -> list[SmbSession]:
    allow = list_entries(share, "hosts allow")
    deny = list_entries(share, "hosts deny")
    return [session for session in sessions if not admits_address(allow, deny, session.client)]


def _sessions_with_changed_rights(state: ShareState, before: SmbShare, after: SmbShare) -> list[SmbSession]:
    """Return all of the share's sessions if its users cannot be listed."""
    node = require_admin_node(state)
    old = admitted_users(node, before) or []
    new = admitted_users(node, after) or []
    unchanged = set(new) - (writing_users(node, before, old) ^ writing_users(node, after, new))
    return [session for session in state.sessions_of(before) if node.user(session.user) not in unchanged]


def _closing_step(state: ShareState, users_or_addresses: Sequence[str]) -> Step:
    script = bundled_script("share", "close_sessions.py")
    return Step(
        title=_("Close the SMB sessions of {names}").format(names=summarize_names(users_or_addresses)),
        node=require_admin_node(state).name,
        command=Command(("python3", "-ISc", script, *users_or_addresses), timeout=120.0),
        driver=DRIVER,
        undo_command=Command(("true",)),  # So that the rest of the plan can be undone
        undo_title=_("Let the clients reconnect by themselves"),
    )


def _closing_consequences(state: ShareState, sessions: Sequence[SmbSession]) -> tuple[Consequence, ...]:
    if error := sessions_read_error(state):
        text = str(error)
    elif sessions:
        files = (file for session in sessions for file in session.files)
        text = join_sentences(connected_clients_text(sessions), unsaved_files_text(files))
    else:
        return ()
    title = _("The affected clients are disconnected")
    return (Consequence(Severity.WARN, title, text, access_effect=AccessEffect.DISCONNECTS),)


def kept_session_consequences(
    sessions: Sequence[SmbSession], severity: Severity = Severity.WARN
) -> tuple[Consequence, ...]:
    title = _("Connected clients keep their access until they reconnect")
    return (Consequence(severity, title, connected_clients_text(sessions)),) if sessions else ()
