"""Immutable details of a machine. None and "" mean unknown, never zero."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.stored import stored_as
from nasclustergui.machines.details.smart import SmartData
from nasclustergui.machines.joining.model import ClockOffset


@stored_as(critical_celsius="critical")
@dataclass(frozen=True)
class Sensor:
    """An hwmon temperature sensor, in °C. `critical_celsius` is the limit reported by the chip."""

    chip: str
    label: str
    celsius: float
    critical_celsius: float | None = None


@stored_as(virtualization="virtual")
@dataclass(frozen=True)
class Hardware:
    """Hardware information from the firmware and the kernel.

    Attributes:
        vendor, product, serial, board, bios, bios_date: From DMI; "" if unavailable.
        virtualization: "kvm", "lxc" etc., "none" for bare metal, or "" if unknown.
        cpu: CPU model name.
        sockets, cores, threads: Totals for the machine.
        memory, swap: Sizes in bytes.
        ecc_corrected, ecc_uncorrected: Memory errors since boot; None without ECC or its driver.
    """

    vendor: str = ""
    product: str = ""
    serial: str = ""
    board: str = ""
    bios: str = ""
    bios_date: str = ""
    virtualization: str = ""
    cpu: str = ""
    sockets: int | None = None
    cores: int | None = None
    threads: int | None = None
    memory: int | None = None
    swap: int | None = None
    ecc_corrected: int | None = None
    ecc_uncorrected: int | None = None
    sensors: tuple[Sensor, ...] = ()


@stored_as(stacked_device_types="layers")
@dataclass(frozen=True)
class BlockDevice:
    """A whole disk, including its partitions and the devices stacked on it.

    Attributes:
        path: Device path, e.g. "/dev/sda".
        transport: "sata", "nvme", "usb" etc., or "".
        rotating: Whether it is a spinning disk; None if unknown.
        mounts: Mount points on the disk, its partitions and the devices stacked on them.
        stacked_device_types: Types of the stacked devices, e.g. "part", "lvm", "raid1", "crypt".
    """

    path: str
    size: int | None = None
    model: str = ""
    serial: str = ""
    transport: str = ""
    rotating: bool | None = None
    read_only: bool = False
    state: str = ""
    mounts: tuple[str, ...] = ()
    stacked_device_types: tuple[str, ...] = ()


@dataclass(frozen=True)
class MountedFileSystem:
    """A mounted local file system. Sizes are in bytes; inode counts are None if the file system has none."""

    source: str
    type: str
    mount: str
    size: int | None
    used: int | None
    free: int | None
    inodes: int | None
    inodes_used: int | None
    read_only: bool | None = None
    has_io_errors: bool = False

    @property
    def used_percent(self) -> float | None:
        """Usage from 0 to 100, excluding reserved blocks, as `df` reports it."""
        if self.used is None or self.free is None or not self.used + self.free:
            return None
        return 100.0 * self.used / (self.used + self.free)

    @property
    def inodes_percent(self) -> float | None:
        return None if not self.inodes or self.inodes_used is None else 100.0 * self.inodes_used / self.inodes


@stored_as(missing_members="lacks")
@dataclass(frozen=True)
class RaidArray:
    """An MD RAID array from /proc/mdstat, or a ZFS pool. `missing_members` includes failed ones; None if unknown."""

    name: str
    level: str
    state: str
    members: tuple[str, ...] = ()
    missing_members: int | None = None
    progress: str = ""


@stored_as(tx_bytes="sent", rx_bytes="received", speed_mbps="speed")
@dataclass(frozen=True)
class NetworkInterface:
    """A network interface.

    Attributes:
        kind: "bond", "bridge", "vlan", "veth" etc., or "" for a physical interface.
        up: Its operational state; None if the kernel doesn't know.
        carrier: Whether a link is detected.
        addresses: In CIDR notation, e.g. "10.77.0.11/24".
        speed_mbps: In Mbit/s.
        master: The bond or bridge that it belongs to.
        errors, dropped: Packets since boot, in both directions.
        rx_bytes, tx_bytes: Totals since boot.
    """

    name: str
    kind: str = ""
    up: bool | None = None
    carrier: bool | None = None
    mtu: int | None = None
    mac: str = ""
    addresses: tuple[str, ...] = ()
    speed_mbps: int | None = None
    duplex: str = ""
    driver: str = ""
    master: str = ""
    errors: int | None = None
    dropped: int | None = None
    rx_bytes: int | None = None
    tx_bytes: int | None = None


@stored_as(active_slave="active")
@dataclass(frozen=True)
class Bond:
    """A bond from /proc/net/bonding.

    Attributes:
        active_slave: The currently active member interface, if the mode has one.
        slaves: The link state of each member interface, "up" or "down".
    """

    name: str
    mode: str
    active_slave: str = ""
    slaves: Mapping[str, str] = field(default_factory=dict)


@stored_as(reboot_required_by="reboot_for", reboot_required="reboot", os_name="system", outdated_programs="replaced")
@dataclass(frozen=True)
class Software:
    """The installed and running software.

    Attributes:
        os_name: Operating system, e.g. "Debian GNU/Linux 12 (bookworm)".
        kernel: Release of the running kernel.
        kernel_version: Package version of the running kernel.
        kernels: Installed kernel releases.
        kernel_packages: Package version of each installed release.
        packages: Installed versions of the packages relevant to a NAS.
        outdated_programs: Running programs whose executable has been replaced, so that they need a restart.
        failed_units: Failed systemd units; None if unknown.
        reboot_required: Whether the system requests a reboot.
        reboot_required_by: The packages that request it.
    """

    os_name: str = ""
    hostname: str = ""
    kernel: str = ""
    kernel_version: str = ""
    kernels: tuple[str, ...] = ()
    kernel_packages: Mapping[str, str] = field(default_factory=dict)
    packages: Mapping[str, str] = field(default_factory=dict)
    outdated_programs: tuple[str, ...] = ()
    failed_units: tuple[str, ...] | None = None
    reboot_required: bool = False
    reboot_required_by: tuple[str, ...] = ()


@dataclass(frozen=True)
class TimeSync:
    """Time synchronisation: the running service, the kernel's sync flag, and the service's source and offset."""

    service: str = ""
    synchronised: bool | None = None
    zone: str = ""
    source: str = ""
    offset: float | None = None


@stored_as(unreadable_sections="missing", time_sync="time", raid_arrays="arrays", filesystems="mounted")
@dataclass(frozen=True)
class MachineFacts:
    """All details of a machine except SMART data and updates.

    Attributes:
        filesystems: The mounted local file systems; None if unknown.
        raid_arrays: MD RAID arrays and ZFS pools.
        time_sync: The state of time synchronisation.
        unreadable_sections: The names of the sections that could not be read.
    """

    hardware: Hardware = Hardware()
    devices: tuple[BlockDevice, ...] | None = None
    filesystems: tuple[MountedFileSystem, ...] | None = None
    raid_arrays: tuple[RaidArray, ...] = ()
    interfaces: tuple[NetworkInterface, ...] | None = None
    bonds: tuple[Bond, ...] = ()
    gateways: tuple[str, ...] = ()
    software: Software = Software()
    time_sync: TimeSync = TimeSync()
    unreadable_sections: tuple[str, ...] = ()


@stored_as(available_version="offered", installed_version="installed")
@dataclass(frozen=True)
class PackageUpdate:
    """A package that would be upgraded.

    Attributes:
        installed_version: The installed version; "" for a new dependency.
        available_version: The available version.
        security: Whether it is a security update.
    """

    package: str
    installed_version: str
    available_version: str
    security: bool


@stored_as(held_back_count="held", package_lists_fetched_at="lists_at", queried_at="now", services_to_restart="restart")
@dataclass(frozen=True)
class AvailableUpdates:
    """What an upgrade would install, based on the machine's current package lists.

    Attributes:
        updates: None if apt failed, in which case `error` gives the reason.
        held_back_count: Number of packages that are held back.
        package_lists_fetched_at: When the package lists were fetched (Unix time on the node); None if there are none.
        queried_at: When the query ran (Unix time on the node).
        services_to_restart: Services that needrestart lists; None if it is not installed or failed.
        needrestart_failed: Whether needrestart is installed, but failed or timed out.
    """

    updates: tuple[PackageUpdate, ...] | None = None
    held_back_count: int = 0
    package_lists_fetched_at: float | None = None
    queried_at: float | None = None
    error: str = ""
    services_to_restart: tuple[str, ...] | None = None
    needrestart_failed: bool = False

    @property
    def package_lists_age(self) -> float | None:
        """Age of the package lists in seconds, by the node's own clock."""
        return (
            None
            if self.package_lists_fetched_at is None or self.queried_at is None
            else max(0.0, self.queried_at - self.package_lists_fetched_at)
        )

    @property
    def security_count(self) -> int | None:
        """The number of security updates."""
        return None if self.updates is None else sum(update.security for update in self.updates)


@dataclass(frozen=True)
class MachineDetails:
    """The details of one node that have been read so far.

    Each part comes with the workstation's Unix time of its reading, and is None if it was not read in this session.

    Attributes:
        error: Why the latest reading of the facts or the clock failed, as one sentence. Older values are kept.
        smart_error: The same for the SMART data.
        updates_error: The same for the available updates.
    """

    facts: MachineFacts | None = None
    facts_at: float | None = None
    smart: tuple[SmartData, ...] | None = None
    smart_at: float | None = None
    updates: AvailableUpdates | None = None
    updates_at: float | None = None
    clock: ClockOffset | None = None
    clock_at: float | None = None
    error: str = ""
    hint: str = ""
    smart_error: str = ""
    updates_error: str = ""
