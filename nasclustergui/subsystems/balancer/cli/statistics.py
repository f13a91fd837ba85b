"""Handlers for the lists of the balancer's frontends, queues and certificates."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import status_text, tables
from nasclustergui.subsystems.balancer.cli.run import read_state
from nasclustergui.subsystems.balancer.model import BalancerState

_QUEUE_FIELDS = "name queued queue_peak sessions retries redispatches downtime"


def _read_statistics(session: Session) -> BalancerState:
    """Read the state, and report the nodes that are missing from the statistics because HAProxy is not
    running there.
    """
    state = read_state(session)
    for host in state.hosts:
        if not state.haproxy_runs_on(host.node):
            print_stderr(host.error or _("HAProxy is not running on {node}.").format(node=host.node))
    return state


def frontends(session: Session, options: Namespace) -> Exit:
    state = _read_statistics(session)
    data = [status_text.to_json(frontend) for frontend in state.frontends]
    return print_result(options, data, tables.frontends_table(state), _("There are no frontends."))


def queues(session: Session, options: Namespace) -> Exit:
    state = _read_statistics(session)
    data = [
        pick_by_json_names(balancer, _QUEUE_FIELDS)
        | {"servers": [pick_by_json_names(server, f"{_QUEUE_FIELDS} limit") for server in balancer.servers]}
        for balancer in state.balancers
    ]
    return print_result(options, data, tables.queues_table(state), _("There are no load balancers."))


def certificates(session: Session, options: Namespace) -> Exit:
    state = _read_statistics(session)
    data = [status_text.to_json(certificate) for certificate in state.certificates]
    return print_result(options, data, tables.certificates_table(state), _("No running HAProxy reports a certificate."))
