"""Problems of clients that are not connected to all bricks.

Each client evaluates quorum on its own, counting only the bricks that it is connected to.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import GlusterState, PartlyConnectedClient, Volume
from nasclustergui.subsystems.gluster.quorum_rules import Access, volume_access
from nasclustergui.subsystems.gluster.safety import node_loss_impact


def client_problems(volume: Volume) -> list[Problem]:
    clients = volume.partly_connected_clients
    if not clients:
        return []
    title = ngettext(
        "Volume {volume}: client {clients} is not connected to all bricks",
        "Volume {volume}: clients {clients} are not connected to all bricks",
        len(clients),
    )
    if any(volume_access(_as_seen_by(client, volume)) != volume_access(volume) for client in clients):
        severity = Severity.CRITICAL
        consequence = _("Without these bricks, the affected clients cannot access some files.")
    else:
        severity = Severity.WARN
        consequence = _(
            "Writes from the affected clients do not reach these bricks, and one more node failure may interrupt "
            "access."
        )
    text = join_sentences(_describe_missing_connections(clients), consequence)
    action = Action("gluster.clients", volume.name, _("Show clients"))
    names = summarize_names([client.name for client in clients])
    remount = _(
        "If the connection works, mount the volume again. A mount can miss changes after a restart of glusterd."
    )
    return [
        volume_problem(
            volume,
            key="clients",
            severity=severity,
            title=title,
            text=text,
            advice=(*_naming_advice(volume, clients), _advice(volume, clients), remount),
            action=action,
            clients=names,
        )
    ]


def client_effects(volume: Volume, state: GlusterState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield an effect for clients that would lose access in the scenario although other clients keep it."""
    clients = [
        client
        for client in volume.partly_connected_clients
        if client.host not in scenario.failed_nodes and _loses_access(client, volume, state, scenario)
    ]
    if not clients:
        return
    title = ngettext(
        "Client {clients} would lose access to {volume}",
        "Clients {clients} would lose access to {volume}",
        len(clients),
    )
    title = title.format(clients=summarize_names([client.name for client in clients]), volume=volume.name)
    text = join_sentences(
        _describe_missing_connections(clients), _("Each client evaluates quorum using only the bricks it can reach.")
    )
    yield FailureEffect(Harm.OUTAGE, title, text, _advice(volume, clients))


def _loses_access(
    client: PartlyConnectedClient, volume: Volume, state: GlusterState, scenario: FailureScenario
) -> bool:
    def access(view: Volume, offline_nodes: frozenset[str]) -> list[Access]:
        (outcome,) = node_loss_impact(replace(state, volumes=(view,)), offline_nodes).volumes
        return [min(set_outcome.access, set_outcome.unhealed_file_access) for set_outcome in outcome.sets]

    view = _as_seen_by(client, volume)
    per_set = zip(
        access(view, scenario.offline_nodes),
        access(view, scenario.already_unreachable_nodes),
        access(volume, scenario.offline_nodes),
        strict=True,
    )
    return any(afterwards < min(current, for_others) for afterwards, current, for_others in per_set)


def _as_seen_by(client: PartlyConnectedClient, volume: Volume) -> Volume:
    bricks = (
        replace(brick, online=False) if brick.name in client.disconnected_bricks else brick for brick in volume.bricks
    )
    return replace(volume, bricks=tuple(bricks))


def _describe_missing_connections(clients: Sequence[PartlyConnectedClient]) -> str:
    by_bricks: dict[tuple[str, ...], list[str]] = {}
    for client in clients:
        by_bricks.setdefault(client.disconnected_bricks, []).append(client.name)
    text = _("No connection from {clients} to {bricks}.")
    return join_sentences(
        *(
            text.format(clients=summarize_names(names), bricks=summarize_names(bricks))
            for bricks, names in by_bricks.items()
        )
    )


def _naming_advice(volume: Volume, clients: Sequence[PartlyConnectedClient]) -> tuple[str, ...]:
    """Point to name resolution if a client lacks exactly the bricks that are not named by address."""
    by_name = [brick for brick in volume.bricks if brick.online and not is_ip_address(brick.host)]
    if not any(set(client.disconnected_bricks) == {brick.name for brick in by_name} for client in clients):
        return ()
    text = _("The client reaches only the bricks that are named by address. Add {hosts} to its /etc/hosts or to DNS.")
    return (text.format(hosts=summarize_names(brick.host for brick in by_name)),)


def _advice(volume: Volume, clients: Sequence[PartlyConnectedClient]) -> str:
    missing = {name for client in clients for name in client.disconnected_bricks}
    endpoints = [f"{brick.host}:{brick.port}" for brick in volume.bricks if brick.name in missing and brick.port]
    text = _(
        "Check the firewall, routing and name resolution from the client to {endpoints}. "
        "A brick gets a new port each time it starts, so allow the whole range from base-port to max-port in "
        "glusterd.vol."
    )
    return text.format(endpoints=summarize_names(endpoints or sorted(missing)))
