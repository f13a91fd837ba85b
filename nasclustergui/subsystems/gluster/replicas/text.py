"""Describe a verification and its findings, for the window and the command line."""

from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size, short_time
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.replicas.after_heal import uncompared_sets, uncompared_title, why_no_comparison
from nasclustergui.subsystems.gluster.replicas.attribute_values import attribute_value_text
from nasclustergui.subsystems.gluster.replicas.model import (
    ContentScope,
    EntryCopy,
    ReplicaDifference,
    ReplicaVerification,
    VerifyPeriod,
    VerifySchedule,
    VerifyStatus,
)

_CHECKSUM_DIGITS = 8


def status_label(verification: ReplicaVerification) -> str:
    count = verification.difference_count + verification.minor_count
    labels = {
        VerifyStatus.UNKNOWN: _("Unknown"),
        VerifyStatus.INTERRUPTED: _("Interrupted"),
        VerifyStatus.RUNNING: _("Verification running"),
        VerifyStatus.DIFFERENT: ngettext("{n} entry differs", "{n} entries differ", count).format(
            n=format_count(count)
        ),
        VerifyStatus.PAUSED: _("Paused"),
        VerifyStatus.NEVER: _("Never verified"),
        VerifyStatus.INCOMPLETE: _("Partly verified"),
        VerifyStatus.EQUAL: _("No differences found"),
    }
    return labels[verification.status]


def brief_status_text(volume: Volume) -> str:
    """Return the time of the last verification and what it left out, or the status if that matters more."""
    verification = volume.verification
    if verification.status is not VerifyStatus.EQUAL:
        return status_label(verification)
    time = short_time(verification.last_verified)
    scopes = {scan.content_since for scan in verification.latest_scans}
    if volume.disperse or None in scopes:
        return _("{time}, without content").format(time=time)
    return _("{time}, recent content").format(time=time) if any(scopes) else time


def scope_labels() -> dict[ContentScope, str]:
    return {
        ContentScope.ALL: _("Names, metadata and all content"),
        ContentScope.RECENT: _("Names, metadata and recently changed content"),
        ContentScope.NONE: _("Names and metadata only"),
    }


def period_labels() -> dict[VerifyPeriod, str]:
    return {
        VerifyPeriod.DAILY: _("Daily"),
        VerifyPeriod.WEEKLY: _("Every Sunday"),
        VerifyPeriod.MONTHLY: _("On the first of each month"),
    }


def schedule_text(schedule: VerifySchedule | None) -> str:
    if schedule is None:
        return _("No verification is scheduled.")
    return _("Schedule: {period}, {time}.").format(
        period=period_labels()[schedule.period], time=f"{schedule.hour:02}:00"
    )


def dispersed_text() -> str:
    return _("The content of a dispersed volume cannot be compared, because each brick holds a different fragment.")


def coverage_text(volume: Volume) -> str:
    """Say how far the content is verified."""
    if volume.disperse:
        return dispersed_text()
    if time := volume.verification.fully_verified:
        return _("Last comparison of all content: {time}.").format(time=short_time(time))
    return _("The content has never been compared in full.")


def progress_text(verification: ReplicaVerification) -> str:
    scans = verification.latest_scans
    if not scans:
        return ""
    return _("Started: {time}. Entries compared: {entries}. Content compared: {size}.").format(
        time=short_time(min(scan.started for scan in scans)),
        entries=format_count(sum(scan.entries for scan in scans)),
        size=format_size(sum(scan.bytes_read for scan in scans)),
    )


def summary_text(volume: Volume) -> str:
    verification = volume.verification
    if verification.status is VerifyStatus.UNKNOWN:
        return verification.read_error or _("The reports of the verification have not been read.")
    sentences = [printable(verification.error), progress_text(verification)]
    if uncompared_sets(volume):
        sentences.insert(0, join_sentences(uncompared_title(volume), why_no_comparison(volume, volume.bricks)))
    if any(report.paused == "limit" for report in verification.sets):
        sentences.append(_("The list is full. The verification continues after a repair."))
    if verification.skipped_count:
        text = _("Entries that are changing or pending heal, and will be compared later: {n}.")
        sentences.append(text.format(n=format_count(verification.skipped_count)))
    if repaired := sum(report.repaired_count for report in verification.sets):
        sentences.append(_("Entries repaired so far: {n}.").format(n=format_count(repaired)))
    if unseen := verification.unacknowledged_count:
        sentences.append(_("Replaced copies that are not acknowledged: {n}.").format(n=format_count(unseen)))
    return join_sentences(*sentences, coverage_text(volume), schedule_text(VerifySchedule.from_options(volume.options)))


def aspects_text(difference: ReplicaDifference) -> str:
    count = sum(not copy.exists for copy in difference.copies)
    missing = ngettext("Missing on {n} brick", "Missing on {n} bricks", count).format(n=count)
    labels = {
        "name": missing if count else _("Type, GFID or link target"),
        "metadata": _metadata_names(difference) or _("Owner, mode or attributes"),
        "content": _("Content"),
    }
    if any(copy.kind == "unreadable" for copy in difference.copies):
        labels["name"] = _("Unreadable on a brick")
    return "; ".join(label for aspect, label in labels.items() if aspect in difference.verdict)


def has_unreadable_copy(difference: ReplicaDifference) -> bool:
    return any(copy.is_unreadable for copy in difference.copies)


def _readable_copies(difference: ReplicaDifference) -> list[EntryCopy]:
    return [copy for copy in difference.copies if copy.exists and copy.kind != "unreadable"]


def _attribute_names(difference: ReplicaDifference) -> list[str]:
    return sorted({name for copy in difference.copies for name in copy.attribute_values})


def _lacks_attribute_values(difference: ReplicaDifference) -> bool:
    """Return whether attributes differ, and an earlier version of the node program stored only their checksums."""
    return len({copy.attributes for copy in _readable_copies(difference)}) > 1 and not _attribute_names(difference)


def _metadata_names(difference: ReplicaDifference) -> str:
    copies = _readable_copies(difference)
    names = [_("Owner")] if len({copy.owner for copy in copies}) > 1 else []
    if len({copy.mode for copy in copies}) > 1:
        names.append(_("Permissions"))
    if _lacks_attribute_values(difference):
        names.append(_("Extended attributes"))
    return ", ".join(names + [printable(name) for name in _attribute_names(difference)])


def no_majority_explanation() -> str:
    return _(
        "Equal copies are no majority if their bricks are suspect or they are empty: they may lack the same write."
    )


def sources_text(difference: ReplicaDifference) -> str:
    """Name the bricks from which a repair takes each aspect, in the order of `aspects_text`."""
    if not difference.is_decided:
        return _("No majority")
    groups = (
        ", ".join(copy.brick for position, copy in enumerate(difference.copies) if position in positions)
        for positions in difference.verdict.values()
    )
    return "; ".join(dict.fromkeys(groups))


def copy_lines(difference: ReplicaDifference) -> list[str]:
    """Describe each copy in a line, followed by one for each attribute that differs."""
    lines = []
    readable = _readable_copies(difference)
    for copy in difference.copies:
        lines.append(_copy_text(copy))
        for name in _attribute_names(difference) if copy in readable else ():
            value = copy.attribute_values.get(name)
            shown = _("not set") if value is None else attribute_value_text(name, value)
            lines.append(f"    {printable(name)}: {shown}")
    if _lacks_attribute_values(difference):
        lines.append(_("The report does not name the attributes that differ. Verify the volume again to see them."))
    return lines


def _copy_text(copy: EntryCopy) -> str:
    if copy.kind == "unreadable":
        return _("{brick}: cannot be read").format(brick=copy.brick)
    if not copy.exists:
        return _("{brick}: missing").format(brick=copy.brick)
    facts = [_("Directory")] if copy.kind == "directory" else []
    if copy.checksum:
        facts += [format_size(copy.size), short_time(copy.modified)]
        if copy.is_damaged:
            facts.append(_("Corrupted"))
        elif copy.is_blank and copy.size:
            facts.append(_("only zeros"))
        elif copy.checksum != "fragment":
            facts.append(f"SHA-256 {copy.checksum[:_CHECKSUM_DIGITS]}")
    if copy.target:
        facts.append(f"→ {printable(copy.target)}")
    facts.append(_("owner {owner}, mode {mode}").format(owner=copy.owner, mode=f"{copy.mode:04o}"))
    facts.append(f"GFID {copy.gfid[:_CHECKSUM_DIGITS]}")
    return f"{copy.brick}: {', '.join(facts)}"
