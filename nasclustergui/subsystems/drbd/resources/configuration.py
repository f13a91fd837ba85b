"""Choose the addresses, port and minor number of a new resource, and write its file."""

import re
from collections.abc import Collection, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.drbd.config.model import HostConfig, VolumeConfig
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk
from nasclustergui.subsystems.drbd.model import DrbdNode, DrbdState
from nasclustergui.subsystems.drbd.resources.model import ResourceSpec
from nasclustergui.subsystems.drbd.sync.plans import DEFAULT_VERIFY_ALGORITHM

FIRST_PORT = 7788
PORTS = range(1024, 65536)
MINORS = range(1 << 20)
# drbdadm takes "all" and "minor-N" for something else.
_NAME = re.compile(r"(?!all$|minor-)[A-Za-z][A-Za-z0-9_-]{0,47}")
# Both DRBD 8.4 and 9 accept this syntax. The node replaces *** with the shared secret.
_RESOURCE = """\
resource "{name}" {{
    net {{
        protocol {protocol};
        verify-alg {verify_algorithm};
        cram-hmac-alg sha256;
        shared-secret "***";
    }}
{hosts}}}
"""
_HOST = """\
    on "{host.label}" {{
        address {family} {host.endpoint};
        volume 0 {{
            device {volume.device};
            disk "{volume.disk}";
            meta-disk internal;
        }}
    }}
"""


def check_name(name: str) -> None:
    if not name:
        raise InvalidInput(_("Enter a name."), field="name")
    if not _NAME.fullmatch(name):
        hint = _("Use up to 48 letters, digits, “_” and “-”, starting with a letter. “all” and “minor-…” are reserved.")
        raise InvalidInput(_("“{name}” is not a valid resource name.").format(name=name), hint=hint, field="name")


def default_address(node: DrbdNode, profile: Profile) -> str:
    """Return the node's address in the profile or its only one, or "" if the user has to choose."""
    entry = profile.node(node.name)
    if entry is not None and entry.host in node.addresses:
        return entry.host
    addresses = [address for address in node.addresses if ":" not in address] or node.addresses
    return addresses[0] if len(addresses) == 1 else ""


def choose_hosts(state: DrbdState, spec: ResourceSpec, disks: Sequence[NewDisk], profile: Profile) -> list[HostConfig]:
    """Return the `on` sections, in the order of the spec's replicas and their disks. Raises InvalidInput."""
    nodes = [state.node(replica.node) for replica in spec.replicas]
    configured = [host for node in nodes for config in node.configs for host in config.hosts]
    running = [resource.replica(node.name) for node in nodes for resource in state.resources_on(node.name)]
    minors = {volume.minor for host in configured for volume in host.volumes}
    minors |= {volume.minor for replica in running for volume in replica.volumes}
    ports = {host.port for host in configured}
    port = _choose_number(spec.port, ports, valid=PORTS, first=FIRST_PORT, field="port")
    minor = _choose_number(spec.minor, minors, valid=MINORS, first=0, field="minor")
    first, second = (
        HostConfig(
            names=(node.hostname,),
            address=_require_address(node, replica.address or default_address(node, profile)),
            port=port,
            volumes=(VolumeConfig(0, minor, device=f"/dev/drbd{minor}", disk=disk.stable_path, meta_disk="internal"),),
        )
        for node, replica, disk in zip(nodes, spec.replicas, disks, strict=True)
    )
    if first.names == second.names or not all(re.fullmatch(r"[\w.-]+", node.hostname) for node in nodes):
        raise InvalidInput(_("The nodes need different, valid host names."))
    if first.address == second.address or _family(first) != _family(second):
        raise InvalidInput(_("The nodes need different addresses, both IPv4 or both IPv6."), field="address")
    return [first, second]


def _choose_number(wanted: int | None, taken: Collection[int | None], *, valid: range, first: int, field: str) -> int:
    if wanted is None:
        return next(number for number in range(first, valid.stop) if number not in taken)
    setting = f"{field} {wanted}"
    if wanted not in valid:
        text = _("“{setting}” is not between {low} and {high}.")
        raise InvalidInput(text.format(setting=setting, low=valid[0], high=valid[-1]), field=field)
    if wanted in taken:
        raise InvalidInput(_("Another resource already has “{setting}”.").format(setting=setting), field=field)
    return wanted


def _require_address(node: DrbdNode, address: str) -> str:
    if address not in node.addresses:
        text = _("Choose one of the addresses of {node} for replication: {addresses}.")
        raise InvalidInput(text.format(node=node.name, addresses=", ".join(node.addresses)), field="address")
    return address


def _family(host: HostConfig) -> str:
    return "ipv6" if ":" in host.address else "ipv4"


def configuration_text(spec: ResourceSpec, hosts: Sequence[HostConfig]) -> str:
    return _RESOURCE.format(
        name=spec.name,
        protocol=spec.protocol,
        verify_algorithm=DEFAULT_VERIFY_ALGORITHM,
        hosts="".join(_HOST.format(host=host, family=_family(host), volume=host.volumes[0]) for host in hosts),
    )
