"""Immutable results of scanning a node for daemons."""

from dataclasses import dataclass

from nasclustergui.core.stored import stored_as


@stored_as(process_name="process", service_id="service")
@dataclass(frozen=True)
class Daemon:
    """A running cluster daemon, including its forked workers.

    Attributes:
        service_id: ID of its `ClusterService`, e.g. "etcd".
        process_name: Its name in the process list, e.g. "ceph-osd".
        pid: PID of its main process.
        unit: Its systemd service, e.g. "etcd.service". Empty for a kernel thread, in a container, and for a process
            started from a login session or by cron.
        in_container: Whether it runs in a container rather than directly on the node.
        container_id: 64 hexadecimal digits, if the control group identifies the container.
        kernel_thread: Whether it is a kernel thread.
    """

    service_id: str
    process_name: str
    pid: int = 0
    unit: str = ""
    in_container: bool = False
    container_id: str = ""
    kernel_thread: bool = False


@stored_as(listening_ports="ports")
@dataclass(frozen=True)
class NodeDaemons:
    """The result of scanning one node.

    Attributes:
        listening_ports: Listening TCP ports, in ascending order.
        addresses: Global IP addresses, excluding those of container bridges.
        error: Why the scan failed, as a sentence. If set, the other fields are empty.
        is_unconfigured: Whether it has none of the files that a member of a cluster would have.
        rebuilt_from: During an unfinished rebuild, the node whose place it takes.
        awaits_start: Whether a cluster shutdown has left records that `cluster start` has not worked through.
        has_nut: Whether Network UPS Tools are installed.
        missing_mounts: Where /etc/fstab mounts a cluster file system at boot, but none is mounted.
        node_list_revision: That of its copy of the cluster's node list, or 0 if it has none.
        has_storage_service: Whether Ceph or GlusterFS is installed.
    """

    daemons: tuple[Daemon, ...] = ()
    listening_ports: tuple[int, ...] = ()
    addresses: tuple[str, ...] = ()
    error: str = ""
    is_unconfigured: bool = False
    rebuilt_from: str = ""
    awaits_start: bool = False
    has_nut: bool = False
    missing_mounts: tuple[str, ...] = ()
    node_list_revision: int = 0
    has_no_gluster_peers: bool = False
    has_storage_service: bool = False

    def daemons_of(self, service: str) -> tuple[Daemon, ...]:
        """Return the daemons of the service with this ID."""
        return tuple(daemon for daemon in self.daemons if daemon.service_id == service)
