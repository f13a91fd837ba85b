"""Read how paths on a node are mounted, and what restores these mounts at boot."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import run_tagged_script, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.gluster.boot.model import (
    BootObstacle,
    MountEntry,
    MountFacts,
    ObstacleCause,
    find_obstacles,
)
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    translate_parse_errors,
    unexpected_output_error,
)
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output

MAX_MOUNT_CHAIN = 8
TAGS = ("UUID", "LABEL", "PARTUUID", "PARTLABEL")
TaggedLines = Mapping[str, list[str]]  # first word → the rest of each line that starts with that word

SCRIPT = load_script("gluster", "boot_mounts.sh")


def read_obstacles(
    pool: Pool, node: str, paths: Sequence[str], job: Job, *, expects_snapshots: bool = False
) -> dict[str, list[BootObstacle]]:
    """Return the boot obstacles of each path, following bind mounts and loop devices. Raises a NasError.

    With `expects_snapshots`, logical volumes are judged as if they already had one.
    """
    obstacles_by_path: dict[str, list[BootObstacle]] = {path: [] for path in paths}
    pending = {path: path for path in paths}  # original path → next path in its chain of mounts
    for _link in range(MAX_MOUNT_CHAIN):
        if not pending:
            break
        command = shell(SCRIPT, *pending.values(), timeout=15.0 + len(pending))
        mounts = pool.query_node(node, command, lambda answer: parse_mounts(answer, len(pending)), job)
        for path, mount in zip(list(pending), mounts, strict=True):
            obstacles_by_path[path] += _read_mount_obstacles(
                pool.nodes[node], mount, job, expects_snapshots=expects_snapshots
            )
            if mount.required_path and mount.required_path != mount.target:
                pending[path] = mount.required_path
            else:
                del pending[path]
    return obstacles_by_path


def _read_mount_obstacles(
    node: Node, mount: MountFacts, job: Job, *, expects_snapshots: bool
) -> Iterator[BootObstacle]:
    if (source := mount.current_mount.source).startswith("/dev/dm-") and mount.target != "/":
        tags = run_tagged_script(node, job, load_compact_script("gluster", "logical_volume.sh"), source)
        mount = replace(mount, logical_volume=_first_value(tags, "name"), twins=tuple(tags.get("twin", ())))
    yield from find_obstacles(mount, expects_snapshots=expects_snapshots)
    script = load_compact_script("reboot", "analyze.sh", "next_start_storage.sh")
    for device in mount.encrypted_devices:
        if "prompts" in run_tagged_script(node, job, script, "volume", device):
            yield BootObstacle(ObstacleCause.NEEDS_PASSPHRASE, mount, device)


def parse_mounts(answer: GlusterResponse, expected: int) -> list[MountFacts]:
    """Parse the facts for each path, in order. Raises CommandFailed or UnexpectedOutput."""
    text = checked_script_output(answer)
    common, *sections = (_group_by_tag(section) for section in re.split(r"^@\n", text, flags=re.MULTILINE))
    if not text.endswith("end\n") or len(sections) != expected or not all("mount" in part for part in sections):
        raise unexpected_output_error(answer, _("the output is incomplete"))
    with translate_parse_errors(answer):
        return [_mount_facts(section, common) for section in sections]


def _mount_facts(section: TaggedLines, common: TaggedLines) -> MountFacts:
    target, fstype, options, fsroot, device_number, *tags = _columns(section["mount"][0])
    unit = _settings(section, "unit")
    unit_file = _settings(section, "unit_file")
    unit_entry = None
    if "What" in unit_file:
        unit_entry = _entry(unit_file["What"], unit_file.get("Type", ""), unit_file.get("Options", ""))
    entries = [_columns(line) for line in common.get("entries", ())]
    return MountFacts(
        path=_first_value(section, "path"),
        target=target,
        current_mount=_entry(_first_value(section, "source"), fstype, options),
        fsroot=fsroot,
        bind_source_path=_origin(target, fsroot, device_number, common),
        tags={name: value for name, value in zip(TAGS, tags, strict=True) if value},
        backing_file=_first_value(section, "backing_file"),
        fstab_entry=_entry(*_columns(section["fstab"][0])) if "fstab" in section else None,
        unit_entry=unit_entry,
        configured_path=_first_value(section, "configured"),
        is_configured_path_mounted="same_directory" in section,
        fstab_targets=tuple(
            point for point, *rest in entries if point.startswith("/") and _entry(*rest).mounts_automatically
        ),
        unit=unit.get("Id", ""),
        unit_file_state=unit.get("UnitFileState", ""),
        automount_unit_file_state=_first_value(section, "automount"),
        pulled_in_by=frozenset(f"{unit.get('WantedBy', '')} {unit.get('RequiredBy', '')}".split()),
        zfs_properties=_settings(section, "zfs"),
        encrypted_devices=tuple(name for name in section.get("crypt", ()) if name not in common.get("root_crypt", ())),
        crypttab=dict(_crypttab_entry(line) for line in common.get("crypttab", ())),
    )


def _origin(target: str, fsroot: str, device_number: str, common: TaggedLines) -> str:
    """Return the path at which an earlier mount of the same file system shows the directory mounted at `target`."""
    for line in common.get("mounts", ()):
        number, other_target, other_root = _columns(line)
        if other_target == target and number == device_number:
            break
        if number == device_number and PurePosixPath(fsroot).is_relative_to(other_root):
            return str(PurePosixPath(other_target) / PurePosixPath(fsroot).relative_to(other_root))
    return ""


def _crypttab_entry(line: str) -> tuple[str, tuple[str, ...]]:
    name, _device, _key, options = [*line.split(), "", "", ""][:4]
    return name, tuple(options.split(","))


def _entry(source: str, fstype: str, options: str) -> MountEntry:
    return MountEntry(source, fstype, tuple(option for option in options.split(",") if option))


def _group_by_tag(section: str) -> TaggedLines:
    parts = (line.partition(" ") for line in section.splitlines())
    return group_by_key((key, rest) for key, _space, rest in parts if rest)


def _first_value(lines: TaggedLines, key: str) -> str:
    return lines[key][0] if key in lines else ""


def _settings(lines: TaggedLines, key: str) -> dict[str, str]:
    parts = (line.partition("=") for line in lines.get(key, ()))
    return {name: value for name, _equals, value in parts}


def _columns(line: str) -> list[str]:
    """Split a line of `findmnt --raw`, which writes unsafe bytes as \\xNN."""

    def decode(escapes: re.Match[str]) -> str:
        return bytes.fromhex(escapes[0].replace("\\x", "")).decode("utf-8", "surrogateescape")

    return [re.sub(r"(?:\\x[0-9a-f]{2})+", decode, column) for column in line.split(" ")]
