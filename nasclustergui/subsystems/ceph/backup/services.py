"""What a cluster backup saves of Ceph."""

import json
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.machines.service_catalog import CEPH
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.backup.restore import read_restore_steps
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.steps import CRASH_KEYRING
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE

_OWN_KEYRINGS = """for kind in mgr mds radosgw; do
  [ ! -d /var/lib/ceph/$kind ] || chown -R ceph:ceph /var/lib/ceph/$kind
done"""
_QUERIES = {
    "monitors.json": ("mon", "dump"),
    "osds.json": ("osd", "dump"),
    "managers.json": ("mgr", "dump"),
    "file-systems.json": ("fs", "dump"),
    "keys.json": ("auth", "ls"),
    "config.json": ("config", "dump"),
    "config-keys.json": ("config-key", "dump"),
}


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="ceph",
        title=CEPH.title,
        stage=RebuildStage.STORAGE,
        paths=("/etc/ceph", "/etc/default/ceph", "/var/lib/ceph/bootstrap-*", "/var/lib/ceph/*/*/keyring"),
        excluded_paths=(CRASH_KEYRING,),  # The restore fetches it, together with the settings that it needs.
        packages=(*CEPH.packages, "ceph-common", "ceph-volume", "lvm2", "ceph-mds", "radosgw", "nftables"),
        ports=(CEPH,),
        in_use_test=f"test -e {CONFIGURATION_FILE}",
        facts_script=_facts_script(),
        finish_script=_OWN_KEYRINGS,
        is_required=True,
        read_data=_read_monitor_data,
        read_steps=read_restore_steps,
    )


def _facts_script() -> str:
    """The daemons get another tag, because the restore would start all active units at once."""
    script = load_compact_script("ceph", "backup_facts.sh", "find_daemons.sh")
    return script.replace("@active", "@daemon")


def backup_items(state: CephState) -> Iterator[str]:
    return (f"{osd.name} ({osd.uuid[:8]})" for osd in state.osds)


def _read_monitor_data(cluster: Cluster, job: Job) -> dict[str, str]:
    with closing(CephManager(cluster)) as manager:
        node = cluster.nodes[manager.read(job).admin_node]
    data = {}
    for name, words in _QUERIES.items():
        command = commands.ceph(cluster.profile.ceph, *words, *commands.JSON_FORMAT, timeout=120.0)
        result = node.run(replace(command, include_in_recording=False, read_only=True), job)
        try:
            data[name] = json.dumps(json.loads(result.stdout))
        except ValueError:  # The output may contain keys.
            raise unexpected_output_error(node.name, replace(result, stdout=""), hint=result.stderr[-300:]) from None
    return data
