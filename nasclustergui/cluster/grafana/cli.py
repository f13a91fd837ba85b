"""The `monitoring grafana` commands."""

import sys
from argparse import Namespace
from contextlib import closing
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.grafana.plans import GrafanaFrontend, current_frontend, plan_removal, plan_setup
from nasclustergui.cluster.grafana.read import DASHBOARDS_PATH, find_running_grafana, read_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.profile import ServerProfile
from nasclustergui.remote.port_forward import PortForward
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.grafana.plans import plan_push_dashboards


def set_up(session: Session, options: Namespace) -> Exit:
    """Options that are not given keep their stored values."""
    facts = run_query(session, "Grafana", partial(read_facts, session))
    spec = facts.grafana.spec
    if options.add_repository:
        spec = replace(spec, add_repository=True, package_file=PackageFile())
    file = spec.package_file.with_options(options.file, options.sha256, upload=options.upload)
    spec = replace(spec, node=options.node or spec.node, package_file=file)
    current = current_frontend(facts)
    frontend = GrafanaFrontend(
        bind=current.bind if options.bind is None else options.bind.strip(),
        certificate=current.certificate if options.certificate is None else options.certificate,
    )
    return run_plan_command(session, plan_setup(facts, spec, frontend, reset_password=options.reset_password), options)


def remove(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_removal(run_query(session, "Grafana", partial(read_facts, session))), options)


def push(session: Session, options: Namespace) -> Exit:
    server = ServerProfile(options.url, node=options.node, ca=options.ca)
    return run_plan_command(session, plan_push_dashboards(server, session.profile), options)


def forward(session: Session, options: Namespace) -> Exit:
    """Print Grafana's local URL, and keep it working until the command is interrupted."""
    grafana = run_query(session, "Grafana", partial(find_running_grafana, session))
    if not grafana.is_up_to_date:
        print_stderr(_("Set up Grafana again to update its dashboards."))
    with closing(PortForward(grafana.service)) as port:
        url = port.url + DASHBOARDS_PATH
        print_result(options, {"url": url, "node": grafana.service.name}, [(url,)])
        sys.stdout.flush()
        print_stderr(_("Open this URL in a browser. It works until you press Ctrl+C."))
        return run_query(session, "Grafana", _wait_until_cancelled)


def _wait_until_cancelled(job: Job) -> Exit:
    while True:
        job.sleep(3600)
