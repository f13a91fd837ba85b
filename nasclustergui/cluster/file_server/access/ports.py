"""Who may use each listening port, and whether it is encrypted, as far as the services' settings tell."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.cluster.file_server.access.sockets import ListeningSocket
from nasclustergui.core.access.model import Rights
from nasclustergui.core.access.native_mounts import native_mount_grants
from nasclustergui.core.access.texts import clients_text
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_loopback
from nasclustergui.machines.service_catalog import BRICK_PORTS, CEPH_DAEMON_PORTS, SERVICES
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.model import DaemonKind
from nasclustergui.subsystems.ceph.safeguards.port_filter import guarded_hosts
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.config.parameters import ENCRYPTION, is_required
from nasclustergui.subsystems.share.subsystem import SHARE

_PUBLIC_DAEMONS = ("rpcbind", "rpc.statd", "nmbd", "wsdd", "wsdd2", "avahi-daemon")


class Encryption(StrEnum):
    YES = "yes"
    OPTIONAL = "optional"
    NO = "no"
    NOT_CHECKED = "not-checked"

    @staticmethod
    def of(findings: Iterable[bool]) -> Encryption:
        """Combine whether each user of a port encrypts."""
        distinct = set(findings)
        if len(distinct) != 1:
            return Encryption.NOT_CHECKED
        return Encryption.YES if distinct.pop() else Encryption.NO


class PortAudience(StrEnum):
    """Who needs to reach a port, as the application declares it."""

    NODES = "nodes"
    CLIENTS = "clients"


class _PortUse(NamedTuple):
    admits: str | None = None
    encryption: Encryption = Encryption.NOT_CHECKED


@dataclass(frozen=True)
class ListeningPort:
    """The field names are those of `access ports --json`. `admits` is a text, or None if it is not checked."""

    port: int
    protocol: str
    process: str
    nodes: tuple[str, ...]
    addresses: tuple[str, ...]
    is_local: bool
    admits: str | None
    encryption: Encryption
    needed_by: PortAudience | None = None


def listening_ports(sockets: Iterable[ListeningSocket], state: ClusterState) -> list[ListeningPort]:
    """Merge what is the same on several nodes. The ports that only a node itself can reach come last."""
    groups: dict[tuple[bool, int, str, str, _PortUse], list[ListeningSocket]] = {}
    for socket in sockets:
        key = (
            all(map(is_loopback, socket.addresses)),
            socket.port,
            socket.protocol,
            socket.process,
            _use(socket, state),
        )
        groups.setdefault(key, []).append(socket)
    ports = (
        ListeningPort(
            port,
            protocol,
            process,
            nodes=tuple(socket.node for socket in members),
            addresses=tuple(sorted({address for socket in members for address in socket.addresses})),
            is_local=is_local,
            admits=_("Only programs on the node") if is_local else use.admits,
            encryption=use.encryption,
            needed_by=None if is_local else _audience(port, protocol, process),
        )
        for (is_local, port, protocol, process, use), members in groups.items()
    )
    return sorted(ports, key=lambda entry: (entry.is_local, entry.port, entry.protocol))


def _audience(port: int, protocol: str, process: str) -> PortAudience | None:
    """Any program may get a port of the bricks' or Ceph's range, so there the process must match too."""
    for service in SERVICES:
        for audience, rules in ((PortAudience.NODES, service.peer_ports), (PortAudience.CLIENTS, service.client_ports)):
            for rule in rules:
                is_wide_range = rule in (BRICK_PORTS, CEPH_DAEMON_PORTS)
                if rule.includes(port, protocol) and (not is_wide_range or process.startswith(("gluster", "ceph"))):
                    return audience
    return None


def _use(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    glusterd = _PortUse(_("Anyone can read the volumes' layout"), Encryption.NO)
    fixed = {
        "sshd": _PortUse(_("Accounts on the node, as sshd allows"), Encryption.YES),
        "ctdbd": _PortUse(_("The addresses of the CTDB nodes"), Encryption.NO),
        "glusterd": _PortUse(_("Clients with a certificate"), Encryption.YES) if socket.has_glusterd_tls else glusterd,
        **dict.fromkeys(_PUBLIC_DAEMONS, _PortUse(_("Anyone"), Encryption.NO)),
    }
    by_settings = {"smbd": _smb, "ganesha.nfsd": _nfs, "glusterfsd": _brick, "etcd": _etcd, "radosgw": _gateway}
    by_settings |= dict.fromkeys(("ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds"), _ceph)
    judge = by_settings.get(socket.process)
    return judge(socket, state) if judge else fixed.get(socket.process, _PortUse())


def _smb(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    shares = state.fresh_state_of(SHARE)
    node = shares.node(socket.node) if shares else None
    if node is None or node.error or node.config_error:
        return _PortUse()
    setting = node.global_parameters.get(ENCRYPTION, "")
    admits = _("The shares' users")
    if is_required(setting):
        return _PortUse(admits, Encryption.YES)
    if node.global_parameters.get("restrict anonymous") != "2":
        admits = _("The shares' users; anyone can list the shares")
    return _PortUse(admits, Encryption.NO if setting.lower() in ("no", "off") else Encryption.OPTIONAL)


def _nfs(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    shares = state.fresh_state_of(SHARE)
    server = shares.nfs.server(socket.node) if shares else None
    if server is None or server.error or not server.config or server.unmanaged_exports or server.edited_export_ids:
        return _PortUse()
    clients = [client for export in server.config.exports for client in (*export.read_write, *export.read_only)]
    return _PortUse(_clients_without_password(clients), Encryption.NO)


def _brick(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    pool = state.fresh_state_of(GLUSTER)
    volumes = [
        volume
        for volume in (pool.volumes if pool else ())
        if any(brick.node == socket.node and brick.port == socket.port for brick in volume.bricks)
    ]
    grants = [grant for volume in volumes for grant in native_mount_grants(volume.name, volume.options)]
    encryption = Encryption.of(is_on(volume.options.get("server.ssl", "")) for volume in volumes)
    if encryption is Encryption.YES:
        return _PortUse(_("Clients with a certificate"), encryption)
    if not volumes or any(grant.rights is Rights.NOT_CHECKED for grant in grants):
        return _PortUse(encryption=encryption)
    names = ", ".join(volume.name for volume in volumes)
    return _PortUse(
        f"{names}: {_clients_without_password([clients_text(grant.clients) for grant in grants])}", encryption
    )


def _clients_without_password(clients: list[str]) -> str:
    if not clients:
        return _("Only the nodes")
    return _("Anyone at {clients}").format(clients=", ".join(dict.fromkeys(clients)))


def _etcd(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    """A member's URLs say nothing about a second listener on loopback."""
    etcd = state.fresh_state_of(ETCD)
    if etcd is None or all(map(is_loopback, socket.addresses)):
        return _PortUse()
    urls = (url for member in etcd.members for url in (*member.client_urls, *member.peer_urls))
    return _PortUse(
        encryption=Encryption.of(url.startswith("https:") for url in urls if url.endswith(f":{socket.port}"))
    )


def _ceph(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    ceph = state.fresh_state_of(CEPH)
    host = next((host for host in guarded_hosts(ceph.hosts) if host.node == socket.node), None) if ceph else None
    port_filter = host.safeguards.port_filter if host and host.safeguards.is_filter_loaded else None
    if port_filter is None or socket.port in port_filter.other_ports or _audience(socket.port, "tcp", "ceph") is None:
        return _PortUse()
    return _PortUse(", ".join((_("The nodes"), *port_filter.clients)))


def _gateway(socket: ListeningSocket, state: ClusterState) -> _PortUse:
    ceph = state.fresh_state_of(CEPH)
    gateways = ceph.daemons_of(DaemonKind.GATEWAY) if ceph else ()
    listeners = (listener for gateway in gateways for listener in gateway.listeners if listener.port == socket.port)
    return _PortUse(_("S3 users; anyone for public buckets"), Encryption.of(each.uses_tls for each in listeners))
