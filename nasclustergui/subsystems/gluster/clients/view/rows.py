"""Table rows for the clients of a volume: one per host, with its mounts and programs as children."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count, format_size
from nasclustergui.subsystems.gluster.clients.model import ClientKind, ClientList, VolumeClient
from nasclustergui.ui.tables.cell import Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme.states import DisplayState


def clients_tree() -> Tree:
    columns = (_("Type"), 230), (_("Bricks"), 110), (_("Sent"), 110), (_("Received"), 110), (_("Op-version"), 150)
    return Tree(
        [(_("Host / client"), STRETCH), *columns],
        right_aligned=(3, 4),
        hide_below_width={5: 900},
        accessible_name=_("Clients of the volume"),
    )


def client_rows(listing: ClientList, include_daemons: bool) -> list[Row]:
    """Return one row per host; hosts with only daemons sort last."""
    shown = [client for client in listing.clients if include_daemons or client.kind is not ClientKind.DAEMON]
    hosts = sorted({client.host for client in shown}, key=natural_sort_key)
    return [_host_row(host, [c for c in shown if c.host == host], listing) for host in hosts]


def summary(listing: ClientList) -> str:
    """Return a summary such as "2 clients on 1 host · 3 GlusterFS daemons"."""
    clients = sum(client.min_process_count for client in listing.without_daemons)
    daemons = sum(client.min_process_count for client in listing.clients if client.kind is ClientKind.DAEMON)
    hosts = len({client.host for client in listing.without_daemons})
    where = ngettext("on {n} host", "on {n} hosts", hosts).format(n=format_count(hosts))
    parts = [
        ngettext("{n} client {where}", "{n} clients {where}", clients).format(n=format_count(clients), where=where)
    ]
    if not clients:
        parts = [_("No clients")]
    parts.append(ngettext("{n} GlusterFS daemon", "{n} GlusterFS daemons", daemons).format(n=format_count(daemons)))
    return " · ".join(parts)


def kind_label(client: VolumeClient) -> str:
    many = ngettext("Mount or program", "{n} mounts or programs", client.min_process_count)
    labels = {
        ClientKind.MOUNT: _("Mount"),
        ClientKind.GFAPI_PROGRAM: _("Program {name}").format(name=client.name),
        ClientKind.DAEMON: client.name,
        ClientKind.EXTERNAL_HOST: many.format(
            n=client.min_process_count
        ),  # on a machine outside the pool and the profile
        ClientKind.UNKNOWN: _("Client or daemon (unknown)"),
    }
    return labels[client.kind]


def missing_bricks(client: VolumeClient, listing: ClientList) -> tuple[str, ...]:
    """Return the running bricks that the client is not connected to. Its writes become pending heals there."""
    return tuple(brick for brick in listing.reporting_bricks if brick not in client.bricks)


def _host_row(host: str, host_clients: list[VolumeClient], listing: ClientList) -> Row:
    n = sum(client.min_process_count for client in host_clients if client.kind is not ClientKind.DAEMON)
    text = ngettext("{n} client", "{n} clients", n).format(n=format_count(n)) if n else _("daemons only")
    sent = sum(client.bytes_sent for client in host_clients)
    received = sum(client.bytes_received for client in host_clients)
    address = next((client.address for client in host_clients if client.address != host), "")
    cells = (
        Cell(host, CellKind.NAME, "server", secondary_text=address, bold=bool(n)),
        Cell(text, color_role="" if n else "text_muted"),
        Cell(),
        Cell(format_size(sent), CellKind.NUMBER),
        Cell(format_size(received), CellKind.NUMBER),
        Cell(),
    )
    children = tuple(_client_row(client, number, listing) for number, client in enumerate(host_clients))
    return Row(
        host, cells, children, (host, n, None, sent, received), initially_expanded=bool(n), severity_rank=0 if n else 1
    )


def _client_row(client: VolumeClient, number: int, listing: ClientList) -> Row:
    missing = missing_bricks(client, listing)
    real = client.kind is not ClientKind.DAEMON
    bricks = _("{n} of {total}").format(n=len(client.bricks), total=len(listing.reporting_bricks))
    tip = _("Not connected to {bricks}").format(bricks=", ".join(missing)) if missing else ", ".join(client.bricks)
    pid = _("PID {pid}").format(pid=client.pid) if client.pid is not None else ""
    cells = (
        Cell(
            client.mount_point or kind_label(client), CellKind.NAME, "link" if real else "settings", secondary_text=pid
        ),
        Cell(kind_label(client)),
        Cell(bricks, CellKind.STATE, state=DisplayState.WARNING, tip=tip)
        if missing and real
        else Cell(bricks, tip=tip),
        Cell(format_size(client.bytes_sent), CellKind.NUMBER),
        Cell(format_size(client.bytes_received), CellKind.NUMBER),
        Cell(client.op_version or DASH, CellKind.MONO),
    )
    return Row(f"{client.host}/{client.pid or client.address}/{number}", cells, data=client)


def warnings(listing: ClientList) -> Iterator[str]:
    for client in listing.without_daemons:
        if missing := missing_bricks(client, listing):
            text = _("A client on {host} is not connected to {bricks}, so its writes will have to be healed there.")
            yield text.format(host=client.host, bricks=", ".join(missing))
    if listing.unreported_bricks:
        yield _("These bricks are offline and did not report their clients: {bricks}.").format(
            bricks=", ".join(listing.unreported_bricks)
        )
    for node, error in listing.node_errors.items():
        yield _("Could not inspect the processes on {node}: {reason}").format(node=node, reason=error)
