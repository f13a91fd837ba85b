"""The problems that a failover volume's scrubs reveal or have."""

import posixpath
from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.failover.scrub.texts import damage_text, scrub_summary
from nasclustergui.subsystems.share.model.failover_reports import ScrubReport


def scrub_problems(volume: str, report: ScrubReport, key: str) -> Iterator[Problem]:
    if report.is_damaged:
        yield _damage_problem(volume, report, f"{key}/damage")
    if report.error or (report.is_overdue and not report.is_running):
        yield Problem(
            key=f"{key}/failed",
            severity=Severity.WARN,
            title=_("Failover volume {volume} is not being scrubbed").format(volume=volume),
            text=printable(report.error) or scrub_summary(report),
            advice=(_log_advice(volume),),
            action=_scrub_action(volume),
            subject=volume,
        )


def _scrub_action(volume: str) -> Action:
    return Action("share.failover.scrub", subject=volume, label=_("Scrub now…"))


def _log_advice(volume: str) -> str:
    return _("The log of {unit} and the kernel's log show more.").format(unit=f"nascluster-scrub@{volume}.service")


def _damage_problem(volume: str, report: ScrubReport, key: str) -> Problem:
    title = _("Failover volume {volume} has bad blocks")
    action = Action("share.failover", subject=volume, label=_("Show volume"))
    advice = _("Wait for the result.")
    if report.damaged_files:
        title = ngettext(
            "{count} file on failover volume {volume} is damaged",
            "{count} files on failover volume {volume} are damaged",
            report.damaged_count,
        )
        folder = posixpath.dirname(report.damaged_files[0])
        action = Action("restore.files", subject=f"{volume}//{folder}", label=_("Restore files…"))
        advice = _("Restore each from a backup, or delete it. Snapshots usually share the bad blocks.")
    elif not report.is_running:
        action = _scrub_action(volume)
        advice = _("Delete the snapshots that had the damaged files, or let them expire. Then scrub again.")
    return Problem(
        key=key,
        severity=Severity.CRITICAL if report.damaged_files else Severity.WARN,
        title=title.format(volume=volume, count=report.damaged_count),
        text=damage_text(report),
        advice=(advice, _log_advice(volume)),
        action=action,
        subject=volume,
        resolution=Resolution.UNCERTAIN if report.is_running else Resolution.MANUAL,
    )
