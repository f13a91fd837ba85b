"""Load balancers that spread SMB clients over Samba servers without CTDB."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.machines.service_catalog import SMB_PORT
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.subsystem import BALANCER


def smb_balancer_problems(state: ClusterState) -> Iterator[Problem]:
    balancer_state = state.state_of(BALANCER)
    if balancer_state is None:
        return
    scans = state.discovery.scans
    unclustered = {
        node for node, scan in scans.items() if SMB_PORT in scan.listening_ports and not scan.daemons_of("ctdb")
    }
    for balancer in balancer_state.balancers:
        nodes = [
            server.node for server in balancer.servers if server.address.endswith(f":{SMB_PORT}") and not server.backup
        ]
        if len(nodes) > 1 and (independent := sorted(unclustered.intersection(nodes))):
            text = _("CTDB does not run on {nodes}, so two clients can both open the same file exclusively.")
            yield Problem(
                key=f"balancer/independent-smb/{balancer.name}",
                severity=Severity.WARN,
                title=_("{balancer} distributes SMB clients across several servers").format(balancer=balancer.name),
                text=text.format(nodes=summarize_names(independent)),
                advice=(_("Set up clustered SMB, or keep one server active and mark the others as backup servers."),),
                action=Action("balancer.show", balancer.name, _("Open load balancer")),
                subject=balancer.name,
            )
