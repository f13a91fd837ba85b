"""Handlers of the commands that add an existing Prometheus or Loki to the profile, test it and remove it."""

from argparse import Namespace
from pathlib import Path

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_result
from nasclustergui.core.errors import NotFound, ReadOnly
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile, ServerKind, ServerProfile, with_server
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.registry import subsystems
from nasclustergui.session.session import Session


def connect(session: Session, options: Namespace) -> Exit:
    """Save the server if it responds, even if it has no data of this cluster yet."""
    if session.profile.is_recording:
        raise ReadOnly(session.profile.playback_mode_message)
    server = ServerProfile(
        url=options.url.strip(),
        node=options.node,
        user=options.user,
        token=options.token,
        ca=str(Path(options.ca).expanduser().absolute()) if options.ca else "",
        tenant=options.tenant,
        node_label=options.node_label,
    )
    profile = with_server(session.profile, options.server_kind, server)
    validate_profile(profile)
    has_data, text = _check(session, profile, options.server_kind)
    session.change_profile(lambda stored: with_server(stored, options.server_kind, server))
    return print_result(options, {"has_data": has_data, "text": text}, [(text,)])


def check_connection(session: Session, options: Namespace) -> Exit:
    has_data, text = _check(session, session.profile, options.server_kind)
    print_result(options, {"has_data": has_data, "text": text}, [(text,)])
    return Exit.OK if has_data else Exit.FAILED


def disconnect(session: Session, options: Namespace) -> Exit:
    url = _require_url(session.profile, options.server_kind)
    session.change_profile(lambda stored: with_server(stored, options.server_kind, ServerProfile()))
    return print_result(options, {"url": url}, [(_("{url} was removed from the profile.").format(url=url),)])


def _require_url(profile: Profile, kind: ServerKind) -> str:
    if not profile.server(kind).url:
        raise NotFound(_("The profile has no {name} server.").format(name=kind.capitalize()))
    return profile.server(kind).url


def _check(session: Session, profile: Profile, kind: ServerKind) -> tuple[bool, str]:
    _require_url(profile, kind)
    subsystem = next(subsystem for subsystem in subsystems() if subsystem.server_kind is kind)
    return run_query(session, _("Test connection"), lambda job: subsystem.check_server(profile, session.nodes, job))
