"""The commands `share server show` and `share server set`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts, is_announced
from nasclustergui.subsystems.share.announcements.read import read_announcer_facts
from nasclustergui.subsystems.share.cli.state import read_configured_state, read_state
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server, requires_signing


def show(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    signing = requires_signing(state)
    announce = is_announced(state)
    failing = _read_announcer(session).failing_nodes(state) if announce else []
    if options.json:
        print_json({"require_signing": signing, "announce": announce, "announce_failing_nodes": failing})
        return Exit.OK
    for title, value in (
        (_("Require signing"), signing),
        (_("Show the cluster in File Explorer and the Finder"), announce),
    ):
        print_line(f"{title}: {_('yes') if value else _('no')}")
    if failing:
        print_line(_("These nodes cannot announce the cluster: {nodes}.").format(nodes=summarize_names(failing)))
    return Exit.OK


def change(session: Session, options: Namespace) -> Exit:
    plan = plan_change_smb_server(
        read_state(session),
        _read_announcer(session),
        session.profile.name,
        require_signing=options.require_signing,
        announce=options.announce,
    )
    return run_plan_command(session, plan, options)


def _read_announcer(session: Session) -> AnnouncerFacts:
    return run_query(session, _("Read the shares"), partial(read_announcer_facts, session))
