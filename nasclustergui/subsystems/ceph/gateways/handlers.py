"""The handlers of `ceph s3 gateway list` and `restart`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.gateways.columns import certificate_text, gateway_columns, gateway_key
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways
from nasclustergui.subsystems.ceph.gateways.plans import plan_restart_gateway
from nasclustergui.subsystems.ceph.gateways.read import read_gateway_state
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.tables.columns import build_text_rows


def list_gateways(session: Session, options: Namespace) -> Exit:
    state = _read_state(session)
    service = state.gateway_service
    gateways = all_gateways(state)
    if service.url and not options.json:
        print_line(service.url)
        print_line(certificate_text(service))
        print_line("")
    health = assess_health(options, "ceph", state)
    paths = [ceph_path("gateways", gateway_key(gateway)) for gateway in gateways]
    table = health.add_to_table(build_text_rows(gateway_columns(), gateways), paths)
    data = {
        "url": service.url,
        "certificate": to_json_data(service.certificate),
        "gateways": health.add_to_json(to_json_data(gateways), paths),
    }
    return print_result(options, data, table, _("S3 is not set up."))


def restart(session: Session, options: Namespace) -> Exit:
    return run_plan_command(
        session, plan_restart_gateway(_read_state(session), options.gateway, session.profile.name), options
    )


def _read_state(session: Session) -> CephState:
    manager = session.require_manager(CEPH)
    read = manager.read if session.profile.is_recording else partial(read_gateway_state, manager)
    return run_query(session, _("Read Ceph's state"), read)
