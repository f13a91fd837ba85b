"""Explain why two running nodes are not connected. DRBD reports StandAlone for very different causes."""

from collections.abc import Iterator
from itertools import combinations

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.drbd.differences import overwrite_text, repair_advice
from nasclustergui.subsystems.drbd.health.finding import ResourceFinding, resource_action
from nasclustergui.subsystems.drbd.model import ConnectionState, Replica, Resource
from nasclustergui.subsystems.drbd.status import ResourceStatus


def connection_findings(resource: Resource) -> Iterator[ResourceFinding]:
    for first, second in combinations(resource.up_replicas, 2):
        is_connected = first.peer(second.node).is_connected and second.peer(first.node).is_connected
        if not is_connected and not (first.is_diskless_client and second.is_diskless_client):
            finding = _conflicting_data(resource, first, second) or _disconnection(resource, first, second)
            if resource.has_differences and finding.status is ResourceStatus.DISCONNECTED:
                finding = finding._replace(advice=join_sentences(overwrite_text(resource), repair_advice(resource)))
            yield finding._replace(nodes=(first.node, second.node))


def _conflicting_data(resource: Resource, first: Replica, second: Replica) -> ResourceFinding | None:
    names = {"resource": resource.name, "first": first.node, "second": second.node}
    if first.has_split_brain_with(second):
        return ResourceFinding(
            ResourceStatus.SPLIT_BRAIN,
            Severity.CRITICAL,
            _("DRBD resource {resource} is in split-brain").format(**names),
            text=_("{first} and {second} were both primary while disconnected. Nothing is mirrored.").format(**names),
            advice=_("Choose the node whose data survives. The other node's changes are discarded."),
            action=resource_action("resolve", _("Resolve split-brain…"), resource),
        )
    return unrelated_data_finding(resource, first, second) if first.is_unrelated_to(second) else None


def unrelated_data_finding(resource: Resource, first: Replica, second: Replica) -> ResourceFinding:
    title = _("DRBD resource {resource} has unrelated data on {first} and {second}")
    return ResourceFinding(
        ResourceStatus.UNRELATED_DATA,
        Severity.CRITICAL,
        title.format(resource=resource.name, first=first.node, second=second.node),
        text=_("The two disks have no common history, so DRBD refuses to connect them."),
        advice=_("Check that both nodes use the right disk. If so, create new metadata on the one to overwrite."),
    )


def _disconnection(resource: Resource, first: Replica, second: Replica) -> ResourceFinding:
    names = {"resource": resource.name, "first": first.node, "second": second.node}
    title = _("DRBD resource {resource} is not mirrored between {first} and {second}").format(**names)
    directions = ((first, second), (second, first))
    lagging = [
        _("{node} has older data; do not promote it.").format(node=side.node)
        for side, other in directions
        if side.is_behind(other) and not side.is_diskless_client
    ]
    connect = resource_action("connect", _("Connect…"), resource)
    handshakes = {side.node: side.last_handshake(other.node) for side, other in directions}
    secrets_differ = resource.secrets_differ and (first.node, second.node) not in resource.pairs_with_equal_secrets
    if secrets_differ or any(handshake.authentication_failed for handshake in handshakes.values()):
        cause = _("The shared secrets differ.") if secrets_differ else _("The last authentication failed.")
        return ResourceFinding(
            ResourceStatus.WRONG_SECRET,
            Severity.WARN,
            title,
            text=join_sentences(cause, *lagging),
            advice=_("Set the same shared-secret and cram-hmac-alg on both nodes, then connect them."),
            action=None if secrets_differ else connect,
        )
    if refusing := next((node for node, handshake in handshakes.items() if handshake.error), None):
        cause = _("{node} refused the last connection: “{message}”.")
        return ResourceFinding(
            ResourceStatus.DISCONNECTED,
            Severity.WARN,
            title,
            text=join_sentences(cause.format(node=refusing, message=handshakes[refusing].error), *lagging),
            advice=_("Make the disk sizes and settings of both nodes match, then connect them."),
            action=connect,
        )
    standalone = [
        side.node for side, other in directions if side.peer(other.node).connection is ConnectionState.STANDALONE
    ]
    if standalone:
        cause = _("The connection state is StandAlone on {nodes}, as after “drbdadm disconnect”.").format(
            nodes=summarize_names(standalone)
        )
        reassurance = _("This is not a split-brain.") if first.relations_to(second) else ""
        return ResourceFinding(
            ResourceStatus.DISCONNECTED,
            Severity.WARN,
            title,
            text=join_sentences(cause, reassurance, *lagging),
            advice=_("Connect the nodes. If they disconnect again, the kernel log has the reason."),
            action=connect,
        )
    addresses = ", ".join(side.host_config.endpoint if side.host_config else side.node for side in (first, second))
    return ResourceFinding(
        ResourceStatus.CONNECTING,
        Severity.WARN,
        title,
        text=join_sentences(_("Both nodes are running, but cannot reach each other."), *lagging),
        advice=_("Check the network and the firewall for {addresses}.").format(addresses=addresses),
    )
