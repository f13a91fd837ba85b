"""Find bricks that would stay offline after a reboot because their file system is not mounted again."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, ObstacleCause
from nasclustergui.subsystems.gluster.boot.plans import has_remedy, plan_mount_at_boot
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel


def check_mounts(
    pool: Pool, state: GlusterState, nodes: frozenset[str], cluster: str, job: Job
) -> Iterator[FailureEffect]:
    """Yield one predicted effect of the reboot for each reason why a mount would not be restored.

    Bricks that are already offline are skipped, since a reboot makes them no worse.
    """
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    running = (brick for volume in started for brick in volume.bricks if brick.online is not False or brick.hung)
    bricks = group_by_key((brick.node, brick) for brick in running if brick.node in nodes)
    obstacles_by_node, errors = query_in_parallel(
        bricks, lambda node: read_obstacles(pool, node, [brick.path for brick in bricks[node]], job)
    )
    for node, error in errors.items():
        title = _("It is unknown whether the bricks on {node} are mounted at boot").format(node=node)
        yield FailureEffect(Harm.UNKNOWN, title, error)
    for node, by_path in obstacles_by_node.items():
        pairs = [(obstacle, brick) for brick in bricks[node] for obstacle in by_path[brick.path]]
        by_explanation = group_by_key((explain_obstacle(obstacle), (obstacle, brick)) for obstacle, brick in pairs)
        for group in by_explanation.values():
            obstacle, _brick = group[0]
            yield _effect(obstacle, [brick for _obstacle, brick in group], node, cluster)


def _effect(obstacle: BootObstacle, bricks: Sequence[Brick], node: str, cluster: str) -> FailureEffect:
    title = ngettext(
        "Brick {bricks} would stay offline after the reboot",
        "Bricks {bricks} would stay offline after the reboot",
        len(bricks),
    )
    text, advice = explain_obstacle(obstacle)
    remedy = partial(plan_mount_at_boot, obstacle, node, cluster) if has_remedy(obstacle) else None
    return FailureEffect(
        Harm.OUTAGE,
        title.format(bricks=summarize_names([brick.name for brick in bricks])),
        text,
        advice,
        remedy_plan_factory=remedy,
    )


def explain_obstacle(obstacle: BootObstacle) -> tuple[str, str]:
    """Return the cause and the remedy, one sentence each."""
    texts = {
        ObstacleCause.NOT_CONFIGURED: (
            _("{target} is neither in /etc/fstab nor mounted by an enabled mount unit."),
            _("Add the file system to /etc/fstab."),
        ),
        ObstacleCause.NOAUTO: (_("{target} has the option noauto in /etc/fstab."), _("Remove that option.")),
        ObstacleCause.OTHER_SOURCE: (
            _("{target} is configured to mount {configured}, but something else is currently mounted there."),
            _("Correct its entry in /etc/fstab or its mount unit."),
        ),
        ObstacleCause.UNIT_DISABLED: (_("The mount unit {unit} is not enabled."), _("Run: systemctl enable {unit}")),
        ObstacleCause.UNIT_MASKED: (_("The mount unit {unit} is masked."), _("Run: systemctl unmask {unit}")),
        ObstacleCause.COVERED: (
            _("/etc/fstab mounts {subject} over the brick, whose files are currently on {target}."),
            _("Move the brick to that disk, or remove the entry."),
        ),
        ObstacleCause.VOLATILE: (
            _("{target} is an in-memory file system: its files are lost on reboot."),
            _("Replace the brick with one on a disk."),
        ),
        ObstacleCause.ZFS_CANMOUNT: (
            _("The ZFS dataset {source} is not mounted automatically."),
            _("Run: zfs set canmount=on {source}"),
        ),
        ObstacleCause.ZFS_SERVICE: (
            _("zfs-mount.service is not enabled, so nothing mounts {target}."),
            _("Run: systemctl enable zfs-mount.service zfs.target"),
        ),
        ObstacleCause.NOT_IN_CRYPTTAB: (
            _("{target} is on the encrypted device {subject}, which /etc/crypttab does not open at boot."),
            _("Add it to /etc/crypttab, with a key file and without noauto."),
        ),
        ObstacleCause.NEEDS_PASSPHRASE: (
            _("{target} is on {subject}, which is encrypted and asks for a passphrase at boot."),
            _("Configure a key file, or be at the console during the reboot."),
        ),
    }
    mount = obstacle.mount
    entry = mount.fstab_entry or mount.unit_entry
    values = {
        "target": mount.target,
        "source": mount.current_mount.source,
        "configured": entry.source if entry else "",
        "unit": mount.unit,
        "subject": obstacle.subject,
    }
    text, advice = texts[obstacle.cause]
    return text.format(**values), advice.format(**values)
