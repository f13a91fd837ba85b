"""Record what pages and dialogs read on demand, including the answers that an ordinary recording leaves out."""

import pickle
import re
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from nasclustergui.cluster.file_server.restore.program import playback_command, program_source
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandTimeout, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import Script
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from tests.demo.office import names

CLOSE_TIMEOUT = 120.0
Queries = Mapping[tuple[str, Command], None]  # Nodes and commands, in the order of their first use
# Debian's smb.conf has this line. It looks like a secret, and masking it would break the JSON text around it.
_PASSWORD_CHAT = re.compile(r"\\tpasswd chat = .*? \.\\n")
_BUSY = re.compile("Another transaction|Locking failed|Request timed out")
_rename = word_replacer(names.table())


class QueryRecorder(Recorder):
    """Records every command, under the key that it has with the office's names.

    Attributes:
        queries: The commands that can be repeated.
        disturbed_queries: Those whose last answer only shows that the lab was busy.
    """

    def __init__(self, file: RecordingFile) -> None:
        super().__init__(lambda _now: file)
        self.queries: dict[tuple[str, Command], None] = {}
        self.disturbed_queries: set[tuple[str, Command]] = set()

    def record_result(self, node: str, command: Command, answer: Result | NasError) -> None:
        if command.stdin == program_source():
            command = playback_command(command)
        elif not command.has_declared_secret and (command.read_only or not command.stdin):
            self.queries[node, command] = None
            if isinstance(answer, CommandTimeout) or _BUSY.search(str(answer)):
                self.disturbed_queries.add((node, command))
            else:
                self.disturbed_queries.discard((node, command))
        if isinstance(answer, Result):
            answer = replace(answer, stdout=_PASSWORD_CHAT.sub("", answer.stdout))
        super().record_result(node, _with_office_names(command), answer)

    def close_in_background(self) -> None:
        """Keep recording when a session is closed, since a visit has several."""

    def finish(self) -> None:
        super().close_in_background()
        self.close(CLOSE_TIMEOUT)

    def count_queries(self) -> int:
        return len(self._latest)


def _with_office_names(command: Command) -> Command:
    """Rename within multi-line arguments and the input, of which the key has only digests."""
    argv = tuple(_rename(word) if "\n" in word and not isinstance(word, Script) else word for word in command.argv)
    stdin = _rename(command.stdin.decode(errors="surrogateescape")).encode(errors="surrogateescape")
    return replace(command, argv=argv, stdin=stdin, include_in_recording=True)


@contextmanager
def recording_queries(path: Path, profile: Profile, valid_from: float | None = None) -> Iterator[QueryRecorder]:
    """Record into a new file, whose answers describe the cluster since `valid_from`, by default since now."""
    path.unlink(missing_ok=True)
    metadata = {**recording_metadata(profile), "valid_from": time.time() if valid_from is None else valid_from}
    recorder = QueryRecorder(RecordingFile.create(path, metadata))
    try:
        yield recorder
    finally:
        recorder.finish()


def save_queries(queries: Queries, recording: Path) -> None:
    recording.with_suffix(".queries").write_bytes(pickle.dumps(dict(queries)))


def load_queries(recording: Path) -> Queries:
    queries: Queries = pickle.loads(recording.with_suffix(".queries").read_bytes())
    return queries


def repeat_queries(session: Session, queries: Queries, job: Job) -> None:
    """Run the commands of an earlier walk again, which takes a fraction of its time."""

    def repeat_on(name: str, job: Job) -> None:
        for node, command in queries:
            if node == name:
                with suppress(NasError):  # It is recorded.
                    session.nodes[node].run(command, job)

    gather_outcomes({name: partial(repeat_on, name) for name in session.nodes.online_names()}, job)
