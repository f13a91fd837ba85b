"""Switch a brick's file system between synchronous and cached writes."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path

from nascluster_node import glusterd
from nascluster_node.commands import run_command
from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredBrick, own_uuid, read_fields, volume_directory

from nascluster_guard.bricks import BrickMount
from nascluster_guard.processes import PROCESS_DIRECTORY

FSTAB = Path("/etc/fstab")
_MOUNTED_BY_GLUSTERD = re.compile(r"(/var)?/run/gluster/snaps/")


def remount(mount: BrickMount, option: str) -> None:
    run_command("mount", "--options-source=mtab", "--options", f"remount,{option}", mount.path)


def has_inherited_sync(brick: StoredBrick, mount: BrickMount) -> bool:
    """Return whether a restored or cloned brick is synchronous only because its snapshot was taken under restriction.

    glusterd stores the options of the original's mount, and uses them at each boot. An administrator who wants
    synchronous bricks says so in fstab.
    """
    if not (mount.is_synchronous and _MOUNTED_BY_GLUSTERD.match(mount.path)):
        return False
    records = map(read_fields, volume_directory(brick.volume).glob("bricks/*"))
    own_records = (record for record in records if (record.get("uuid"), record.get("path")) == (brick.peer, brick.path))
    is_stored = any("sync" in record.get("mnt-opts", "").split(",") for record in own_records)
    return is_stored and "sync" not in _configured_options(mount.file_system)


def remove_stored_sync() -> None:
    """Correct the stored options of snapshots, clones and restored volumes, unless glusterd is using its records.

    A remount is not enough: XFS adds `wsync` to `sync`, and keeps that until it is unmounted.
    """
    if _is_glusterd_running():
        return
    uuid = own_uuid()
    for file in (*glusterd.STORE.glob("vols/*/bricks/*"), *glusterd.STORE.glob("snaps/*/*/bricks/*")):
        record = read_fields(file)
        if record.get("uuid") != uuid or not _MOUNTED_BY_GLUSTERD.match(record.get("path", "")):
            continue
        configured = _configured_options(record.get("fs-type", ""))
        unwanted = set() if "sync" in configured else {"sync", "wsync"} - configured
        stored = record.get("mnt-opts", "").split(",")
        is_text = all(value.isprintable() for value in record.values())  # A path that is not UTF-8 would be changed.
        if is_text and unwanted.intersection(stored):
            record["mnt-opts"] = ",".join(option for option in stored if option not in unwanted)
            replace_file(file, (f"{name}={value}\n" for name, value in record.items()), mode=0o600)


def _is_glusterd_running() -> bool:
    for name in PROCESS_DIRECTORY.glob("[0-9]*/comm"):
        with suppress(OSError):
            if name.read_bytes() == b"glusterd\n":
                return True
    return False


def _configured_options(file_system: str) -> set[str]:
    """Return all options that fstab has for this type of file system."""
    entries = (line.partition("#")[0].split() for line in FSTAB.read_text("utf-8", "replace").splitlines())
    options = (entry[3] for entry in entries if len(entry) > 3 and entry[2] in (file_system, "auto"))
    return {option for text in options for option in text.split(",")}
