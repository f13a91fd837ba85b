"""The problem of nodes that cannot announce the cluster."""

from collections.abc import Iterator
from ipaddress import IPv4Address

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.announcements.model import ANNOUNCER, is_announced
from nasclustergui.subsystems.share.model.nodes import AnnouncerFault, ShareNode
from nasclustergui.subsystems.share.model.state import ShareState


def announcement_problems(state: ShareState) -> Iterator[Problem]:
    nodes = state.clustered_nodes if is_announced(state) else ()
    if failing := [node.name for node in nodes if _cannot_announce(node, state)]:
        advice = _("Check “journalctl -u '{unit}*'” there. “share server set --announce” sets the service up again.")
        yield Problem(
            key="share/announcements",
            severity=Severity.WARN,
            title=_("The announcement service does not run on {nodes}").format(nodes=summarize_names(failing)),
            text=_("File Explorer, the Finder and Time Machine may not find the cluster, now or after a failover."),
            advice=(advice.format(unit=ANNOUNCER),),
            action=Action("share.smb.server", subject="", label=_("SMB server settings…")),
        )
    if separate := [node for node in nodes if node.own_announcers and not node.error]:
        units = sorted({unit for node in separate for unit in node.own_announcers})
        title = _("These nodes also announce themselves: {nodes}")
        text = _("Because of {units}, clients can see further servers, whose addresses do not fail over.")
        yield Problem(
            key="share/own-announcements",
            severity=Severity.WARN,
            title=title.format(nodes=summarize_names(node.name for node in separate)),
            text=text.format(units=", ".join(units)),
            advice=(_("“share server set --announce” disables these services."),),
            action=Action("share.smb.server", subject="", label=_("SMB server settings…")),
        )


def _cannot_announce(node: ShareNode, state: ShareState) -> bool:
    if node.error or node.config_error:  # That is reported, and the fault would be an old one.
        return False
    if node.announcer_fault is AnnouncerFault.DAEMON_FAILED:  # A unit stays failed after the address has moved on.
        addresses = (entry.address for entry in state.public_addresses if ":" not in entry.address)
        return min(addresses, key=IPv4Address, default="") in node.addresses
    return node.announcer_fault is AnnouncerFault.STOPPED
