"""The handlers of the `ceph access` commands."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.safeguards.health import port_problems
from nasclustergui.subsystems.ceph.safeguards.model import PortFilter
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts, cluster_filter, guarded_hosts
from nasclustergui.subsystems.ceph.subsystem import CEPH


def list_sources(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    for problem in port_problems(state):
        print_stderr(problem.title)
    port_filter = cluster_filter(state) or PortFilter()
    data = {
        "nodes": port_filter.nodes,
        "clients": port_filter.clients,
        "restricted_on": [host.node for host in guarded_hosts(state.hosts) if host.safeguards.is_filter_loaded],
    }
    table = [
        (_("Address"), _("Node")),
        *((address, state.node_with_address(address)) for address in port_filter.nodes),
        *((client, "") for client in port_filter.clients),
    ]
    return print_result(options, data, table, empty_text=_("The application does not restrict Ceph's ports."))


def allow(session: Session, options: Namespace) -> Exit:
    plan = plan_ceph_access(_read_facts(session), session.profile.name, allow=tuple(options.clients))
    return run_plan_command(session, plan, options)


def deny(session: Session, options: Namespace) -> Exit:
    plan = plan_ceph_access(_read_facts(session), session.profile.name, deny=tuple(options.clients))
    return run_plan_command(session, plan, options)


def _read_facts(session: Session) -> CephAccessFacts:
    return run_query(session, _("Read Ceph's state"), session.require_manager(CEPH).read_access_facts)
