"""Diagnose why a volume's heal backlog isn't shrinking. No I/O."""

from collections.abc import Mapping

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import estimate_text, format_count, format_duration
from nasclustergui.subsystems.gluster.heal import rules
from nasclustergui.subsystems.gluster.heal.findings import HealAction, HealCause, HealContext, HealFinding, HealRule
from nasclustergui.subsystems.gluster.heal.history import VolumeHealHistory
from nasclustergui.subsystems.gluster.heal.model import EntryState, HealEntryList, HealProbeResult, crawl_interval
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, has_redundancy
from nasclustergui.subsystems.gluster.quota.blocked_heals import (
    blocked_heals_advice,
    blocked_heals_text,
    can_quota_block_heals,
)

STALL_TIMEOUT = 20.0  # seconds without progress after which an unobstructed heal counts as stalled
GROWTH_WINDOW = 30.0  # seconds over which backlog growth is measured
MIN_GROWTH = 10  # entries

FAULT_RULES: tuple[HealRule, ...] = (
    rules.no_quorum,
    rules.directory_missing,
    rules.disk_full,
    rules.disk_error,
    rules.glusterd_hangs,
    rules.peer_disconnected,
    rules.brick_down,
    rules.daemon_off,
    rules.daemon_down,
    rules.daemon_suspended,
    rules.no_network,
)


def diagnose_heal(
    volume: Volume,
    state: GlusterState,
    history: VolumeHealHistory,
    options: Mapping[str, str] | None = None,
    *,
    probe: HealProbeResult | None = None,
    previous_probe: HealProbeResult | None = None,
    entries: HealEntryList | None = None,
    now: float | None = None,
) -> tuple[HealFinding, ...]:
    """Return what prevents the volume from healing, most severe first. If nothing does, return its heal status.

    Causes that would need data that wasn't read are not reported.

    Args:
        options: The effective options. Defaults to those that were set explicitly.
        probe: The data collected on the nodes.
        previous_probe: The previous probe, from a few seconds before.
        entries: The pending entries, if they were read.
        now: Unix time.
    """
    at = wall_time() if now is None else now
    effective_options = volume.options if options is None else options
    context = HealContext(
        volume=volume,
        state=state,
        history=history,
        options=effective_options,
        now=at,
        probe=probe,
        entries=entries,
        previous_probe=previous_probe,
    )
    if not has_redundancy(volume):
        title = _("{volume} has nothing to heal").format(volume=volume.name)
        text = _("A distributed volume has no redundancy: the files on a lost brick cannot be healed.")
        return (HealFinding(HealCause.HEALTHY, Severity.INFO, title, text),)
    if volume.status is not VolumeStatus.STARTED:
        title = _("Volume {volume} is not started").format(volume=volume.name)
        text = _("Nothing is healed while the volume is stopped. Pending heals stay in the bricks' indexes.")
        return (HealFinding(HealCause.NOT_STARTED, Severity.INFO, title, text),)
    findings = [finding for rule in (*FAULT_RULES, _split_brain_finding) if (finding := rule(context)) is not None]
    # a daemon that is down on one node says nothing about the progress of the others
    if all(finding.cause is HealCause.DAEMON_DOWN for finding in findings):
        findings.append(_trend_finding(context))
    return sort_by_severity(findings)


def is_converging(findings: tuple[HealFinding, ...]) -> bool | None:
    """Return True if the backlog is shrinking or empty, False if something blocks it, and None if unknown."""
    if any(finding.cause is HealCause.UNKNOWN for finding in findings):
        return None
    return all(finding.cause in (HealCause.HEALING, HealCause.HEALTHY) for finding in findings)


def _split_brain_finding(context: HealContext) -> HealFinding | None:
    split = context.volume.split_brain_count
    if context.entries is not None and context.heal_pending:
        split = max(split, sum(entry.state is EntryState.SPLIT_BRAIN for entry in context.entries.entries))
    if not split or not context.heal_pending:
        return None
    title = ngettext("{n} entry is in split-brain", "{n} entries are in split-brain", split).format(
        n=format_count(split)
    )
    text = _(
        "The replicas differ and GlusterFS cannot determine which is correct. Clients get errors until you select one."
    )
    others = _("No other heals are pending.")
    if other_count := max(0, context.heal_pending - split):
        others = ngettext("{n} other entry is pending.", "{n} other entries are pending.", other_count).format(
            n=format_count(other_count)
        )
    advice = (_("Compare the replicas and select one for each file. Split-brain does not heal automatically."),)
    return HealFinding(
        cause=HealCause.SPLIT_BRAIN,
        severity=Severity.CRITICAL,
        title=title,
        text=f"{text} {others}",
        advice=advice,
        offered_actions=(HealAction.SPLIT_BRAIN,),
    )


def _trend_finding(context: HealContext) -> HealFinding:
    """Describe the backlog's trend when no fault is known."""
    if context.heal_pending is None or context.state.status_error:
        return _unknown_finding(context)
    if not context.heal_pending:
        return _healthy_finding(context)
    if any(brick.online is not True for brick in context.volume.bricks):
        return _unknown_finding(context)
    return _locked_finding(context) or _growth_finding(context) or _stall_finding(context) or _progress_finding(context)


def _unknown_finding(context: HealContext) -> HealFinding:
    reason = context.state.heal_errors.get(context.volume.name, "") or context.state.status_error
    text = reason or _("Not all bricks reported their pending heals.")
    return HealFinding(
        cause=HealCause.UNKNOWN,
        severity=Severity.UNKNOWN,
        title=_("The heal progress is unknown"),
        text=text,
        advice=context.unknown_status_advice,
    )


def _healthy_finding(context: HealContext) -> HealFinding:
    if unknown := [brick.name for brick in context.volume.bricks if brick.heal_pending is None]:
        title = _("No pending heals on the bricks that could be read")
        text = _("No status is available for {bricks}.").format(bricks=", ".join(unknown))
        return HealFinding(HealCause.UNKNOWN, Severity.UNKNOWN, title, text)
    text = _(
        "All replicas are in sync as far as GlusterFS knows. "
        "A full heal would also find differences that were not recorded."
    )
    return HealFinding(HealCause.HEALTHY, Severity.OK, _("No pending heals"), text)


def _locked_finding(context: HealContext) -> HealFinding | None:
    """Report a stalled heal in which all pending entries are locked."""
    listed = context.entries.entries if context.entries else ()
    if not listed or context.history.seconds_stalled(context.now) < STALL_TIMEOUT:
        return None
    if any(entry.state is not EntryState.HEALING for entry in listed):
        return None
    title = ngettext("{n} entry is locked", "{n} entries are locked", len(listed)).format(n=format_count(len(listed)))
    text = _(
        "No daemon can heal them while the locks are held. The cause may be a hung client or daemon, or a "
        "very large file."
    )
    advice = (
        _("Find and terminate hung clients to release their locks."),
        _("For a very large file, such as a VM image, wait: it is healed in one piece."),
    )
    return HealFinding(cause=HealCause.LOCKED, severity=Severity.WARN, title=title, text=text, advice=advice)


def _growth_finding(context: HealContext) -> HealFinding | None:
    growth = context.history.backlog_growth(GROWTH_WINDOW)
    if growth < MIN_GROWTH or context.history.seconds_stalled(context.now) < STALL_TIMEOUT:
        return None
    text = _(
        "{n} entries were added in {time} although all bricks are online: "
        "some client writes are not reaching every replica."
    )
    text = text.format(n=format_count(growth), time=format_duration(round(GROWTH_WINDOW)))
    advice = (
        _(
            "Check that every client can reach every brick (firewall, name resolution). "
            "A client that cannot creates pending heals."
        ),
        _("Pause write-heavy clients, or allow more parallel heals (cluster.shd-max-threads)."),
    )
    return HealFinding(
        cause=HealCause.GROWING,
        severity=Severity.WARN,
        title=_("The backlog is growing faster than it is healed"),
        text=text,
        advice=advice,
    )


def _stall_finding(context: HealContext) -> HealFinding | None:
    stalled_for = context.history.seconds_stalled(context.now)
    interval = crawl_interval(context.volume)
    if stalled_for < STALL_TIMEOUT:
        return None
    if can_quota_block_heals(context.volume, context.state):
        return HealFinding(
            cause=HealCause.QUOTA,
            severity=Severity.WARN,
            title=_("Quotas may be blocking the heal"),
            text=blocked_heals_text(),
            advice=(blocked_heals_advice(context.volume), _("Start a heal now instead of waiting.")),
            offered_actions=(HealAction.UNBLOCK_HEALS,),
        )
    values = {"duration": format_duration(round(stalled_for)), "interval": format_duration(round(interval))}
    if stalled_for < interval:
        title = _("Waiting for the next self-heal crawl")
        advice = (_("Start a heal now instead of waiting."),)
        text = _("Nothing has been healed for {duration}. The self-heal daemons crawl every {interval}.")
        return HealFinding(
            cause=HealCause.WAITING_FOR_CRAWL,
            severity=Severity.INFO,
            title=title,
            text=text.format(**values),
            advice=advice,
            offered_actions=(HealAction.HEAL,),
        )
    text = _(
        "Nothing has been healed for {duration}, and no cause was found: "
        "bricks, daemons and connections appear healthy."
    )
    checks = (
        _("List the pending files to see which are in split-brain or locked."),
        _("Check /var/log/glusterfs/glustershd.log on the nodes that report pending heals."),
    )
    title = _("The heal has stalled")
    text = text.format(**values)
    return HealFinding(
        cause=HealCause.STALLED,
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=checks,
        offered_actions=(HealAction.LIST_ENTRIES,),
    )


def _progress_finding(context: HealContext) -> HealFinding:
    estimate = context.history.estimate
    pending = context.heal_pending or 0
    title = ngettext("{n} entry pending heal", "{n} entries pending heal", pending).format(n=format_count(pending))
    if estimate.seconds_left_range is None or not estimate.rate:
        return HealFinding(HealCause.HEALING, Severity.BUSY, title, _("No estimate yet."))
    text = _("{rate} entries per minute, {time} left.")
    text = text.format(rate=format_count(estimate.rate * 60), time=estimate_text(*estimate.seconds_left_range))
    return HealFinding(
        cause=HealCause.HEALING,
        severity=Severity.BUSY,
        title=title,
        text=text,
        advice=(_("Do not reboot other nodes until the heal has finished."),),
    )
