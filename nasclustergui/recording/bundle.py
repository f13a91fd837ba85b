"""Assembles an incident bundle: a recording of one time range for sharing, which can be saved with different options.

In addition to the contents of a recording, it has the audit log's entries; see `recording.audit_stream`.
"""

import math
import re
import sqlite3
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.bugs import version_info
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.local.files import replace_file
from nasclustergui.recording import LOGS_STREAM
from nasclustergui.recording.anonymize import Anonymizer
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.audit_stream import AUDIT_STREAM, audit_entries_between, lock_holders_in
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.event_stream import EVENT_STREAM
from nasclustergui.recording.extract import ExtractSpec, write_extract
from nasclustergui.recording.file import RecordedAnswer, StreamEntry, describe_write_error, translate_parse_errors
from nasclustergui.recording.playback import open_files
from nasclustergui.recording.recorder import METRICS_STREAM
from nasclustergui.recording.smb_identities import SmbAnonymizer
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.recording.temporary import TemporaryFolder
from nasclustergui.recording.text_transform import identity
from nasclustergui.recording.workstation_filter import WorkstationFilter

RESPONSES_PART = "readings"  # The part that holds all recorded responses; the other parts are streams.
BUNDLE_PARTS = (
    RESPONSES_PART,
    METRICS_STREAM,
    EVENT_STREAM,
    ETCD_SOURCE,
    LOGS_STREAM,
    AUDIT_STREAM,
)  # All but the first are optional.


class BundlePart(NamedTuple):
    """A part of a bundle and its size in bytes."""

    id: str
    size: int


class BundleDraft:
    """Everything recorded in a time range, kept in a temporary directory until `close`."""

    def __init__(self, profile: Profile, since: float, until: float, sources: Sequence[Path], audit_path: Path) -> None:
        """Create the bundle's contents.

        Raises InvalidInput if nothing was recorded in the range or the disk is full, and NasError for other failures.
        """
        self.profile = profile
        self.since = since
        self.until = until
        self._people: dict[str, str] = {}
        self._folder = TemporaryFolder()
        try:
            with ExitStack() as opened, translate_write_errors(self._folder.path):
                files = [opened.enter_context(closing(file)) for file in open_files(sources)]
                overlapping = [
                    file for file in files if file.time_span().since <= until and file.time_span().until >= since
                ]
                if not overlapping:
                    hint = _("Select a different time range, or check in the settings that recording is enabled.")
                    raise InvalidInput(_("Nothing was recorded in this time range."), field="since", hint=hint)
                metadata = {"versions": version_info(), "span": (since, until)}
                self.file = write_extract(ExtractSpec(since, until), overlapping, self._folder.path / "draft", metadata)
                self.file.add(answers=(), streams={AUDIT_STREAM: self._audit_entries(audit_path)})
            with translate_parse_errors():
                lock_holders = list(lock_holders_in(self.file.read_stream(ETCD_SOURCE, since=0.0, until=math.inf)))
                self._peer_hosts = _peer_hosts_in(self.file.answers_between(since, until))
            for author in lock_holders:
                user, _at, host = author.partition("@")
                self._register_person({"user": user, "host": host})
        except BaseException:
            self._folder.remove()
            raise

    def add(self, answers: Iterable[RecordedAnswer], streams: Mapping[str, Iterable[StreamEntry]]) -> None:
        """Add data, as `RecordingFile.add` does. Raises InvalidInput if the disk is full."""
        with translate_write_errors(self.file.path):
            self.file.add(answers, streams)

    def close(self) -> None:
        self.file.close()
        self._folder.remove()

    def _audit_entries(self, audit: Path) -> Iterator[StreamEntry]:
        """Yield the audit log's entries, and register their authors for anonymization."""
        for at, entry in audit_entries_between(audit, self.profile.name, self.since, self.until):
            if isinstance(author := entry.get("who"), dict):
                self._register_person(author)
            yield StreamEntry(at, dump_masked(entry))

    def _register_person(self, author: Mapping[str, object]) -> None:
        for kind, prefix in (("user", "admin"), ("host", "workstation"), ("login", "login")):
            if name := author.get(kind):
                self._people.setdefault(str(name), f"{prefix}{len(self._people) + 1}")

    def parts(self) -> tuple[BundlePart, ...]:
        """Return the non-empty parts, in the order of PARTS."""
        sizes = dict(self.file.sizes(RESPONSES_PART))
        return tuple(BundlePart(name, sizes[name]) for name in BUNDLE_PARTS if sizes.get(name))

    def save(self, target: Path, excluded_parts: Collection[str] = (), anonymizer: Anonymizer | None = None) -> int:
        """Write the bundle, replacing an existing file, and return its size. Raises InvalidInput."""
        temporary = target.with_name(f".{target.name}.new")
        hide_workstation = WorkstationFilter(self.profile)
        answers = self.file.answers_between(self.since, self.until) if anonymizer else ()
        hide_smb_names = SmbAnonymizer(answers, anonymizer.replaced_words if anonymizer else ())

        def map_body(name: str, body: bytes) -> bytes:
            return hide_workstation(name, hide_smb_names(name, body))

        spec = ExtractSpec(
            self.since,
            self.until,
            anonymizer or identity,
            excluded_streams=frozenset(excluded_parts),
            map_body=map_body,
        )
        with translate_write_errors(target):
            temporary.unlink(missing_ok=True)
            write_extract(spec, [self.file], temporary, extra_metadata={}).close()
            replace_file(temporary, target)
            if anonymizer:
                anonymizer.replacements |= hide_smb_names.replacements
            return target.stat().st_size

    def create_anonymizer(self, extra_names: Collection[str] = ()) -> Anonymizer:
        """Return the pseudonyms for the cluster, its nodes and its administrators."""
        return Anonymizer(self.profile, extra_names, self._people, self._peer_hosts)


def _peer_hosts_in(answers: Iterable[RecordedAnswer]) -> set[str]:
    """Return the names of the GlusterFS peers, which in a storage network are not those of the profile."""
    states = (answer.body for answer in answers if answer.request == STATE_REQUEST)
    lists = {found for body in states for found in re.findall(rb'"hostnames": ?\[([^\]]*)', body)}
    return {name.decode() for found in lists for name in re.findall(rb'"([\w.-]+)"', found)}


@contextmanager
def translate_write_errors(path: Path) -> Iterator[None]:
    """Convert write errors within the block into InvalidInput for `path`."""
    try:
        yield
    except (OSError, sqlite3.Error) as error:
        text = _("{file} cannot be written: {reason}.").format(file=path, reason=describe_write_error(error))
        raise InvalidInput(text, field="file") from error
