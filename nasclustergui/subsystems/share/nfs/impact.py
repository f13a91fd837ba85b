"""What the loss or the reboot of nodes means for NFS clients."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import Effect, FailureScenario, Harm
from nasclustergui.subsystems.share.nfs.consequences import failover_text
from nasclustergui.subsystems.share.nfs.model import NfsState


def nfs_impact(state: NfsState, scenario: FailureScenario) -> Iterator[Effect]:
    lost = [server for server in state.servers if server.node in scenario.nodes]
    unavailable = _("NFS export {path} would be unavailable")
    for export in state.exports:
        serving = set(state.serving_nodes(export))
        if serving & scenario.nodes and serving <= scenario.offline_nodes:
            yield Effect(Harm.OUTAGE, unavailable.format(path=export.path))
    for server in lost:
        for foreign in server.foreign_exports:  # No node could take it over, so this must not rule out every reboot.
            yield Effect(Harm.DEGRADED, unavailable.format(path=f"{server.node}:{foreign.path}"))
    if count := len({client for server in lost if server.config for client in server.clients}):
        title = ngettext("{n} NFS client would pause", "{n} NFS clients would pause", count)
        yield Effect(Harm.DEGRADED, title.format(n=count), failover_text())


def nfs_boot_effects(state: NfsState, nodes: Collection[str]) -> Iterator[Effect]:
    for server in map(state.server, sorted(nodes)):
        if server.config and server.error:
            title = _("The NFS server of {node} cannot be read").format(node=server.node)
            yield Effect(Harm.UNKNOWN, title, server.error)
        elif server.config and not server.starts_at_boot:
            title = _("{name} would not start again on {node}").format(name="NFS-Ganesha", node=server.node)
            yield Effect(Harm.OUTAGE, title, todo=_("Run the setup again to complete it."))


def pending_exports(state: NfsState, node: str) -> Iterator[str]:
    """List what a rolling maintenance must wait for before it takes down the next node."""
    for export in state.exports:
        serving = state.serving_nodes(export)
        if state.server(node).config and serving and node not in serving:
            yield _("NFS export {path}").format(path=export.path)
    if any(server.config and server.in_grace for server in state.servers):
        yield _("the end of the NFS grace period")
