"""Open the stores of this node's stopped OSDs, and find out what Ceph last knew about them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from nascluster_node.commands import CommandError, run_command
from nascluster_node.mounts import mount_at

from nascluster_rescue import units
from nascluster_rescue.layout import POOL, RUNTIME, STORES, RescueError


class OpenStores(NamedTuple):
    """`was_down` says that Ceph had marked one of the OSDs down, so that the others may have gone on without it."""

    units: list[str]
    pool_id: int
    was_down: bool


def open_stores() -> OpenStores:
    """An OSD that cannot be opened is left out, since its placement groups may also be on another one."""
    started = []
    errors = []
    STORES.mkdir(mode=0o700, exist_ok=True)
    for osd, directory in units.daemon_directories("osd").items():
        try:
            started.append(_open_store(osd, directory))
        except RescueError as error:
            errors.append(str(error))
    if not started:
        raise RescueError("\n".join(errors))
    newest = max((*map(_last_osd_map, mounted_stores()), *_monitor_maps()), key=lambda osd_map: osd_map["epoch"])
    pool_id = next((pool["pool"] for pool in newest["pools"] if pool["pool_name"] == POOL), None)
    if pool_id is None:
        raise RescueError(f"This node's disks know no pool {POOL}.")
    with_pool = {store.name for store in mounted_stores() if any(store.glob(f"{pool_id}.*_head"))}
    was_down = any(not osd["up"] for osd in newest["osds"] if str(osd["osd"]) in with_pool)
    return OpenStores(started, pool_id, was_down)


def mounted_stores() -> list[Path]:
    return [path for path in sorted(STORES.glob("*")) if mount_at(path)]


def _open_store(osd: str, directory: Path) -> str:
    path = STORES / osd
    path.mkdir(exist_ok=True)
    # As the OSD does, it first completes the store's own journal.
    argv = ("ceph-objectstore-tool", "--no-mon-config", f"--data-path={directory}", "--op=fuse", f"--mountpoint={path}")
    unit = units.start_service(f"osd-{osd}", argv, partial(mount_at, path))
    run_command("mount", "--internal-only", "--options=remount,bind,ro", path)
    return unit


def _last_osd_map(store: Path) -> dict[str, Any]:
    names = (re.fullmatch(r"#-1:\w+:::osdmap\.(\d+):0#", path.name) for path in (store / "meta" / "all").iterdir())
    last = max(filter(None, names), key=lambda match: int(match[1]))
    return _decode_map(store / "meta" / "all" / last[0] / "data")


def _monitor_maps() -> Iterator[dict[str, Any]]:
    """Only a monitor learns that an OSD is down while it is. A node need not have one."""
    path = RUNTIME / "osdmap"
    for directory in units.daemon_directories("mon").values():
        owner = directory.stat()
        try:
            run_command("ceph-monstore-tool", directory, "get", "osdmap", "--", "--out", path)
            yield _decode_map(path)
        except CommandError:
            continue
        finally:  # Opening the database has created files.
            run_command("chown", "--recursive", f"{owner.st_uid}:{owner.st_gid}", directory / "store.db")


def _decode_map(path: Path) -> dict[str, Any]:
    return dict(json.loads(run_command("osdmaptool", "--dump=json", path).text))
