"""What a job's exclusions leave out, and what its drills cost."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, bullet_list
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, format_size
from nasclustergui.subsystems.backup.exclusions import ExclusionSample
from nasclustergui.subsystems.backup.model import BackupJob, StoredBackup, TargetKind

_EXAMPLE_BYTES = 1 << 40
_BYTES_PER_SECOND = 100_000_000 // 8
_SCHEDULED_READ_SECONDS = 6 * 3600  # As in the runner's drill.py
_LONG_DRILL_SECONDS = 12 * 3600


def exclusion_consequences(job: BackupJob, sample: ExclusionSample | None = None) -> Iterator[Consequence]:
    if job.excludes and job.sources:
        rules = bullet_list(_exclusion_text(job, pattern) for pattern in job.excludes)
        yield Consequence(Severity.INFO, _("The exclusions apply in this order, and are case-sensitive"), rules)
    if sample and sample.name_count:
        title = ngettext(
            "Matches in a sample of {n} file or folder",
            "Matches in a sample of {n} files and folders",
            sample.name_count,
        )
        nothing = _("no match")
        lines = (f"{entry}: {printable(summarize_names(paths)) or nothing}" for entry, paths in sample.matches.items())
        yield Consequence(Severity.INFO, title.format(n=format_count(sample.name_count)), bullet_list(lines))


def _exclusion_text(job: BackupJob, entry: str) -> str:
    pattern = entry.removeprefix("!")
    if pattern.startswith("/"):
        matches = summarize_names(source.location + pattern for source in job.sources)
    else:
        matches = _("files and folders named {pattern}, at any depth").format(pattern=pattern)
    text = _("Left out: {matches}") if entry == pattern else _("Kept, unless a folder above is left out: {matches}")
    return text.format(matches=matches)


def drill_cost_consequences(job: BackupJob, last_good: StoredBackup | None) -> Iterator[Consequence]:
    """Estimate from the last backup's size. Older versions add to it, and compression takes away."""
    if job.target.kind is TargetKind.DISK or not job.sources:
        return
    size = (last_good.bytes if last_good else _EXAMPLE_BYTES) * job.drill.read_percent // 100
    seconds = size // _BYTES_PER_SECOND + 1
    title = (
        _("A drill downloads about {size}") if last_good else _("A drill downloads about {size} for each TiB of files")
    )
    text = _("At 100 Mbit/s, that takes {duration}, and backups wait meanwhile.")
    text = text.format(duration=format_duration(seconds))
    if seconds > _SCHEDULED_READ_SECONDS:
        limit = _("A scheduled drill stops reading after about {duration}, and the next one continues there.")
        text = join_sentences(text, limit.format(duration=format_duration(_SCHEDULED_READ_SECONDS)))
    is_long = seconds > _LONG_DRILL_SECONDS
    if is_long:
        text = join_sentences(text, _("For hosted storage, check 10 percent or less: each drill reads the next part."))
    severity = Severity.WARN if is_long and last_good else Severity.INFO
    yield Consequence(severity, title.format(size=format_size(size)), text)
