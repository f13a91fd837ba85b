"""Read the clients of a volume. This takes the volume lock, so it is done rarely and only on demand."""

import re
import threading
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, NasError, UnexpectedOutput
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.clients.model import (
    BrickConnection,
    ClientKind,
    ClientList,
    ClientProcess,
    VolumeClient,
)
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    optional_integer,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

CLIENT_LIST_TIMEOUT = 5.0  # seconds to wait for the client list before a plan is shown without it
PROCESS_SCRIPT = load_script("gluster", "client_processes.sh")

SOCKET_LINE = re.compile(r"\s(?P<address>\S+):(?P<port>\d+)\s+\S+:(?P<brick_port>\d+)\s+users:.*?pid=(?P<pid>\d+)")
DAEMON_NAMES = {
    "glustershd": N_("Self-heal daemon"),
    "quotad": N_("Quota daemon"),
    "bitd": N_("Bitrot daemon"),
    "scrub": N_("Scrubber"),
    "rebalance": N_("Rebalance"),
    "gfproxyd": "gfproxy",
    "snapd": N_("Snapshot daemon"),
    "nfs": "Gluster NFS",
    "brick": N_("Brick"),
}


def parse_clients(answer: GlusterResponse) -> tuple[tuple[BrickConnection, ...], tuple[str, ...]]:
    """Parse `volume status VOLUME clients` into all connections and the bricks that reported, even those without
    clients.
    """
    root = xml_or_raise(answer)
    with translate_parse_errors(answer):
        nodes = [
            element
            for element in find_all(root, "volStatus/volumes/volume/node")
            if required_text(element, "path").startswith("/")
        ]
        connections = tuple(connection for node in nodes for connection in _parse_connections(node))
        reporting = tuple(_brick_name(node) for node in nodes if node.find("clientsStatus") is not None)
        for node in nodes:
            count = node.findtext("clientsStatus/clientCount")
            if count is not None and int(count) != len(node.findall("clientsStatus/client")):
                raise unexpected_output_error(
                    answer, _("it reports {n} clients but lists a different number").format(n=count)
                )
    return connections, reporting


def _parse_connections(node: Element) -> Iterator[BrickConnection]:
    for client in node.findall("clientsStatus/client"):
        address, _colon, port = required_text(client, "hostname").rpartition(":")
        yield BrickConnection(
            brick=_brick_name(node),
            brick_port=optional_integer(node, "port"),
            address=address or required_text(client, "hostname"),
            port=port,
            bytes_sent=required_integer(client, "bytesRead"),  # read by the brick, so sent by the client
            bytes_received=required_integer(client, "bytesWrite"),
            op_version=optional_text(client, "opVersion"),
        )


def _brick_name(node: Element) -> str:
    return f"{required_text(node, 'hostname')}:{required_text(node, 'path')}"


def parse_processes(answer: GlusterResponse) -> tuple[ClientProcess, ...]:
    """Parse the processes and their connections. Raises UnexpectedOutput with the node's error message on failure."""
    sockets, mark, listed = answer.result.stdout.partition("@ps\n")
    if answer.result.status or not mark:
        raise UnexpectedOutput(answer.result.stderr.strip())
    matches = (SOCKET_LINE.search(line) for line in sockets.splitlines())
    endpoints = group_by_key(
        (int(match["pid"]), (bare_address(match["address"]), match["port"], match["brick_port"]))
        for match in matches
        if match
    )
    pairs = (line.split(" ", 1) for line in listed.splitlines())
    argv_by_pid = {int(pair[0]): pair[1].split("\037") for pair in pairs if len(pair) == 2 and pair[0].isdigit()}
    return tuple(
        _classify_process(answer.node, pid, argv, frozenset(endpoints.get(pid, ())))
        for pid, argv in argv_by_pid.items()
    )


def _classify_process(
    node: str, pid: int, argv: Sequence[str], endpoints: frozenset[tuple[str, str, str]]
) -> ClientProcess:
    argv = [word for word in argv if word]
    program = argv[0].rsplit("/", 1)[-1] if argv else ""
    if program not in ("glusterfs", "glusterfsd", "glusterd"):
        is_probe = program.startswith("python") and any("probe_runner" in word for word in argv)
        internal = is_probe or program in ("glfsheal", "gluster", "gsyncd")
        return ClientProcess(
            node, pid, program, ClientKind.DAEMON if internal else ClientKind.GFAPI_PROGRAM, endpoints=endpoints
        )
    name = next((argv[i + 1] for i, word in enumerate(argv[:-1]) if word == "--process-name"), "")
    if name == "fuse" or (not name and _argv_option(argv, "--volfile-server")):
        # The mounts that GlusterFS makes for itself have a negative client PID.
        is_internal = _argv_option(argv, "--client-pid").startswith("-")
        mount_point = argv[-1] if argv[-1].startswith("/") else ""
        return ClientProcess(
            node=node,
            pid=pid,
            name=_("Mount"),
            kind=ClientKind.DAEMON if is_internal else ClientKind.MOUNT,
            mount_point=mount_point,
            endpoints=endpoints,
        )
    return ClientProcess(
        node,
        pid,
        _(DAEMON_NAMES[name]) if name in DAEMON_NAMES else name or program,
        ClientKind.DAEMON,
        endpoints=endpoints,
    )


def _argv_option(argv: Sequence[str], name: str) -> str:
    return next((word.partition("=")[2] for word in argv if word.startswith(f"{name}=")), "")


def bare_address(address: str) -> str:
    """Format an address as gluster does, so that "[::ffff:10.0.0.1]" becomes "10.0.0.1"."""
    return address.strip("[]").removeprefix("::ffff:").split("%")[0]


def read_clients(pool: Pool, volume: Volume, job: Job) -> ClientList:
    """Read all clients of a started volume. Raises a NasError if gluster cannot list them."""
    return read_clients_of_volumes(pool, [volume], job)[0]


def read_clients_of_volumes(pool: Pool, volumes: Sequence[Volume], job: Job) -> list[ClientList]:
    """Like `read_clients` for several volumes, reading the nodes' processes only once."""
    if not volumes:
        return []
    statuses = [pool.query(gluster.volume_status(volume.name, "clients"), parse_clients, job) for volume in volumes]
    command = shell(PROCESS_SCRIPT, timeout=6.0)
    by_node, node_errors = query_in_parallel(
        pool.nodes, lambda node: pool.query_node(node, command, parse_processes, job)
    )
    processes = [process for node_processes in by_node.values() for process in node_processes]
    node_addresses = {address for process in processes for address, _port, _brick_port in process.endpoints}
    statuses = [
        (_without_ended(pool, volume, connections, processes, job=job), reporting)
        for volume, (connections, reporting) in zip(volumes, statuses, strict=True)
    ]
    addresses = {connection.address for connections, _reporting in statuses for connection in connections}
    external = sorted(addresses - node_addresses - {pool.nodes[node].host for node in pool.nodes})
    names = _resolve_names(pool, external, job)
    unqueried_addresses = frozenset(pool.nodes[node].host for node in node_errors)
    listings = []
    for volume, (connections, reporting) in zip(volumes, statuses, strict=True):
        volume_clients = group_connections(connections, processes, names, unqueried_addresses)
        unreported = tuple(brick.name for brick in volume.bricks if brick.name not in reporting)
        listings.append(
            ClientList(
                volume=volume.name,
                clients=volume_clients,
                reporting_bricks=reporting,
                unreported_bricks=unreported,
                node_errors=node_errors,
            )
        )
    return listings


def _without_ended(
    pool: Pool, volume: Volume, connections: Sequence[BrickConnection], processes: Sequence[ClientProcess], *, job: Job
) -> tuple[BrickConnection, ...]:
    """Drop the connections of a node's short-lived clients, such as a round trip, whose process was gone already."""
    owned = {endpoint for process in processes for endpoint in process.endpoints}
    node_addresses = {address for address, _port, _brick_port in owned}

    def endpoint(connection: BrickConnection) -> tuple[str, str, str]:
        return connection.address, connection.port, str(connection.brick_port)

    unowned = {endpoint(connection) for connection in connections if connection.address in node_addresses} - owned
    if not unowned:
        return tuple(connections)
    current, _reporting = pool.query(gluster.volume_status(volume.name, "clients"), parse_clients, job)
    ended = unowned - set(map(endpoint, current))
    return tuple(connection for connection in connections if endpoint(connection) not in ended)


def read_connected_clients(
    pool: Pool, volume: Volume, job: Job, timeout: float = CLIENT_LIST_TIMEOUT
) -> ConnectedClients:
    """Read who uses the volume, for a plan. Raises only Cancelled, and gives up after about `timeout` seconds."""
    name = volume.name
    if volume.status is not VolumeStatus.STARTED:
        return ConnectedClients(volume=name)
    read_job = Job("clients", unlisted=True)
    unsubscribe = job.on_cancel(read_job.cancel)
    timer = threading.Timer(timeout, read_job.cancel)
    timer.daemon = True
    timer.start()
    try:
        listing = read_clients(pool, volume, read_job)
    except Cancelled:
        job.raise_if_cancelled()
        text = _("Gluster did not respond within {seconds} s.").format(seconds=round(timeout))
        return ConnectedClients(unknown_reason=text, volume=name)
    except NasError as error:
        return ConnectedClients(unknown_reason=str(error), volume=name)
    finally:
        timer.cancel()
        unsubscribe()
    if listing.unreported_bricks and not listing.reporting_bricks:
        return ConnectedClients(unknown_reason=_("No brick of the volume reported its clients."), volume=name)
    return listing.connected_clients()


def group_connections(
    connections: Iterable[BrickConnection],
    processes: Iterable[ClientProcess],
    names: Mapping[str, str],
    unqueried_addresses: frozenset[str] = frozenset(),
) -> tuple[VolumeClient, ...]:
    """Group connections by process if it is known, otherwise by address.

    Connections from nodes that could not be queried are of unknown kind. Real clients come first, then the order is by
    host.
    """
    owner = {endpoint: process for process in processes for endpoint in process.endpoints}
    result = []
    keyed = (
        (owner.get((connection.address, connection.port, str(connection.brick_port))) or connection.address, connection)
        for connection in connections
    )
    for source, connection_group in group_by_key(keyed).items():
        if isinstance(source, ClientProcess):
            result.append(_client(connection_group, host=source.node, kind=source.kind, process=source))
        else:
            kind = ClientKind.UNKNOWN if source in unqueried_addresses else ClientKind.EXTERNAL_HOST
            result.append(_client(connection_group, host=names.get(source, source), kind=kind, process=None))
    return tuple(
        sorted(
            result, key=lambda client: (client.kind is ClientKind.DAEMON, client.host, client.mount_point, client.name)
        )
    )


def _client(
    connections: list[BrickConnection], *, host: str, kind: ClientKind, process: ClientProcess | None
) -> VolumeClient:
    """Sum up the connections of one process, or of all processes at one address if `process` is None."""
    # Each process has one connection per brick.
    connections_per_brick = Counter(connection.brick for connection in connections)
    versions = {connection.op_version for connection in connections if connection.op_version}
    return VolumeClient(
        host=host,
        address=connections[0].address,
        kind=kind,
        name=process.name if process else "",
        mount_point=process.mount_point if process else "",
        pid=process.pid if process else None,
        min_process_count=1 if process else max(connections_per_brick.values()),
        bricks=tuple(connections_per_brick),
        bytes_sent=sum(connection.bytes_sent for connection in connections),
        bytes_received=sum(connection.bytes_received for connection in connections),
        op_version=", ".join(sorted(versions, key=lambda version: (len(version), version))),
    )


def _resolve_names(pool: Pool, addresses: list[str], job: Job) -> dict[str, str]:
    """Resolve addresses to host names on one node. On failure, the addresses are shown instead."""
    node = next(iter(pool.nodes.online_names()), "")
    if not addresses or not node:
        return {}
    try:
        output = pool.run_on_node(node, Command(("getent", "hosts", *addresses), timeout=4.0), job).stdout
        lines = (line.split() for line in output.splitlines())
        return {words[0]: words[1] for words in lines if len(words) > 1}
    except NasError:
        return {}
