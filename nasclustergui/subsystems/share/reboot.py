"""Check that a share node will serve again after a reboot."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import Effect, Harm
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model import ShareNode, ShareState
from nasclustergui.subsystems.share.mounts import MOUNT_ROOT, mount_unit
from nasclustergui.subsystems.share.nfs.impact import nfs_boot_effects

# The arguments are the service's possible units, separated by spaces, and then the mount points.
_MISSING_AT_BOOT = f"""
enabled() {{ for unit; do systemctl is-enabled -- "$unit" 2>/dev/null | grep -qx enabled && return; done; }}
enabled pacemaker && exec echo @end
enabled $1 || echo "@missing ${{1%% *}}"
shift
for path; do
  name=$(systemd-escape --path "$path")
  volume=${{path#{MOUNT_ROOT}/}}
  findmnt --fstab --mountpoint "$path" >/dev/null ||
    enabled "{mount_unit("$volume")}" "$name.mount" "$name.automount" || echo "@missing $path"
done
echo @end
"""


def check_reboot(
    state: ShareState, manager: ShareManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[Effect]:
    yield from nfs_boot_effects(state.nfs, nodes)
    for node in state.nodes:
        if node.name in nodes and (node.ctdb_running or node.smbd_running):
            command = shell(_MISSING_AT_BOOT, "ctdb" if node.ctdb_running else "smbd smb", *_needed_mounts(state, node))
            result = manager.nodes[node.name].run(command.as_read_only(), job)
            for name in require_tagged_lines(node.name, result).get("missing", ()):
                yield Effect(
                    Harm.OUTAGE,
                    _("{name} would not start again on {node}").format(name=name, node=node.name),
                    text=_("Nothing brings it up at boot."),
                    todo=_("Enable its systemd unit or, for a mount, add it to /etc/fstab."),
                )


def _needed_mounts(state: ShareState, node: ShareNode) -> list[str]:
    paths = [share.path for share in state.shares if node.name in share.nodes and not share.uses_libgfapi]
    if state.ctdb:
        paths.append(state.ctdb.cluster_lock)
    return sorted({mount.path for mount in map(node.mount_of, paths) if mount})
