"""Find the settings that drbdadm requires to be unique."""

from collections.abc import Iterator
from ipaddress import ip_address

from nasclustergui.subsystems.drbd.config.model import HostConfig, ResourceConfig


def settings_that_must_be_unique(resource: ResourceConfig) -> Iterator[tuple[str, str]]:
    """Yield (scope, setting) pairs. The scope is the host or resource within which the setting must be unique."""
    scope = f"resource {resource.name}"
    for host in resource.hosts:
        if host.node_id is not None:
            yield scope, f"node-id {host.node_id}"
        if host.address and not ip_address(host.address).is_loopback:  # Each host can have a local proxy.
            yield scope, f"address {host.endpoint}"
        for name in host.names:
            yield scope, f"on {name}"
            yield from ((name, setting) for setting in _host_settings(host))


def _host_settings(host: HostConfig) -> Iterator[str]:
    if host.address:
        yield f"address {host.endpoint}"
    for volume in host.volumes:
        yield f"minor {volume.minor}"
        if volume.metadata_device:
            yield f"meta-disk {volume.meta_disk}"
