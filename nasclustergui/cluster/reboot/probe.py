"""Probe a node for scheduled shutdowns and boot readiness."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from itertools import groupby

from nasclustergui.cluster.reboot.reservation import RESERVATION_FILE, Reservation, parse_reservation
from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.boot_addresses import BootAddresses, parse_addresses
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node

MIN_FREE_BYTES = 16 * 2**20
MIN_FREE_INODES = 100
_SHUTDOWN_UNIT = re.compile(r"(?:systemd-)?(?:reboot|poweroff|halt|kexec|soft-reboot)\.(?:target|service)")
_SHUTDOWN_COMMAND = re.compile(
    r"argv\[\]=(?:\S*/)?(?:reboot|poweroff|halt|shutdown)\s"
    r"|\bsystemctl\s+(?:-\S+\s+)*(?:reboot|poweroff|halt|kexec|soft-reboot)(?![\w.-])"
    r"|(?:-c|&&|;)\s+(?:\S*/)?(?:reboot|poweroff|shutdown)(?![\w.-])"
)
_SECONDS_PER_UNIT = {
    "us": 1e-6,
    "ms": 1e-3,
    "s": 1,
    "min": 60,
    "h": 3600,
    "d": 86400,
    "w": 604800,
    "month": 2629800,
    "y": 31557600,
}


@dataclass(frozen=True)
class UnitState:
    """A systemd unit's boot configuration.

    Attributes:
        file_state: Its UnitFileState.
        wanted_by: The UnitFileState of each unit that pulls it in.
    """

    file_state: str
    wanted_by: Mapping[str, str] = field(default_factory=dict)

    @property
    def starts_at_boot(self) -> bool:
        """Whether the unit is enabled or pulled in by something that starts at boot.

        A target keeps listing a disabled unit until systemd is reloaded, so targets count only for units that have no
        [Install] section or come from a generator.
        """
        if self.file_state == "enabled":
            return True
        if self.file_state.startswith("masked") or self.file_state in ("transient", "none"):
            return False
        if any(unit.endswith(".service") and state == "enabled" for unit, state in self.wanted_by.items()):
            return True
        return self.file_state in ("static", "generated") and any(unit.endswith(".target") for unit in self.wanted_by)


@dataclass(frozen=True)
class ScheduledShutdown:
    """A scheduled shutdown.

    Attributes:
        source: "shutdown" or the name of a systemd timer.
        starts_in_seconds: The seconds until it starts.
    """

    source: str
    starts_in_seconds: float


@dataclass(frozen=True)
class NodeProbe:
    """The result of probing one node.

    Attributes:
        reservation: Its copy of the reboot reservation, or None if absent or expired.
        system_state: The output of `systemctl is-system-running`, or "" without systemd.
        next_kernel: The release of the kernel that will boot, or "" if it was not checked.
        missing_modules: The kernel modules that are in use, and that this kernel lacks.
        is_state_disk_full: Whether /var/lib, where the services keep their state, lacks space or inodes.
        package_process: The ID and name of the process that holds dpkg's lock, or "".
        missing_boot_files: The image or initramfs of the next kernel, if absent or empty.
    """

    boot_id: str
    reservation: Reservation | None = None
    system_state: str = ""
    shutdowns: tuple[ScheduledShutdown, ...] = ()
    units: Mapping[str, UnitState] = field(default_factory=dict)
    next_kernel: str = ""
    missing_modules: tuple[str, ...] = ()
    addresses: BootAddresses = field(default_factory=BootAddresses)
    is_state_disk_full: bool = False
    is_state_disk_read_only: bool = False
    package_process: str = ""
    missing_boot_files: tuple[str, ...] = ()


def probe_node(node: Node, units: Sequence[str], job: Job, *, check_next_boot: bool = False) -> NodeProbe:
    """Probe the node, including whether `units` start at boot. Raises NasError."""
    script = load_compact_script("reboot", "next_boot.sh", "probe.sh")
    args = (RESERVATION_FILE, "yes" if check_next_boot else "no", *units)
    command = replace(shell(script, *args), include_in_recording=False, read_only=True)
    return parse_probe(node.name, node.run(command, job))


def parse_probe(node: str, result: Result) -> NodeProbe:
    """Parse the output of the probe script. Raises UnexpectedOutput."""
    tags = parse_tagged_lines(result)
    try:
        uptime = float(tags["uptime"][0])
        return NodeProbe(
            boot_id=tags["boot"][0],
            reservation=parse_reservation(tags.get("reservation", [""])[0], uptime),
            system_state=tags.get("systemd", [""])[0],
            shutdowns=tuple(_parse_shutdowns(tags, now=float(tags["now"][0]), uptime=uptime)),
            units=dict(map(_parse_unit, tags.get("unit", ()))),
            next_kernel=tags.get("kernel", [""])[0],
            missing_modules=tuple(dict.fromkeys(tags.get("missing_module", ()))),
            missing_boot_files=tuple(tags.get("missing_boot_file", ())),
            addresses=parse_addresses(tags),
            is_state_disk_full=_is_full(tags.get("state_space", [""])[0]),
            is_state_disk_read_only="state_read_only" in tags,
            package_process=tags.get("package_process", [""])[0],
        )
    except (KeyError, ValueError) as error:
        raise unexpected_output_error(node, result) from error


def _is_full(line: str) -> bool:
    """Evaluate the available blocks, the block size, the free inodes and all inodes, of which btrfs reports 0."""
    if not line:
        return False
    blocks, block_size, free_inodes, inodes = map(int, line.split())
    return blocks * block_size < MIN_FREE_BYTES or (inodes > 0 and free_inodes < MIN_FREE_INODES)


def _parse_unit(line: str) -> tuple[str, UnitState]:
    name, file_state, *others = line.split()
    wanted_by = {unit: state for unit, _equals, state in (other.rpartition("=") for other in others)}
    return name, UnitState(file_state, wanted_by)


def _parse_shutdowns(tags: Mapping[str, Sequence[str]], *, now: float, uptime: float) -> Iterator[ScheduledShutdown]:
    for microseconds in tags.get("shutdown", ()):
        yield ScheduledShutdown("shutdown", max(0.0, int(microseconds) / 1e6 - now))
    commands = {unit["Id"]: unit.get("ExecStart", "") for unit in _property_blocks(tags.get("action", ()))}
    for timer in _property_blocks(tags.get("timer", ())):
        unit = timer.get("Unit", "")
        if not _SHUTDOWN_UNIT.fullmatch(unit) and not _SHUTDOWN_COMMAND.search(commands.get(unit, "")):
            continue
        waits = []
        if moment := re.search(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d", timer.get("NextElapseUSecRealtime", "")):
            waits.append(datetime.fromisoformat(moment[0]).replace(tzinfo=UTC).timestamp() - now)
        if since_boot := _parse_time_span(timer.get("NextElapseUSecMonotonic", "")):
            waits.append(since_boot - uptime)
        if waits:
            yield ScheduledShutdown(timer["Id"], max(0.0, min(waits)))


def _property_blocks(lines: Sequence[str]) -> Iterator[dict[str, str]]:
    """Yield each unit's properties from `systemctl show`, concatenating repeated ones."""
    for is_block, block in groupby(lines, key=bool):
        properties: dict[str, str] = {}
        for line in block:
            name, _equals, value = line.partition("=")
            properties[name] = properties.get(name, "") + value
        if is_block and "Id" in properties:
            yield properties


def _parse_time_span(text: str) -> float:
    """Convert a systemd time span such as "1h 2min 3.5s" to seconds. "0" and "infinity" give 0."""
    parts = re.findall(r"([\d.]+)([a-z]+)", text)
    return sum(float(number) * _SECONDS_PER_UNIT[unit] for number, unit in parts)
