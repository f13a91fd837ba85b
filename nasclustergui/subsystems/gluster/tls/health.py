"""What is wrong with TLS in a pool that requires it. Open connections hide a bad certificate until they end."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.tls.model import is_encrypted


def tls_problems(state: GlusterState) -> Iterator[Problem]:
    if not state.tls_nodes:
        return
    action = Action("cluster.gluster_tls", subject="", label=_("TLS for GlusterFS…"))
    repair = _("Choose “TLS for GlusterFS…” in the Cluster menu, or run “cluster gluster-tls enable”.")
    for name, node in state.tls_nodes.items():
        if node.fault:
            yield Problem(
                key=f"gluster/tls/certificate/{name}",
                severity=Severity.CRITICAL,
                title=_("GlusterFS on {node} cannot make new TLS connections").format(node=name),
                text=node.fault,
                advice=(repair,),
                action=action,
            )
    expiring = {
        name: node.expires_at for name, node in state.tls_nodes.items() if node.expires_soon and node.expires_at
    }
    if expiring:
        day = format_date(min(expiring.values()))
        yield Problem(
            key="gluster/tls/expiry",
            severity=Severity.WARN,
            title=_("GlusterFS certificates expire on {day}: {nodes}").format(day=day, nodes=summarize_names(expiring)),
            text=_("From then on, no client or peer can connect to these nodes."),
            advice=(repair,),
            action=action,
        )
    if plain := [volume.name for volume in state.volumes if not is_encrypted(volume.options)]:
        yield Problem(
            key="gluster/tls/volumes",
            severity=Severity.WARN,
            title=_("The pool uses TLS, but these volumes do not: {volumes}").format(volumes=summarize_names(plain)),
            text=_("Their files cross the network in clear, and their bricks ask for no certificate."),
            advice=(repair, _("If it is intended, silence this alert.")),
            action=action,
        )
