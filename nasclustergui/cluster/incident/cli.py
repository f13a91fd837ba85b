"""The `incident` command: export an incident bundle."""

from argparse import Namespace
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from nasclustergui.cluster.incident.collect import (
    HOUR,
    CollectedIncident,
    collect_incident,
    parse_past_time,
    unreplaceable_words_note,
)
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.recording import OPTIONAL_PARTS
from nasclustergui.recording.anonymize import Anonymizer
from nasclustergui.recording.bundle import translate_write_errors
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session


def export_bundle(session: Session, options: Namespace) -> Exit:
    target = Path(options.file)
    now = wall_time()
    if target.exists():
        raise InvalidInput(
            _("{file} already exists.").format(file=target), field="file", hint=_("Use a different name.")
        )
    until = parse_past_time(options.until, session) if options.until else now
    since = parse_past_time(options.since, session) if options.since else until - HOUR
    if since >= until:
        raise InvalidInput(_("The end must be after the start."), field="until")
    with _record_current_state(session, until) as extra_recordings:
        until = until if options.until else wall_time()  # include the reading that was just taken
        collected = run_without_progress(
            "incident", lambda job: collect_incident(session, since, until, job, extra_recordings)
        )
    with closing(collected.draft) as draft:
        anonymizer = draft.create_anonymizer(options.replace) if options.anonymize or options.replace else None
        file_size = draft.save(target, [OPTIONAL_PARTS[name] for name in options.without], anonymizer)
        _print_summary(target, file_size, collected, options, anonymizer=anonymizer)
    return Exit.OK


@contextmanager
def _record_current_state(session: Session, until: float) -> Iterator[list[Path]]:
    """Record the current state if the range ends now, so that the bundle has data even if no window was open."""
    if session.playback is not None or until < wall_time() - 60:
        yield []
        return
    with TemporaryDirectory(prefix="nasclustergui-") as folder:
        path = Path(folder, "now.nasrec")
        with translate_write_errors(path):
            file = RecordingFile.create(path, recording_metadata(session.profile))
        with closing(Recorder(lambda _now: file)) as recorder:
            session.start_recording(recorder)
            run_without_progress("read", session.read_all)
            with translate_write_errors(path):
                recorder.flush()
            yield [path]


def _print_summary(
    target: Path, file_size: int, collected: CollectedIncident, options: Namespace, anonymizer: Anonymizer | None
) -> None:
    part_names = {kind: name for name, kind in OPTIONAL_PARTS.items()}
    sizes = {part_names.get(part.id, part.id): part.size for part in collected.draft.parts()}
    parts = {name: part_size for name, part_size in sizes.items() if name not in options.without}
    names = anonymizer.replacements if anonymizer else {}
    if anonymizer and (unreplaced_note := unreplaceable_words_note(anonymizer)):
        print_stderr(unreplaced_note)
    if options.json:
        missing = [str(error) for error in collected.log_errors]
        print_json({"file": str(target), "size": file_size, "parts": parts, "names": names, "missing": missing})
        return
    part_list = ", ".join(f"{name} {format_size(part_size)}" for name, part_size in parts.items())
    print_line(_("{file}: {size} ({parts})").format(file=target, size=format_size(file_size), parts=part_list))
    for old, new in names.items():
        print_line(f"{new}\t{old}")
    for error in collected.log_errors:
        print_stderr(str(error))
