"""The configuration files of CTDB and Samba. docs/design/smb-cluster.md explains the values."""

from collections.abc import Iterator, Sequence
from ipaddress import IPv4Interface

from nasclustergui.core.failover_volumes import CTDB_LOCK_OBJECT, FAILOVER_CEPH_USER, FAILOVER_POOL
from nasclustergui.core.internal_names import CLUSTER_LOCK
from nasclustergui.subsystems.share.announcements.model import ANNOUNCE_PARAMETER
from nasclustergui.subsystems.share.holders.local_locks import LOCAL_LOCK_PARAMETERS
from nasclustergui.subsystems.share.mounts import mount_point, mount_unit
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbNodeFacts

NODES_FILE = "/etc/ctdb/nodes"
DROP_IN_FILE = "/etc/systemd/system/ctdb.service.d/nascluster.conf"
_CTDB_CONF = """\
[logging]
    location = syslog
    log level = NOTICE
[cluster]
    cluster lock = {lock}
    leader timeout = 3
[legacy]
    realtime scheduling = {realtime}
"""
_TUNABLES = """\
KeepaliveInterval=1
KeepaliveLimit=6
RerecoveryTimeout=3
"""
_SAMBA_OPTIONS = """\
# Otherwise one stopped volume would make all nodes unhealthy.
CTDB_SAMBA_SKIP_SHARE_CHECK=yes
"""
SOCKET_DIRECTORY = "RuntimeDirectory=ctdb"
# CTDB logs ten such notices for each smbstatus. A lower log level would also hide the moves of addresses.
LOG_FILTER = "LogFilterPatterns=~(Starting|Ending).traverse"
_DROP_IN = f"""\
[Unit]
{{ordering}}StartLimitIntervalSec=0

[Service]
{{check}}# For its socket. The unit of Debian's CTDB 4.25 does not create it.
{SOCKET_DIRECTORY}
{LOG_FILTER}
Restart=on-failure
RestartSec=3
"""
_MOUNT_ORDERING = "Wants={unit}\nAfter={unit}\n"
_MOUNT_CHECK = """\
# On the node's own disk, the cluster lock would exclude nobody.
ExecStartPre=/bin/mountpoint -q {mount_point}
"""
_CEPH_LOCK = (
    "!/usr/libexec/ctdb/ctdb_mutex_ceph_rados_helper "
    f"ceph client.{FAILOVER_CEPH_USER} {FAILOVER_POOL} {CTDB_LOCK_OBJECT}"
)


def lock_directory(volume: str) -> str:
    return f"{mount_point(volume)}/{CLUSTER_LOCK}"


def render_nodes_file(lines: Sequence[str]) -> str:
    return "".join(f"{line}\n" for line in lines)


def ctdb_files(spec: SmbClusterSpec, node: SmbNodeFacts, node_lines: Sequence[str]) -> dict[str, str]:
    """Return the contents of the node's files by path. CTDB cannot start before the last one exists."""
    if spec.has_lock_in_ceph:
        lock = _CEPH_LOCK
        drop_in = _DROP_IN.format(ordering="", check="")
    else:
        lock = f"{lock_directory(spec.volume)}/lock"
        ordering = _MOUNT_ORDERING.format(unit=mount_unit(spec.volume))
        drop_in = _DROP_IN.format(ordering=ordering, check=_MOUNT_CHECK.format(mount_point=mount_point(spec.volume)))
    return {
        DROP_IN_FILE: drop_in,
        "/etc/ctdb/ctdb.conf": _CTDB_CONF.format(lock=lock, realtime=str(node.allows_realtime).lower()),
        "/etc/ctdb/ctdb.tunables": _TUNABLES,
        "/etc/ctdb/events/legacy/50.samba.options": _SAMBA_OPTIONS,
        "/etc/ctdb/public_addresses": "".join(_public_address_lines(spec, node)),
        NODES_FILE: render_nodes_file(node_lines),
    }


def _public_address_lines(spec: SmbClusterSpec, node: SmbNodeFacts) -> Iterator[str]:
    for text in spec.addresses:
        address = IPv4Interface(text).ip
        own = node.address_in_same_subnet(address)
        assert own is not None
        yield f"{address}/{own.network.prefixlen} {node.interfaces[own]}\n"


def samba_section(spec: SmbClusterSpec, node: SmbNodeFacts) -> str:
    """Return the section that is appended to smb.conf."""
    lines = ["clustering = yes", f"netbios name = {spec.name}", f"workgroup = {spec.workgroup}"]
    if not node.samba.is_configured:
        lines += ["server role = standalone server", "load printers = no", "disable spoolss = yes"]
    if spec.has_lock_in_ceph:
        lines += (f"{name} = {value}" for name, value in LOCAL_LOCK_PARAMETERS.items())
    if spec.announces_name:
        lines.append(f"{ANNOUNCE_PARAMETER} = yes")
    lines.append("include = registry")
    return "# Clustered SMB, set up by NAS Cluster GUI\n[global]\n" + "".join(f"   {line}\n" for line in lines)
