"""Parse the output of the inspection scripts. An unparsable section is marked as missing without affecting others."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from nasclustergui.core.command import Result
from nasclustergui.core.disks import READ_ONLY_OPTIONS
from nasclustergui.machines.details import network
from nasclustergui.machines.details.model import (
    AvailableUpdates,
    BlockDevice,
    Hardware,
    MachineFacts,
    MountedFileSystem,
    PackageUpdate,
    RaidArray,
    Sensor,
    Software,
    TimeSync,
)
from nasclustergui.machines.details.sections import (
    JsonRow,
    as_count,
    json_rows,
    parse_key_values,
    split_sections,
    text_of,
)
from nasclustergui.machines.details.smart import SmartData, assess_disks
from nasclustergui.machines.fstab import unescape_mount_path

_DMI_FILES = {"vendor": "sys_vendor", "product": "product_name", "serial": "product_serial", "board": "board_name"}
_BIOS_FILES = {"bios": "bios_version", "bios_date": "bios_date"}
_DMI_PLACEHOLDERS = ("to be filled by o.e.m.", "default string", "not specified", "system serial number", "none", "0")
_APT_INSTALL_LINE = re.compile(r"^Inst (\S+) (?:\[([^\]]*)\] )?\((\S+) ([^)]*)\)")
_APT_SUMMARY = re.compile(
    r"^(\d+) upgraded, (\d+) newly installed, (\d+) to remove and (\d+) not upgraded", re.MULTILINE
)
_SECURITY_PATTERN = re.compile(r"[-_ ,:/]security\b", re.IGNORECASE)
_KERNEL_PACKAGE_VERSION = re.compile(r"\bDebian (\S+)")
_PSEUDO_DEVICE = re.compile(r"/dev/(loop|ram|zram|nbd|rbd|drbd|sr|fd|zd)\d")
_MDSTAT_ARRAY = re.compile(r"^(md\S+) : (active|inactive)( \([\w-]+\))?(?: (\w+)(?!\S))? ?(.*)$")
_MDSTAT_MEMBERS = re.compile(r"\[(\d+)/(\d+)\] \[([U_]+)\]")
_SYNC_PROGRESS = re.compile(r"(recovery|resync|reshape|check) *= *([\d.]+%)(?:.*finish=(\S+))?")


def parse_facts(node: str, result: Result) -> MachineFacts:
    """Parse the output of FACTS_SCRIPT. Raises UnexpectedOutput if it is truncated."""
    sections = defaultdict(str, split_sections(node, result))
    missing: list[str] = []

    def parse_section[T](name: str, parse: Callable[[], T], default: T) -> T:
        try:
            return parse()
        except ValueError, KeyError, IndexError:
            missing.append(name)
            return default

    return MachineFacts(
        hardware=_parse_hardware(sections),
        devices=parse_section("lsblk", lambda: parse_devices(sections["lsblk"]), default=None),
        filesystems=parse_section(
            "df", lambda: parse_mounted(sections["df"], sections["mounts"], sections["failed"]), default=None
        ),
        raid_arrays=(*parse_mdstat(sections["mdstat"]), *parse_pools(sections["zpool"])),
        interfaces=parse_section(
            "address", lambda: network.parse_interfaces(sections["address"], sections["links"]), default=None
        ),
        bonds=network.parse_bonds(sections["bonds"]),
        gateways=parse_section("route", lambda: network.parse_gateways(sections["route"]), default=()),
        software=_parse_software(sections),
        time_sync=_parse_time_sync(sections),
        unreadable_sections=tuple(missing),
    )


def _parse_hardware(sections: Mapping[str, str]) -> Hardware:
    dmi = {
        name: value
        for name, value in parse_key_values(sections.get("dmi", "")).items()
        if value.lower() not in _DMI_PLACEHOLDERS
    }
    cpu = _parse_lscpu(sections.get("cpu", ""))
    sockets = as_count(cpu.get("Socket(s)"))
    per_socket = as_count(cpu.get("Core(s) per socket"))
    memory = {line.split(":")[0]: line.split(":")[1] for line in sections.get("memory", "").splitlines() if ":" in line}
    ecc = [line.split() for line in sections.get("ecc", "").splitlines()]
    counted = [(as_count(row[0]), as_count(row[1])) for row in ecc if len(row) == 2]
    return Hardware(
        **{field: dmi.get(name, "") for field, name in (_DMI_FILES | _BIOS_FILES).items()},
        virtualization=sections.get("virt", "").strip(),
        cpu=cpu.get("Model name", ""),
        sockets=sockets,
        cores=sockets * per_socket if sockets and per_socket else None,
        threads=as_count(cpu.get("CPU(s)")),
        memory=_kib_to_bytes(memory.get("MemTotal")),
        swap=_kib_to_bytes(memory.get("SwapTotal")),
        ecc_corrected=sum(corrected or 0 for corrected, _uncorrected in counted) if counted else None,
        ecc_uncorrected=sum(uncorrected or 0 for _corrected, uncorrected in counted) if counted else None,
        sensors=tuple(filter(None, map(_parse_sensor, sections.get("hwmon", "").splitlines()))),
    )


def _parse_lscpu(text: str) -> dict[str, str]:
    try:
        rows = json_rows(text, "lscpu")
    except ValueError:
        return {}
    flat = list(rows)
    for row in flat:  # newer versions nest the fields; children are appended while iterating
        children = row.get("children")
        if isinstance(children, list):
            flat.extend(child for child in children if isinstance(child, dict))
    return {text_of(row, "field").rstrip(":"): text_of(row, "data") for row in flat}


def _kib_to_bytes(text: str | None) -> int | None:
    kib = as_count(text.split()[0]) if text and text.split() else None
    return None if kib is None else kib * 1024


def _parse_sensor(line: str) -> Sensor | None:
    """Parse an hwmon line (millidegrees Celsius). An implausible value means an unconnected sensor and is ignored."""
    fields = line.split("|")
    if len(fields) != 4:
        return None
    chip, label, temperature, critical_temperature = fields
    if not temperature.lstrip("-").isdecimal():
        return None
    celsius = int(temperature) / 1000
    critical = as_count(critical_temperature)
    if not -40 < celsius < 150:
        return None
    return Sensor(chip, label, celsius, critical / 1000 if critical and critical < 200_000 else None)


def _parse_software(sections: Mapping[str, str]) -> Software:
    os_name, hostname, kernel_release, kernel_build = [*sections.get("system", "").splitlines(), "", "", "", ""][:4]
    rows = [line.split("\t") for line in sections.get("packages", "").splitlines() if line.count("\t") == 2]
    installed = {name: version for name, version, status in rows if status == "installed"}
    kernels = {
        name.removeprefix("linux-image-"): version
        for name, version in installed.items()
        if name.startswith("linux-image-")
    }
    reboot = sections.get("reboot", "").split()
    package_version = _KERNEL_PACKAGE_VERSION.search(kernel_build)
    return Software(
        os_name=os_name,
        hostname=hostname,
        kernel=kernel_release,
        kernel_version=package_version.group(1) if package_version else "",
        kernels=tuple(sorted(sections.get("kernels", "").split(), key=release_order)),
        kernel_packages=kernels,
        packages={name: version for name, version in installed.items() if not name.startswith("linux-image-")},
        outdated_programs=tuple(dict.fromkeys(sections.get("replaced", "").split())),
        failed_units=_parse_failed_units(sections.get("units", "")),
        reboot_required="required" in reboot,
        reboot_required_by=tuple(dict.fromkeys(word for word in reboot if word != "required")),
    )


def _parse_failed_units(text: str) -> tuple[str, ...] | None:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    if "@told" not in lines:  # the script prints this marker if systemctl succeeded
        return None
    return tuple(line.split()[0] for line in lines if line != "@told")


def release_order(release: str) -> tuple[tuple[int, int, str], ...]:
    """Return a sort key for kernel releases that puts 6.1.0-9 before 6.1.0-18."""
    return tuple((1, int(p), "") if p.isdecimal() else (0, 0, p) for p in re.split(r"(\d+)|[.\-+~]", release) if p)


def _parse_time_sync(sections: Mapping[str, str]) -> TimeSync:
    values = parse_key_values(sections.get("time", ""))
    tracking = sections.get("tracking", "").strip().split(",")
    source = values.get("ServerName", "")
    offset = None
    if len(tracking) == 14:  # `chronyc -c tracking`: field 2 is the source, field 5 the offset in seconds
        source = tracking[1] or source
        try:
            offset = float(tracking[4])
        except ValueError:
            offset = None
    synchronised = {"yes": True, "no": False}.get(values.get("NTPSynchronized", ""))
    return TimeSync(
        service=values.get("service", ""),
        synchronised=synchronised,
        zone=values.get("Timezone", ""),
        source=source,
        offset=offset,
    )


def parse_smart_report(node: str, result: Result) -> tuple[SmartData, ...]:
    """Parse the output of SMART_SCRIPT. Raises UnexpectedOutput if it is truncated."""
    return assess_disks(split_sections(node, result)).disks


def parse_updates(node: str, result: Result) -> AvailableUpdates:
    """Parse the output of UPDATES_SCRIPT. Raises UnexpectedOutput if it is truncated."""
    sections = dict(split_sections(node, result))
    now = lists_at = None
    for line in sections.get("lists", "").splitlines():
        name, _equals, value = line.partition("=")
        timestamp = as_count(value)
        if name == "now":
            now = timestamp
        elif name == "at" and timestamp is not None:
            lists_at = max(lists_at or 0, timestamp)
    text = sections.get("upgrade", "")
    summary = _APT_SUMMARY.search(text)
    needrestart_output = sections.get("needrestart", "")
    restart = _parse_needrestart(needrestart_output)
    unknown = AvailableUpdates(
        package_lists_fetched_at=lists_at,
        queried_at=now,
        services_to_restart=restart,
        needrestart_failed=restart is None and "@installed" in needrestart_output,
    )
    if summary is None:  # truncated output, interrupted dpkg or no apt
        error = next((line for line in text.splitlines() if line.startswith("E: ")), "")
        return replace(unknown, error=error.removeprefix("E: "))
    upgraded, newly_installed, _removed, held_back = map(int, summary.groups())
    rows = [match.groups(default="") for line in text.splitlines() if (match := _APT_INSTALL_LINE.match(line))]
    updates = tuple(
        PackageUpdate(package, installed, offered, security=bool(_SECURITY_PATTERN.search(origin)))
        for package, installed, offered, origin in rows
    )
    if len(updates) != upgraded + newly_installed:
        return unknown
    return replace(unknown, updates=updates, held_back_count=held_back)


def _parse_needrestart(text: str) -> tuple[str, ...] | None:
    """Parse the "NEEDRESTART-SVC: ssh.service" lines of `needrestart -b`."""
    if "@told" not in text.split():  # the script prints this marker if needrestart succeeded
        return None
    rows = (line.partition(": ") for line in text.splitlines())
    return tuple(value.strip() for name, _colon, value in rows if name == "NEEDRESTART-SVC")


def parse_devices(text: str) -> tuple[BlockDevice, ...]:
    """Parse `lsblk -J -b` and return the whole disks. Raises ValueError."""
    rows = json_rows(text, "blockdevices")
    disks = [row for row in rows if text_of(row, "type") == "disk" and not _PSEUDO_DEVICE.match(text_of(row, "path"))]
    return tuple(_parse_device(row) for row in disks)


def _parse_device(row: JsonRow) -> BlockDevice:
    descendants = list(_descendants(row, depth=0))
    mounts = [mount for device in (row, *descendants) for mount in _mount_points(device)]
    path, model, serial, bus, state = (text_of(row, key) for key in ("path", "model", "serial", "tran", "state"))
    rotating = None if row.get("rota") is None else row["rota"] in (True, "1", 1)
    read_only = row.get("ro") in (True, "1", 1)
    mounted = dict.fromkeys(mounts)
    kinds = dict.fromkeys(text_of(device, "type") for device in descendants)
    size = as_count(row.get("size"))
    return BlockDevice(
        path=path,
        size=size,
        model=model,
        serial=serial,
        transport=bus,
        rotating=rotating,
        read_only=read_only,
        state=state,
        mounts=tuple(mounted),
        stacked_device_types=tuple(kinds),
    )


def _descendants(row: JsonRow, depth: int) -> Iterator[JsonRow]:
    children = row.get("children")
    for child in children if isinstance(children, list) and depth < 20 else ():
        if isinstance(child, dict):
            yield child
            yield from _descendants(child, depth + 1)


def _mount_points(row: JsonRow) -> list[str]:
    several = row.get("mountpoints")
    mount_points = several if isinstance(several, list) else [row.get("mountpoint")]
    return [mount for mount in mount_points if isinstance(mount, str) and mount]


def parse_mounted(text: str, mounts: str, failed: str = "") -> tuple[MountedFileSystem, ...]:
    """Parse the script's `df` output, its "MOUNT OPTIONS" lines and the failed mounts. Raises ValueError."""
    lines = text.splitlines()
    if not lines or "Mounted on" not in lines[0]:
        raise ValueError(text[:80])
    options = dict(_parse_mount_options(line) for line in mounts.splitlines())
    failed_mounts = {unescape_mount_path(line) for line in failed.splitlines()}
    file_systems: dict[str, MountedFileSystem] = {}
    for line in lines[1:]:
        fields = line.split(None, 7)
        if len(fields) == 8:
            source, kind, *counts, mount = fields
            if kind == "overlay" and mount != "/":  # The root of a container, which repeats the usage of its disk.
                continue
            size, used, free, inodes, inodes_used = (as_count(value) for value in counts)
            read_only = not READ_ONLY_OPTIONS.isdisjoint(options[mount].split(",")) if mount in options else None
            file_systems[mount] = MountedFileSystem(
                source=source,
                type=kind,
                mount=mount,
                size=size,
                used=used,
                free=free,
                inodes=inodes or None,
                inodes_used=inodes_used,
                read_only=read_only,
                has_io_errors=mount in failed_mounts,
            )
    return tuple(file_systems[mount] for mount in sorted(file_systems))


def _parse_mount_options(line: str) -> tuple[str, str]:
    mount, _blank, options = line.partition(" ")
    return unescape_mount_path(mount), options


def parse_mdstat(text: str) -> tuple[RaidArray, ...]:
    """Parse /proc/mdstat. Values that it doesn't report are None."""
    arrays: list[RaidArray] = []
    blocks = re.split(r"\n(?=md\S+ : )", "\n" + text)
    for block in blocks:
        lines = block.strip().splitlines()
        head = _MDSTAT_ARRAY.match(lines[0]) if lines else None
        if head is None:
            continue
        name, state, read_only_note, level, members = head.groups()
        counted = _MDSTAT_MEMBERS.search(block)
        sync = _SYNC_PROGRESS.search(block)
        missing_members = counted.group(3).count("_") if counted else None
        progress = " ".join(part for part in (sync.groups() if sync else ()) if part)
        names = tuple(word.split("[")[0] + (" (F)" if "(F)" in word else "") for word in members.split())
        arrays.append(
            RaidArray(
                name=name,
                level=level or "",
                state=state + (read_only_note or ""),
                members=names,
                missing_members=missing_members,
                progress=progress,
            )
        )
    return tuple(arrays)


def parse_pools(text: str) -> tuple[RaidArray, ...]:
    """Parse `zpool list -H -o name,health`."""
    rows = (line.split("\t") for line in text.splitlines())
    return tuple(RaidArray(name=row[0], level="zfs", state=row[1]) for row in rows if len(row) == 2)
