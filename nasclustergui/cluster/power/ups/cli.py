"""The `cluster ups` commands."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.power.ups.model import DEFAULT_DRIVER, DEFAULT_PORT, AttachedUpsSpec, UpsLogin
from nasclustergui.cluster.power.ups.plans import plan_ups_removal, plan_ups_setup
from nasclustergui.cluster.power.ups.read import read_ups_facts
from nasclustergui.cluster.power.ups.report import (
    nut_by_node,
    protection_text,
    unprotected_reason,
    ups_data,
    ups_summaries,
)
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line, read_password_file
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session


def status(session: Session, options: Namespace) -> Exit:
    discovery = run_without_progress(_("Read cluster state"), session.discovery_reader.read_once)
    nodes = nut_by_node(discovery, session.nodes)
    if options.json:
        rows = [
            {
                "name": name,
                "protected": None if nut.error else not unprotected_reason(nut),
                "managed": nut.is_managed,
                "text": protection_text(nut),
            }
            for name, nut in nodes.items()
        ]
        print_json({"ups": ups_data(nodes), "nodes": rows})
    else:
        for line in ups_summaries(nodes):
            print_line(line)
        print_table([(_("Node"), _("Status")), *((name, protection_text(nut)) for name, nut in nodes.items())])
    return Exit.UNREACHABLE if all(nut.error for nut in nodes.values()) else Exit.OK


def setup(session: Session, options: Namespace) -> Exit:
    spec = _spec(options)
    facts = run_without_progress(_("Read cluster state"), partial(read_ups_facts, session))
    return run_plan_command(session, plan_ups_setup(facts, spec), options)


def _spec(options: Namespace) -> AttachedUpsSpec | UpsLogin:
    login = (options.user, options.password_file)
    if options.node and not any(login):
        return AttachedUpsSpec(
            options.node,
            driver=options.driver or DEFAULT_DRIVER,
            port=options.port or DEFAULT_PORT,
            options=tuple(options.option),
        )
    if options.server and all(login) and not (options.driver or options.port or options.option):
        return UpsLogin(options.server, options.user, read_password_file(options.password_file))
    raise InvalidInput(_("Use either --node with the driver's settings, or --server with --user and --password-file."))


def remove(session: Session, options: Namespace) -> Exit:
    facts = run_without_progress(_("Read cluster state"), partial(read_ups_facts, session))
    return run_plan_command(session, plan_ups_removal(facts), options)
