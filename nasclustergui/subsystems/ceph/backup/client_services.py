"""Restore CephFS and the S3 gateways, once the placement groups are active. No I/O."""

import json
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import unit_is_active
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystem.backup import RestoreTarget
from nasclustergui.subsystems.ceph.backup.model import MonitorData
from nasclustergui.subsystems.ceph.cephfs import server_steps
from nasclustergui.subsystems.ceph.gateways import model as gateways
from nasclustergui.subsystems.ceph.rebuild.plans import start_daemon_step

_PACKAGES = {"mds": server_steps.PACKAGE, "radosgw": gateways.PACKAGE}
# The flags of an MDS map, from src/include/ceph_fs.h
_NOT_JOINABLE = 1 << 0
_ALLOW_SNAPS = 1 << 1
_ALLOW_STANDBY_REPLAY = 1 << 5
_NUMERIC_SETTINGS = ("max_file_size", "session_timeout", "session_autoclose", "standby_count_wanted")


class SavedDaemon(NamedTuple):
    node: str
    kind: str
    name: str

    @property
    def unit(self) -> str:
        return f"ceph-{self.kind}@{self.name}"


def can_recover_file_system(data: MonitorData) -> bool:
    """Ceph documents the recovery only for a single file system with one active metadata server."""
    ranks = [(entry["mdsmap"]["max_mds"], entry["mdsmap"]["in"]) for entry in data.file_system_maps]
    return ranks == [(1, [0])] and bool(data.key("client.admin"))


def restored_daemons(target: RestoreTarget, data: MonitorData) -> Iterator[SavedDaemon]:
    """Gateways that were set up by hand are left out, because they may need files that the backup lacks."""
    for node, saved in target.saved.items():
        for unit in saved.facts.get("daemon", ()):
            kind, _at, name = unit.removeprefix("ceph-").partition("@")
            is_own_gateway = kind == "radosgw" and name.startswith(f"rgw.{gateways.GATEWAY_GROUP}.")
            is_usable_server = kind == "mds" and (can_recover_file_system(data) or not data.file_systems)
            if (is_own_gateway and data.s3_settings) or is_usable_server:
                yield SavedDaemon(node, kind, name)


def package_steps(target: RestoreTarget, data: MonitorData) -> Iterator[Step]:
    for node, kind in dict.fromkeys((daemon.node, daemon.kind) for daemon in restored_daemons(target, data)):
        if _PACKAGES[kind] not in target.saved[node].packages:  # Earlier releases did not note them.
            yield install_step(node, [_PACKAGES[kind]])


def client_service_steps(target: RestoreTarget, data: MonitorData, admin_node: str) -> Iterator[Step]:
    if can_recover_file_system(data):
        saved = json.dumps(_describe_file_system(data.file_system_maps[0]))
        argv = ("python3", "-I", "-c", resource_text("ceph", "recover_file_system.py"), saved)
        command = Command(argv, stdin_secret=data.key("client.admin"))
        title = _("Recreate the file system {name} from its pools").format(name=data.file_systems[0])
        yield from target.progress.once("ceph-file-system", title, admin_node, command)
    starts = (
        start_daemon_step(daemon.node, daemon.kind, daemon.name).with_postconditions(unit_is_active(daemon.unit))
        for daemon in restored_daemons(target, data)
    )
    yield from in_parallel(_("Start the metadata servers and gateways"), starts)


def _describe_file_system(entry: Mapping[str, Any]) -> dict[str, object]:
    mds_map = entry["mdsmap"]
    return {
        "id": entry["id"],
        "name": mds_map["fs_name"],
        "metadata_pool": mds_map["metadata_pool"],
        "data_pool": mds_map["data_pools"][0],
        "had_second_rank": bool(mds_map["stopped"]),
        "settings": {
            **{name: mds_map[name] for name in _NUMERIC_SETTINGS},
            "allow_new_snaps": bool(mds_map["flags"] & _ALLOW_SNAPS),
            "allow_standby_replay": bool(mds_map["flags"] & _ALLOW_STANDBY_REPLAY),
            "joinable": not mds_map["flags"] & _NOT_JOINABLE,  # Last, since a server then starts
        },
    }
