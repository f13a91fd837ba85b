"""Validate a cluster description, for the file and for the wizard."""

import re
from collections.abc import Iterator
from ipaddress import IPv4Network, ip_interface, ip_network

from nasclustergui.cluster.setup.description import ClusterDescription, FailoverVolumeDescription, MachineDescription
from nasclustergui.cluster.setup.description_syntax import shorten
from nasclustergui.cluster.setup.server_name import server_name_error
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.profile_validation import is_host, profile_errors
from nasclustergui.subsystems.gluster.client_access import MAX_CLIENT_PATTERNS, address_patterns
from nasclustergui.subsystems.gluster.names import check_volume_name
from nasclustergui.subsystems.share.config.validation import (
    refuse_internal_directory,
    validate_directory,
    validate_name,
)
from nasclustergui.subsystems.share.holders.validation import parse_volume_size, validate_volume_name
from nasclustergui.subsystems.share.setup.validation import parse_addresses

MIN_MACHINES = 3
MAX_MACHINES = 100
MANAGER_COUNTS = (3, 5, 7)
REPLICA_COUNT = 3
_HOST_NAME = re.compile(r"(?!localhost$|\d+$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_FINGERPRINT = re.compile(r"SHA256:[A-Za-z0-9+/]{43}")


def description_errors(description: ClusterDescription) -> tuple[InvalidInput, ...]:
    """Return all errors. Each names its `field` as in the file, such as "nodes[0].host" or "services.volume"."""
    return (
        *machine_errors(description),
        *role_errors(description),
        *disk_errors(description),
        *_check_failover_disks(description),
        *service_errors(description),
    )


def is_host_name(name: str) -> bool:
    return bool(_HOST_NAME.fullmatch(name))


def machine_errors(description: ClusterDescription) -> Iterator[InvalidInput]:
    """Check the cluster's name, the login and the list of machines."""
    count = len(description.machines)
    if count > MAX_MACHINES:
        text = _("The setup handles at most {limit} machines.").format(limit=MAX_MACHINES)
        yield InvalidInput(text, field=f"nodes[{MAX_MACHINES}]")
        return
    for index, machine in enumerate(description.machines):
        yield from _check_machine(machine, f"nodes[{index}]")
    yield from (error for error in profile_errors(description.ssh_only_profile) if error.field != "nodes")
    yield from _check_duplicates(description)
    if count < MIN_MACHINES:
        hint = _("With fewer machines, the cluster loses its quorum when one fails.")
        yield InvalidInput(_("A cluster needs at least 3 machines."), field="nodes", hint=hint)


def _error(field: str, template: str, value: str, hint: str = "") -> InvalidInput:
    return InvalidInput(template.format(value=shorten(value)), field=field, hint=hint)


def _check_machine(machine: MachineDescription, field: str) -> Iterator[InvalidInput]:
    if not machine.name or not machine.host:
        yield InvalidInput(_("Each machine needs a name and a host."), field=field)
    elif not is_host_name(machine.name):
        hint = _("Use up to 63 letters from a to z, digits and hyphens, without a domain.")
        yield _error(f"{field}.name", _("“{value}” cannot be used as a host name."), machine.name, hint)
    if machine.address and (not is_ip_address(machine.address) or is_loopback(machine.address)):
        yield _error(
            f"{field}.address", _("“{value}” is not an IP address that other machines can reach."), machine.address
        )
    if machine.fingerprint and not _FINGERPRINT.fullmatch(machine.fingerprint):
        hint = _("Copy the part that starts with SHA256: from “ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub”.")
        yield _error(f"{field}.fingerprint", _("“{value}” is not a host key fingerprint."), machine.fingerprint, hint)


def _check_duplicates(description: ClusterDescription) -> Iterator[InvalidInput]:
    seen: set[tuple[object, ...]] = set()
    for index, machine in enumerate(description.machines):
        route = (machine.port or description.ssh.port, machine.jump)
        for key, value in (("name", machine.name), ("host", machine.host), ("address", machine.address)):
            identity = (key, value.lower(), route if key == "host" else None)
            if value and identity in seen:
                yield _error(f"nodes[{index}].{key}", _("“{value}” is listed twice."), value)
            seen.add(identity)


def role_errors(description: ClusterDescription) -> Iterator[InvalidInput]:
    """Check the number of managers and the storage network."""
    count = len(description.managers)
    if count not in MANAGER_COUNTS:
        text = _("A cluster needs 3, 5 or 7 managers, not {count}.").format(count=count)
        hint = _("Managers run etcd, which works only while more than half of them are online.")
        yield InvalidInput(text, field="nodes", hint=hint)
    network = description.storage.network
    if network and not _is_network(network):
        hint = _("Give the network's address and prefix length, such as 10.1.0.0/24.")
        yield _error("storage.network", _("“{value}” is not a network."), network, hint)


def _is_network(text: str) -> bool:
    try:
        return ip_network(text).num_addresses > MIN_MACHINES
    except ValueError:
        return False


def disk_errors(description: ClusterDescription) -> Iterator[InvalidInput]:
    for index, machine in enumerate(description.machines):
        field = f"nodes[{index}].disks"
        if machine.disks and machine.role is NodeRole.COMPUTE_ONLY:
            hint = _("Remove its disks, or make it a worker.")
            yield _error(field, _("{value} is an edge node, which stores no data."), machine.name, hint)
        seen = set()
        for disk in machine.disks:
            if not disk or not disk.isprintable() or "," in disk or ("/" in disk and not disk.startswith("/dev/")):
                yield _error(field, _("“{value}” is neither a device path nor a serial number."), disk)
            elif disk in seen:
                yield _error(field, _("“{value}” is listed twice."), disk)
            seen.add(disk)


def _check_failover_disks(description: ClusterDescription) -> Iterator[InvalidInput]:
    if not description.uses_gluster and sum(bool(machine.disks) for machine in description.machines) < REPLICA_COUNT:
        yield InvalidInput(_("A failover volume needs a disk in each of 3 machines."), field="failover_volume")


def service_errors(description: ClusterDescription) -> Iterator[InvalidInput]:
    for server in description.time_servers:
        if not is_host(server):
            yield _error("time_servers", _("“{value}” is not a valid time server."), server)
    if description.failover_volume:
        yield from _check_gluster_options(description)
        yield from _check_failover_volume(description, description.failover_volume)
    if description.services.volume:
        yield from _check_volume(description)
    if description.services.virtual_ip:
        yield from _check_virtual_ip(description)
    if description.services.smb_addresses:
        yield from _check_smb(description)
    server_name = description.services.server_name
    if server_name and (error := server_name_error(server_name, description)):
        yield error
    if description.services.share:
        yield from _check_share(description)
    yield from _check_monitoring(description)
    yield from _check_client_networks(description.storage.client_networks or ())


def needs_gluster_error(field: str) -> InvalidInput:
    text = _("{key} needs GlusterFS, which a cluster with a failover volume does not get.")
    hint = _("Remove either this key or the section [failover_volume].")
    return InvalidInput(text.format(key=field.partition(".")[2]), field=field, hint=hint)


def _check_gluster_options(description: ClusterDescription) -> Iterator[InvalidInput]:
    storage = description.storage
    is_chosen = {
        "storage.network": bool(storage.network),
        "storage.client_networks": storage.client_networks is not None,
        "storage.thin_lvm": bool(storage.thin_lvm),
        "storage.tls": storage.tls,
        "services.volume": bool(description.services.volume),
        "services.smb_addresses": bool(description.services.smb_addresses),
    }
    return (needs_gluster_error(field) for field in is_chosen if is_chosen[field])


def _check_failover_volume(
    description: ClusterDescription, volume: FailoverVolumeDescription
) -> Iterator[InvalidInput]:
    if not volume.name:
        yield InvalidInput(_("Enter a name for the volume."), field="failover_volume.name")
    else:
        try:
            validate_volume_name(volume.name)
        except InvalidInput as error:
            yield InvalidInput(str(error), field="failover_volume.name", hint=error.hint)
    if volume.address:
        yield from _check_floating_addresses(description, (volume.address,), "failover_volume.address")
    else:
        text = _("The volume needs a floating address of its own.")
        hint = _("Enter an unused address in the clients' network.")
        yield InvalidInput(text, field="failover_volume.address", hint=hint)
    if volume.size:
        try:
            parse_volume_size(volume.size)
        except InvalidInput as error:
            yield InvalidInput(str(error), field="failover_volume.size", hint=error.hint)


def _check_client_networks(networks: tuple[str, ...]) -> Iterator[InvalidInput]:
    field = "storage.client_networks"
    if invalid := [network for network in networks if not _is_client_network(network)]:
        hint = _("Give an IPv4 address, or a network's address and prefix length, such as 10.0.5.0/24.")
        yield _error(field, _("“{value}” cannot be used as a client network."), invalid[0], hint)
    elif len(set(address_patterns(networks))) > MAX_CLIENT_PATTERNS:
        hint = _("Use fewer networks, or the prefix lengths 8, 16 and 24.")
        yield InvalidInput(_("The client networks need too many entries in auth.allow."), field=field, hint=hint)


def _is_client_network(text: str) -> bool:
    try:
        return not IPv4Network(text).network_address.is_unspecified
    except ValueError:
        return False


def _check_smb(description: ClusterDescription) -> Iterator[InvalidInput]:
    services = description.services
    field = "services.smb_addresses"
    if not services.volume:
        yield InvalidInput(_("Clustered SMB requires the setup to create a first volume."), field=field)
    yield from _check_floating_addresses(description, services.smb_addresses, field)


def _check_share(description: ClusterDescription) -> Iterator[InvalidInput]:
    name = description.services.share
    if not description.smb_addresses:
        yield InvalidInput(_("A first share requires clustered SMB."), field="services.share")
    try:
        validate_name(name)
        validate_directory(name)
        refuse_internal_directory(name)
    except InvalidInput as error:
        yield InvalidInput(str(error), field="services.share", hint=error.hint)


def _check_monitoring(description: ClusterDescription) -> Iterator[InvalidInput]:
    services = description.services
    for key, is_chosen in (("notifications", services.notifications), ("disk_monitoring", services.disk_monitoring)):
        if is_chosen and not services.prometheus:
            yield InvalidInput(_("{key} requires “prometheus = true”.").format(key=key), field=f"services.{key}")


def _check_floating_addresses(
    description: ClusterDescription, texts: tuple[str, ...], field: str
) -> Iterator[InvalidInput]:
    try:
        addresses = parse_addresses(texts)
    except InvalidInput as error:
        yield InvalidInput(str(error), field=field)
        return
    taken = {address for machine in description.machines for address in (machine.host, machine.address)}
    taken.add(description.services.virtual_ip.partition("/")[0])
    for address in sorted(taken.intersection(map(str, addresses))):
        yield _error(field, _("“{value}” is listed twice."), address, _("Choose an unused address."))


def _check_volume(description: ClusterDescription) -> Iterator[InvalidInput]:
    try:
        check_volume_name(description.services.volume)
    except InvalidInput as error:
        yield InvalidInput(str(error), field="services.volume", hint=error.hint)
    if sum(bool(machine.disks) for machine in description.machines) < REPLICA_COUNT:
        hint = _("Add disks, or create the volume later.")
        yield InvalidInput(
            _("The first volume needs a disk in each of 3 machines."), field="services.volume", hint=hint
        )


def _check_virtual_ip(description: ClusterDescription) -> Iterator[InvalidInput]:
    text = description.services.virtual_ip
    field = "services.virtual_ip"
    if not _is_host_address_with_prefix(text):
        hint = _("Give an unused address of the machines' network with its prefix length, such as 10.0.0.100/24.")
        yield _error(field, _("“{value}” cannot be used as a virtual IP."), text, hint)
        return
    for machine in description.machines:
        if str(ip_interface(text).ip) in (machine.host, machine.address):
            yield _error(
                field, _("The virtual IP is the address of {value}."), machine.name, _("Choose an unused address.")
            )


def _is_host_address_with_prefix(text: str) -> bool:
    try:
        interface = ip_interface(text)
    except ValueError:
        return False
    reserved = (interface.network.network_address, interface.network.broadcast_address)
    has_prefix = text.partition("/")[2].isdigit()
    return has_prefix and interface.ip not in reserved and not (interface.ip.is_loopback or interface.ip.is_multicast)
