"""Problems of volumes on which quotas stop writes."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import GlusterState, ReachedQuota, Volume
from nasclustergui.subsystems.gluster.quota.blocked_heals import (
    blocked_heals_advice,
    blocked_heals_text,
    can_quota_block_heals,
)


def quota_problems(volume: Volume) -> Iterator[Problem]:
    show_quotas = Action("gluster.quota", volume.name, _("Show quotas"))
    for reached in volume.quota.reached_limits:
        yield _reached_limit_problem(volume, reached, show_quotas)
    if nodes := volume.quota.nodes_without_daemon:
        yield volume_problem(
            volume,
            key="writes/quotad",
            severity=Severity.CRITICAL,
            title=_("Volume {volume}: the quota daemon is not running on {nodes}"),
            text=_(
                "It has stopped or could not open its socket. "
                "Writes to directories with a limit hang, or do not reach the bricks there."
            ),
            advice=(_("Start the volume with “force”, which starts the daemon."),),
            action=Action("gluster.start-quota-daemon", volume.name, _("Start quota daemon…")),
            urgency=Urgency.SERVICE_OUTAGE,
            nodes=summarize_names(nodes),
        )
    if volume.quota.read_error:
        yield volume_problem(
            volume,
            key="quota-unknown",
            severity=Severity.UNKNOWN,
            title=_("Volume {volume}: quota usage is unknown"),
            text=volume.quota.read_error,
            advice=(),
            action=show_quotas,
        )


def blocked_heals_problem(volume: Volume, state: GlusterState) -> Problem | None:
    if not volume.quota.is_inspected or not can_quota_block_heals(volume, state):
        return None
    return volume_problem(
        volume,
        key="anonymous-inode",
        severity=Severity.WARN,
        title=_("Volume {volume}: quotas can block heals"),
        text=blocked_heals_text(),
        advice=(blocked_heals_advice(volume),),
        action=Action("gluster.unblock-heals", volume.name, _("Unblock heals…")),
    )


def _reached_limit_problem(volume: Volume, reached: ReachedQuota, action: Action) -> Problem:
    if reached.is_object_limit:
        text = _("The limit is {limit} files and directories. Creating another one fails with “Disk quota exceeded”.")
        text = text.format(limit=format_count(reached.limit))
    else:
        text = _("The limit is {limit}. Writes fail with “Disk quota exceeded”.")
        text = text.format(limit=format_size(reached.limit))
    advice = (_("Raise the limit, or delete files and empty any recycle bins."),)
    if reached.path != "/":
        path = printable(reached.path)
        title = _("Volume {volume}: {path} has reached its quota")
        return volume_problem(
            volume,
            key=f"quota{path}",
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=advice,
            action=action,
            path=path,
        )
    title = (
        _("Volume {volume} has reached its quota: clients cannot create files")
        if reached.is_object_limit
        else _("Volume {volume} has reached its quota: clients cannot write")
    )
    return volume_problem(
        volume,
        key="writes/quota",
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=advice,
        action=action,
        urgency=Urgency.SERVICE_OUTAGE,
    )
