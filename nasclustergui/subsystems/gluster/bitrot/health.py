"""The problem of a volume with corrupted files."""

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import Volume


def corruption_problem(volume: Volume) -> Problem | None:
    scrub = volume.scrub
    action = Action("gluster.bitrot", volume.name, _("Show corrupted files"))
    if scrub.read_error:
        title = _("Volume {volume}: the result of the scrub is unknown")
        return volume_problem(volume, "corrupted", Severity.UNKNOWN, title, scrub.read_error, advice=(), action=action)
    if not scrub.corrupted_count:
        return None
    sentences = [_("The scrubber has found corrupted copies on {bricks}.").format(bricks=summarize_names(scrub.bricks))]
    advice = []
    if scrub.unreadable_count < scrub.corrupted_count:
        advice.append(_("Heal the files from their good copies."))
    if scrub.unreadable_count:
        text = ngettext(
            "{n} file has no good copy online, so clients cannot read it.",
            "{n} files have no good copy online, so clients cannot read them.",
            scrub.unreadable_count,
        )
        sentences.append(text.format(n=format_count(scrub.unreadable_count)))
        advice.append(_("Restore files that have no good copy from a backup."))
    advice.append(_("Check the SMART values of these disks."))
    return volume_problem(
        volume,
        key="corrupted",
        severity=Severity.CRITICAL if scrub.unreadable_count else Severity.WARN,
        title=ngettext(
            "Volume {volume}: {n} file is corrupted", "Volume {volume}: {n} files are corrupted", scrub.corrupted_count
        ),
        text=join_sentences(*sentences),
        advice=tuple(advice),
        action=action,
        n=format_count(scrub.corrupted_count),
    )
