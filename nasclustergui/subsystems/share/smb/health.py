"""The problems of SMB shares."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.availability import is_switched_off, is_volume_stopped, lacks_mount, serving_nodes
from nasclustergui.subsystems.share.ctdb.health import OUTAGE_KEY
from nasclustergui.subsystems.share.model import ShareState, SmbShare
from nasclustergui.subsystems.share.smb.parameters import share_spec


def share_problems(state: ShareState) -> Iterator[Problem]:
    shares = [share for share in state.shares if share.volume and not is_switched_off(share)]
    for volume in sorted({share.volume for share in shares}):
        yield from _volume_problems(state, volume, [share for share in shares if share.volume == volume])
    clustered = {node.name for node in state.clustered_nodes if node.settings}
    for share in shares:
        differing = (clustered - set(share.nodes)) | clustered.intersection(share.differing_nodes)
        if differing and clustered.intersection(share.nodes):
            yield Problem(
                key=f"share/smb/{share.name}/differs",
                severity=Severity.WARN,
                title=_("Share {name} is missing or different on {nodes}").format(
                    name=share.name, nodes=summarize_names(sorted(differing))
                ),
                text=_("Clients get other files or rights when their address moves there."),
                todo=(_("Make smb.conf the same on all nodes."),),
                action=_show_action(share),
                subject=share.name,
            )


def _volume_problems(state: ShareState, volume: str, shares: list[SmbShare]) -> Iterator[Problem]:
    if unavailable := [share for share in shares if not serving_nodes(state, share)]:
        is_stopped = is_volume_stopped(state, unavailable[0])
        yield Problem(
            key=f"share/volumes/{volume}/unavailable",
            severity=Severity.CRITICAL,
            title=_("No node serves these SMB shares: {shares}").format(
                shares=summarize_names(share.name for share in unavailable)
            ),
            text=_("Volume {volume} is stopped.").format(volume=volume) if is_stopped else "",
            todo=(_("Check Samba, the volume and its mounts."),),
            action=_show_action(unavailable[0]),
            subject=volume,
            caused_by_problems=(OUTAGE_KEY,),
        )
    for node in state.nodes:
        if affected := [share for share in shares if node.name in share.nodes and lacks_mount(node, share)]:
            yield Problem(
                key=f"share/volumes/{volume}/unmounted/{node.name}",
                severity=Severity.CRITICAL if state.addresses_on(node.name) else Severity.WARN,
                title=_("Volume {volume} is not mounted on {node}").format(volume=volume, node=node.name),
                text=_("The node cannot serve {shares}.").format(
                    shares=summarize_names(share.name for share in affected)
                ),
                action=_show_action(affected[0]),
                subject=node.name,
                nodes=(node.name,),
                caused_by_problems=(f"share/volumes/{volume}/unavailable",),
            )
    if servers := _uncoordinated_servers(state, shares):
        yield Problem(
            key=f"share/volumes/{volume}/unclustered",
            severity=Severity.WARN,
            title=_("Samba shares volume {volume} on {nodes} without CTDB").format(
                volume=volume, nodes=summarize_names(servers)
            ),
            text=_("Clients on different nodes can change the same file at once, which corrupts it."),
            todo=(_("Set up clustered SMB, or stop Samba on all nodes but one."),),
            action=Action("share.setup", subject="", label=_("Set up clustered SMB…")),
            subject=volume,
        )


def _uncoordinated_servers(state: ShareState, shares: list[SmbShare]) -> list[str]:
    """Return the standalone servers that share writable files with another server."""
    running = {node.name for node in state.nodes if node.smbd_running}
    standalone = running - {node.name for node in state.clustered_nodes}
    found: set[str] = set()
    for share in shares if standalone else ():
        if not share_spec(share).read_only or share.value("write list") or share.differing_nodes:
            servers = running.intersection(
                name for other in shares if other.overlaps(share.directory) for name in other.nodes
            )
            if len(servers) > 1:
                found |= servers & standalone
    return sorted(found)


def _show_action(share: SmbShare) -> Action:
    return Action("share.smb", subject=share.name, label=_("Show share"))
