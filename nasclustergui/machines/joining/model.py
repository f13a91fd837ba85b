"""Results of inspecting a machine before it joins a cluster."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum


class PortStatus(StrEnum):
    OPEN = "open"
    REFUSED = "refused"  # the host responds but nothing is listening, so no firewall is blocking
    TIMED_OUT = "silent"  # timed out: a firewall drops the packets, or the host doesn't exist
    UNREACHABLE = "unreachable"  # no route, or rejected by a firewall
    UNTESTED = "untested"  # neither bash nor nc is installed


@dataclass(frozen=True)
class ClockOffset:
    """Offset of a machine's clock from this workstation's, in seconds. `uncertainty` is half the round-trip time."""

    seconds_ahead: float
    uncertainty: float


@dataclass(frozen=True)
class MachineInspection:
    """The facts about a machine that matter for joining a cluster.

    Attributes:
        addresses: Its IP addresses, without loopback.
        machine_id: The systemd machine ID, which is identical on clones.
        os_name: Operating system, e.g. "Debian GNU/Linux 12 (bookworm)".
        os_version: Its version, e.g. "12".
        ntp_synchronised: Whether the clock is synchronised by NTP; None if unknown.
        versions: Version of each installed program ("gluster", "etcd", "etcdctl").
        unit_states: systemd state of "glusterd", "etcd", "nascluster-heartbeat" and "nas-agent"; "" if not installed.
        etcd_settings: The relevant etcd settings by name, e.g. "ETCD_CERT_FILE".
        etcd_data_dir: The etcd data directory if it contains member data, otherwise "".
        existing_files: Those of the requested paths that exist.
        leftover_bricks: Former brick directories, mapped to their volume ID.
        leftover_bricks_checked: Whether `leftover_bricks` could be determined, which needs getfattr.
        added_host_names: Host names in the /etc/hosts lines that the application added.
    """

    hostname: str = ""
    addresses: tuple[str, ...] = ()
    machine_id: str = ""
    os_name: str = ""
    os_version: str = ""
    kernel: str = ""
    ntp_synchronised: bool | None = None
    versions: Mapping[str, str] = field(default_factory=dict)
    unit_states: Mapping[str, str] = field(default_factory=dict)
    etcd_settings: Mapping[str, str] = field(default_factory=dict)
    etcd_data_dir: str = ""
    existing_files: frozenset[str] = frozenset()
    leftover_bricks: Mapping[str, str] = field(default_factory=dict)
    leftover_bricks_checked: bool = True
    added_host_names: tuple[str, ...] = ()

    def is_unit_active(self, unit: str) -> bool:
        return self.unit_states.get(unit) == "active"
