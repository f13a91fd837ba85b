"""The problems of snapshot schedules and size limits on failover volumes."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.core.snapshot_schedules import describe_schedule
from nasclustergui.subsystems.share.config.parameters import size_limit, user_limit
from nasclustergui.subsystems.share.config.subvolumes import needs_maintenance, share_schedules, share_subvolume
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState

_UNIT = "nascluster-subvolumes.service"
_FIRST_VERSION_FOR_HOMES = 2  # The snapshots of an earlier program lack home folders that are subvolumes.


def subvolume_problems(state: ShareState) -> Iterator[Problem]:
    for node in nodes_without_maintenance(state):
        yield Problem(
            key=f"share/nodes/{node}/subvolumes",
            severity=Severity.WARN,
            title=_("{node} lacks the timer for snapshots and size limits").format(node=node),
            text=_("While it holds a failover volume, no scheduled snapshots are taken and no limits are restored."),
            advice=(_("Run “cluster upgrade”, or enforce it on the Drift page."),),
            action=Action("share.nodes", subject=node, label=_("Show node")),
            subject=node,
            silenced_with_nodes=(node,),
        )
    for volume in state.failover_volumes.values():
        shares = state.shares_on(volume.share_volume)
        if volume.subvolumes is not None:
            for share in shares:
                yield from _snapshot_problems(state, volume, share)
                yield from _thinning_problems(state, volume, share)
                yield from _limit_problems(state, volume, share)
        elif (report := volume.subvolume_report) and report.error and any(map(share_schedules, shares)):
            yield Problem(
                key=f"{failover_volume_path(volume.name)}/snapshots",
                severity=Severity.UNKNOWN,
                title=_("The snapshots on {volume} cannot be read").format(volume=volume.name),
                text=report.error,
                advice=(_("Check the load of the node, and the SSH connection to it."),),
                action=Action("share.failover", subject=volume.name, label=_("Show volume")),
                subject=volume.name,
            )


def nodes_without_maintenance(state: ShareState) -> list[str]:
    """Return the nodes that are known to lack the running program, although a share needs it."""
    volumes = (
        volume
        for volume in state.failover_volumes.values()
        if any(map(needs_maintenance, state.shares_on(volume.share_volume)))
    )
    lacking = set()
    for volume in volumes:
        needed = _FIRST_VERSION_FOR_HOMES if any(map(user_limit, state.shares_on(volume.share_volume))) else 1
        reports = ((node, agent.subvolume_report) for node, agent in volume.agents.items())
        lacking |= {node for node, report in reports if report and not report.error and report.program_version < needed}
    return sorted(lacking)


def _show_action(share: SmbShare) -> Action:
    return Action("share.smb", subject=share.name, label=_("Show share"))


def _snapshot_problems(state: ShareState, volume: FailoverVolume, share: SmbShare) -> Iterator[Problem]:
    subvolume = share_subvolume(state, share)
    schedules = share_schedules(share)
    overdue = [each for period, each in schedules.items() if not subvolume or period not in subvolume.current_periods]
    advice = _("It is tried again every minute. The log of {unit} on {node} shows more.")
    advice = advice.format(unit=_UNIT, node=volume.holder)
    if schedules and subvolume and subvolume.schedule_error:
        title = _("A snapshot schedule of share {name} failed")
        text = subvolume.schedule_error
    elif overdue:
        title = _("A scheduled snapshot of share {name} is overdue")
        text = _("Schedule: {schedule}.").format(schedule=describe_schedule(overdue[0]))
    elif "shadow_copy2" in share.vfs_modules and not (subvolume and subvolume.snapshots):
        title = _("Share {name} has no previous versions")
        text = _("It has no snapshots.")
        advice = _("Schedule snapshots, or turn off previous versions.")
    else:
        return
    yield Problem(
        key=f"share/smb/{share.name}/snapshots",
        severity=Severity.WARN,
        title=title.format(name=share.name),
        text=text,
        advice=(advice,),
        action=_show_action(share),
        subject=share.name,
        caused_by_problems=(f"share/nodes/{volume.holder}/subvolumes",) if schedules else (),
    )


def _thinning_problems(state: ShareState, volume: FailoverVolume, share: SmbShare) -> Iterator[Problem]:
    subvolume = share_subvolume(state, share)
    if subvolume and (count := subvolume.thinned_count) and share_schedules(share):
        text = ngettext(
            "{n} scheduled snapshot was deleted early, so that clients can still save.",
            "{n} scheduled snapshots were deleted early, so that clients can still save.",
            count,
        )
        yield Problem(
            key=f"share/smb/{share.name}/thinned",
            severity=Severity.WARN,
            title=_("Share {name} has lost its oldest snapshots for lack of space").format(name=share.name),
            text=join_sentences(text.format(n=count), _("This is shown for a day.")),
            advice=(_("Add space, or let the schedules keep fewer snapshots."),),
            action=Action("storage.add-space", subject=volume.name, label=_("Add space…")),
            subject=share.name,
        )


def unenforced_limit_reason(state: ShareState, share: SmbShare) -> str:
    """Return why btrfs is known not to enforce the share's size limit, or ""."""
    subvolume = share_subvolume(state, share)
    if subvolume is None or not size_limit(share):
        return ""
    if subvolume.quota is None:
        return _("The volume's quotas are off.")
    if not subvolume.quota.limit:
        return _("Its subvolume has no limit.")
    return "" if subvolume.quota.is_enforced else _("btrfs has to count the volume's files again.")


def _limit_problems(state: ShareState, volume: FailoverVolume, share: SmbShare) -> Iterator[Problem]:
    if reason := unenforced_limit_reason(state, share):
        report = volume.subvolume_report
        yield Problem(
            key=f"share/smb/{share.name}/size/unenforced",
            severity=Severity.BUSY if volume.is_briefly_recounting else Severity.WARN,
            title=_("The size limit of share {name} is not enforced").format(name=share.name),
            text=join_sentences(reason, report.limit_error if report else ""),
            advice=(
                _("Within a minute, the holder restores the limit and counts again, which can take long."),
                _("If this stays, set the share's size limit again."),
            ),
            action=_show_action(share),
            subject=share.name,
        )
