"""Parse the snapshot that resources/drbd/snapshot.pl prints on a node."""

import posixpath
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from pathlib import PurePosixPath

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.machines.scripts import parse_tagged_lines, unexpected_output_error
from nasclustergui.subsystems.drbd.config.model import ResourceConfig
from nasclustergui.subsystems.drbd.config.parse import Configuration, parse_configuration
from nasclustergui.subsystems.drbd.config.running import parse_running_configs
from nasclustergui.subsystems.drbd.config.syntax import decode_configuration
from nasclustergui.subsystems.drbd.events2 import (
    END_OF_INITIAL_STATE,
    DeviceDetails,
    parse_proc_progress,
    parse_proc_roles,
    parse_replicas,
)
from nasclustergui.subsystems.drbd.generations import parse_generation_ids
from nasclustergui.subsystems.drbd.kernel_log import with_history
from nasclustergui.subsystems.drbd.model import ClusterManager, DrbdNode, Mount, Replica

CONFIGURED_TARGET = "drbd-configured.target"  # Since drbd-utils 9.31, it is what starts the enabled resources.
_DRBD_MAJOR = "147"
_STATE_OPTIONS = ("rw", "ro", "seclabel", "emergency_ro", "shutdown")  # Not to be repeated when mounting elsewhere

Tags = Mapping[str, list[str]]


@dataclass(frozen=True)
class NodeSnapshot:
    """What one node reported.

    Attributes:
        replicas: The resources that are up, by name.
        resources_by_manager: The names of the resources that each running cluster manager controls.
        enabled_units: The DRBD units and init scripts that start at boot.
        unmasked_configs: The resources with their shared secrets, which are only compared and never enter the state.
        running_configs: The options with which DRBD 9 runs each resource.
        not_started_by_reactor: The resources with `adjust-resource-on-start = false`.
    """

    node: DrbdNode
    replicas: Mapping[str, Replica] = field(default_factory=dict)
    resources_by_manager: Mapping[ClusterManager, Sequence[str]] = field(default_factory=dict)
    enabled_units: frozenset[str] = frozenset()
    unmasked_configs: Mapping[str, ResourceConfig] = field(default_factory=dict, repr=False)
    running_configs: Mapping[str, ResourceConfig] = field(default_factory=dict)
    not_started_by_reactor: Sequence[str] = ()
    config_files: tuple[str, ...] = ()

    def running_managers(self, resource: str) -> tuple[ClusterManager, ...]:
        return tuple(manager for manager, names in self.resources_by_manager.items() if resource in names)

    def boot_managers(self, resource: str) -> tuple[ClusterManager, ...]:
        """Return the managers that bring the resource up. The reboot check examines the units of running daemons."""
        managers = set(self.running_managers(resource))
        if resource in self.not_started_by_reactor:
            managers.discard(ClusterManager.REACTOR)
        config = self.node.config(resource)
        if config and config.written_by_linstor and "linstor-satellite.service" in self.enabled_units:
            managers.add(ClusterManager.LINSTOR)
        return tuple(sorted(managers))

    def starts_at_boot(self, resource: str) -> bool:
        units = {"drbd", "drbd.service", f"drbd@{resource}.target", f"drbd@{resource}.service"}
        return bool(units & self.enabled_units)


def parse_snapshot(node: str, result: Result) -> NodeSnapshot:
    """Parse the output of snapshot.pl. Raises UnexpectedOutput if it is incomplete."""
    tags = defaultdict(list, parse_tagged_lines(result))
    if not tags or (any(tags["version"]) and END_OF_INITIAL_STATE not in tags["event"]):
        raise _unreadable_error(node, result, tags)
    try:
        return _parse_tags(node, tags)
    except LookupError, ValueError, OverflowError:
        raise _unreadable_error(node, result, tags) from None


def _unreadable_error(node: str, result: Result, tags: Tags) -> UnexpectedOutput:
    without_files = replace(result, stdout="\n".join(tags["event"]))  # The files contain shared secrets.
    return unexpected_output_error(node, without_files, hint=_("Check that Perl and drbd-utils are installed there."))


def _parse_tags(name: str, tags: Tags) -> NodeSnapshot:
    configuration = _parse_files(tags["file"], hostname=tags["hostname"][0])
    addresses = {ip_address(address) for address in tags["address"]}
    node = DrbdNode(
        name=name,
        hostname=tags["hostname"][0],
        addresses=tuple(sorted(str(ip) for ip in addresses if not ip.is_loopback and not ip.is_link_local)),
        module_version=tags["version"][0],
        lacks_module=bool(tags["no_module"]),
        has_utils=bool(tags["utils"]),
        configs=configuration.resources,
        config_errors=configuration.errors,
    )
    booted_at = float(tags["booted"][0])
    replicas = {
        resource: with_history(resource, replica, tags["kernel"], booted_at)
        for resource, replica in parse_replicas(name, tags["event"], _parse_details(tags)).items()
    }
    return NodeSnapshot(
        node=node,
        replicas=replicas,
        resources_by_manager={manager: tags[manager] for manager in ClusterManager},
        enabled_units=_parse_enabled_units(tags["enabled"]),
        unmasked_configs=configuration.unmasked_resources,
        running_configs=parse_running_configs(tags["running"]),
        not_started_by_reactor=tags["not_started_by_reactor"],
        config_files=configuration.files,
    )


def _parse_enabled_units(links: Sequence[str]) -> frozenset[str]:
    if CONFIGURED_TARGET not in map(posixpath.basename, links):
        links = [link for link in links if f"/{CONFIGURED_TARGET}.wants/" not in link]
    return frozenset(re.sub(r"^S\d+", "", posixpath.basename(link)).replace(r"\x2d", "-") for link in links)


def _parse_files(lines: Iterable[str], hostname: str) -> Configuration:
    """Parse the configuration files, the first of which is the main one."""
    files: dict[str, str | None] = {}
    for line in lines:
        encoded_path, _space, content = line.partition(" ")
        path = posixpath.normpath(bytes.fromhex(encoded_path).decode(errors="replace"))
        files[path] = None if content == "-" else decode_configuration(bytes.fromhex(content))

    def find_files(folder: str, pattern: str) -> dict[str, str | None]:
        absolute = posixpath.normpath(posixpath.join(folder, pattern))
        if absolute in files:
            return {absolute: files[absolute]}
        return {path: text for path, text in files.items() if PurePosixPath(path).match(absolute)}

    main_file = next(iter(files), None)
    return parse_configuration(main_file, files[main_file], find_files, hostname) if main_file else Configuration()


def _parse_details(tags: Tags) -> DeviceDetails:
    mounts = defaultdict(list)
    read_only_paths = {posixpath.normpath(unescape_mount_path(path)) for path in tags["read_only"]}
    for minor, mount in map(_parse_mount, tags["mount"]):
        mounts[minor].append(replace(mount, is_read_only_in_fstab=mount.path in read_only_paths))
    holders = defaultdict(list)
    for line in tags["holder"]:
        number, holder = line.split(" ", 1)
        holders[int(number)].append(holder)
    generations = {tuple(words[:3]): parse_generation_ids(words[-1]) for words in map(str.split, tags["generations"])}
    error_counts = (line.partition(" ") for line in tags["ext4_errors"])
    proc_text = "\n".join(tags["proc"])
    return DeviceDetails(
        mounts=mounts,
        holders=holders,
        ext4_errors={int(minor): int(count or 0) for minor, _space, count in error_counts},
        progress=parse_proc_progress(proc_text),
        roles=parse_proc_roles(proc_text),
        generations=generations,
        members={resource: int(mask, 16) for resource, mask in map(str.split, tags["members"])},
    )


def _parse_mount(line: str) -> tuple[int, Mount]:
    """Parse a line of /proc/self/mountinfo into the DRBD minor number and the mount."""
    mount_fields, file_system_fields = line.split(" - ", 1)
    device_number, root, path, mount_options = mount_fields.split(" ")[2:6]
    file_system, source, file_system_options = file_system_fields.split(" ")[:3]
    major, minor = device_number.split(":")
    if major != _DRBD_MAJOR:  # Btrfs reports an anonymous device.
        minor = source.removeprefix("/dev/drbd")
    own_options = [option for option in file_system_options.split(",") if option not in _STATE_OPTIONS]
    options = ",".join([mount_options, *own_options])
    return int(minor), Mount(unescape_mount_path(path), file_system, options=options, root=unescape_mount_path(root))
