"""The safeguards that a node has."""

from dataclasses import dataclass

from nasclustergui.machines.lvm_filter import LvmFilterState


@dataclass(frozen=True)
class PortFilter:
    """Who may connect to Ceph's ports. It is the same on all nodes, and each field is sorted.

    Attributes:
        nodes: The IP addresses of the cluster's nodes.
        clients: The addresses and networks that the administrator has named.
        other_ports: The ports in Ceph's range that belong to other programs, and stay open.
    """

    nodes: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    other_ports: tuple[int, ...] = ()

    @property
    def sources(self) -> tuple[str, ...]:
        return (*self.nodes, *self.clients)


@dataclass(frozen=True)
class NodeSafeguards:
    """What a node reports.

    Attributes:
        is_own_cluster: Whether the application has set up its Ceph. Only then does it get a port filter and a key.
        source_addresses: Those from which it connects to other nodes. A network stands for changing IPv6 addresses.
        port_filter: The saved one.
        is_filter_loaded: Whether that is in effect, and will be after a reboot.
        needs_crash_key: Whether it has ceph-crash without a key, and the admin key with which to fetch one.
    """

    is_own_cluster: bool = False
    source_addresses: tuple[str, ...] = ()
    has_nft: bool = False
    port_filter: PortFilter | None = None
    is_filter_loaded: bool = False
    has_crash_key: bool = False
    needs_crash_key: bool = False
    lvm_filter: LvmFilterState = LvmFilterState.SAFE

    def enforces(self, port_filter: PortFilter) -> bool:
        return self.is_filter_loaded and self.port_filter == port_filter
