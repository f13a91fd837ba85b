"""Runs the `certificates` commands."""

from __future__ import annotations

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.certificates import plans, steps


def run_step(session: Session, options: Namespace) -> Exit:
    profile = session.profile
    consequences = [steps.backup_reminder(profile)] if options.kind == "create-ca" else []
    return run_plan_command(session, plans.plan_step(profile, _build_step(profile, options), consequences), options)


def _build_step(profile: Profile, options: Namespace) -> Step:
    match options.kind:
        case "create-ca":
            return steps.create_authority()
        case "extend-ca":
            return steps.extend_authority(profile)
        case "issue-workstation":
            return steps.issue_workstation_certificate(profile)
        case "issue-node":
            plans.require_nodes(profile, [options.node])
            paths = (options.ca, options.certificate, options.key)
            if len({path for path in paths if path.startswith("/")}) < len(paths):
                raise InvalidInput(_("The three files need different, absolute paths."))
            files = HeartbeatLogin(*paths)
            return steps.issue_node_certificate(options.node, files, owner=options.owner, hosts=options.hosts)
        case "connect":
            return steps.connect_profile(options.endpoints)
        case _:
            plans.require_nodes(profile, [options.node] if options.node else [])
            return steps.renew_file(options.file, options.node)
