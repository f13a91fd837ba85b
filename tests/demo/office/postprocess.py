"""Turn a raw lab recording into the demo: rename things, use per-node metrics, and remove traces of the host."""

import os
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import cache, partial
from operator import attrgetter
from pathlib import Path
from typing import Any

from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.audit_stream import AUDIT_STREAM
from nasclustergui.recording.event_stream import EVENT_STREAM
from nasclustergui.recording.extract import ExtractSpec, write_extract
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.recorder import METRICS_STREAM, NODE_FACTS_REQUEST
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.recording.text_transform import transform_body
from nasclustergui.remote.procfs import parse_facts
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.demo.office import hardware, names
from tests.demo.office.meter import METER, MetricsRewriter
from tests.demo.office.visit_files import visit_answers
from tests.lab.paths import node_name

FIRST_CHAPTER = "failed_disk"  # the recording starts shortly before this chapter
LEAD_IN = 60.0  # seconds recorded before that chapter
OPENING_LEAD = 1.0  # The demo opens this many seconds before it.

_LAB = re.compile(r"/var/(?:tmp|cache)/nasclustergui-lab/[\w-]+(?:/n\d)?")
_LAB_NAME = re.compile(r"\bt\d+-office\b")
_LAB_NOISE = re.compile(rb"failed to retrieve XFS stats|session_signal_req|/dev/kmsg")  # in the logs
# The lab's nodes share the processors, so a query sometimes times out. The story has no such fault.
_STALLED_STATE = re.compile(rb'"status_error":"GlusterFS is slow|"error":"timed out"')
_STALL_EVENT = re.compile(rb"GlusterFS is slow|etcd members? (?:node|online)")
_AUTHORITY = re.compile(r"\bNAS lab [\w-]+ CA\b")


class RewrittenSource:
    """A source for `write_extract` in which the lab's nodes look like separate machines."""

    def __init__(self, source: RecordingFile, start: float) -> None:
        self._start = start
        self._source = source
        self.metadata = dict(source.metadata)
        self._disks = {node: self._disks_of(node) for node in self._nodes()}
        self._all_disks = {loop: disk for disks in self._disks.values() for loop, disk in disks.items()}

    def _nodes(self) -> list[str]:
        return [name.partition(" ")[2] for name in self._source.stream_names() if name.startswith(f"{METRICS_STREAM} ")]

    def _disks_of(self, node: str) -> dict[str, str]:
        rewriter = MetricsRewriter(self._source, node)
        for entry in self._source.read_stream(f"{METRICS_STREAM} {node}", 0.0, float("inf")):
            rewriter.disk_names(entry.data)
        return rewriter.disk_names(b"")

    def stream_names(self) -> list[str]:
        return [name for name in self._source.stream_names() if not name.startswith(METER)]

    def answers_between(self, since: float, until: float) -> Iterator[RecordedAnswer]:
        visited = (copy for answer in visit_answers(self._source, since, until) for copy in _on_any_node(answer))
        polled = (answer for answer in self._source.answers_between(since, until) if not _is_stalled(answer))
        answers = (*polled, *visited)
        for answer in sorted(answers, key=attrgetter("source", "request", "since")):
            yield answer._replace(
                request=self._scrub(answer.request, self._all_disks),
                body=transform_body(answer.body, partial(self._rewrite, answer)),
            )

    def _rewrite(self, answer: RecordedAnswer, text: str) -> str:
        source = answer.source
        own_disks = self._disks.get(source, {})
        text = hardware.rename_system_disk(self._scrub(text, own_disks))
        if source not in self._disks:
            return text
        n = int(source.removeprefix("node"))
        disks = {*own_disks.values(), *names.FURTHER_DISKS.get(n, ())}
        marks = self.metadata["marks"]
        failed_disk = ""
        if n == names.FAILING_DISK_NODE and answer.since >= marks["new_disk"]:
            disks.discard(names.FAILING_DISK)
        elif n == names.FAILING_DISK_NODE and answer.since >= marks["failed_disk"]:
            failed_disk = names.FAILING_DISK
        return hardware.with_hardware(hardware.rename_further_disk(text, n), n, sorted(disks), failed_disk)

    def _scrub(self, text: str, own: dict[str, str]) -> str:
        """Remove the details of the host machine and of other labs on it."""
        disks = own if "blockdevices" in text else self._all_disks
        text = without_lab(text).replace("/.lab", "/srv")
        if "loop" in text:
            text = re.sub(r"\bloop\d+\b", lambda match: disks.get(match[0], match[0]), text)
        if disks is self._all_disks:
            return text
        text = re.sub(r"\{[^{}]*/dev/loop\d[^{}]*\},?", "", text)
        text = re.sub(r'(/dev/sd[^{}]*"type"\s*:\s*)"loop"', r'\1"disk"', text)
        return re.sub(r",(\s*\])", r"\1", text)

    def read_stream(self, name: str, since: float, until: float) -> Iterator[StreamEntry]:
        if name == AUDIT_STREAM:  # The demo's audit log includes the setup, which precedes the recording.
            yield from (
                entry._replace(at=max(entry.at, since + 1)) for entry in self._source.read_stream(name, 0.0, until)
            )
            return
        if name == EVENT_STREAM:  # Earlier events only reflect the load of starting the lab.
            since = max(since, self._start)
        kind, _blank, node = name.partition(" ")
        rewriter = MetricsRewriter(self._source, node) if kind == METRICS_STREAM else None
        for entry in self._source.read_stream(name, since, until):
            if rewriter is not None:
                yield entry._replace(data=rewriter.rewrite(entry))
            elif not (_STALL_EVENT if name == EVENT_STREAM else _LAB_NOISE).search(entry.data):
                yield entry._replace(data=transform_body(entry.data, partial(self._scrub, own=self._all_disks)))


def _is_stalled(answer: RecordedAnswer) -> bool:
    is_state = answer.source in (GLUSTER.id, ETCD.id) and answer.request == STATE_REQUEST
    return is_state and _STALLED_STATE.search(answer.body) is not None


def _on_any_node(answer: RecordedAnswer) -> list[RecordedAnswer]:
    """Copy an answer about a snapshot's files to all nodes, since any of them may be asked to mount it."""
    if not (answer.request.startswith("nascluster-restore") and '"job": ""' in answer.request):
        return [answer]
    return [answer._replace(source=node_name(n)) for n in range(1, names.NODES + 1)]


def without_lab(text: str) -> str:
    """Replace the lab's folder and name."""
    text = _AUTHORITY.sub(f"{names.CLUSTER} CA", _LAB.sub("/run/live", text))
    return _LAB_NAME.sub("office", text)


@contextmanager
def replacing(target: Path) -> Iterator[Path]:
    """Yield the path for a new file, which replaces `target` if the block succeeds."""
    new = target.with_name(f".{target.name}.new")
    new.unlink(missing_ok=True)
    new.parent.mkdir(parents=True, exist_ok=True)
    yield new
    new.chmod(0o644)
    os.replace(new, target)


def postprocess(raw: Path, target: Path) -> None:
    """Write the demo recording, replacing the existing one."""
    with replacing(target) as new, closing(RecordingFile(raw)) as source:
        first, last = source.time_span()
        first = max(first, source.metadata.get("marks", {}).get(FIRST_CHAPTER, first) - LEAD_IN)
        facts = source.answer_at(node_name(1), NODE_FACTS_REQUEST, last)
        assert facts is not None
        kernel = {parse_facts(facts.body).kernel: names.KERNEL}
        rename = word_replacer(names.table() | kernel)
        write_extract(
            ExtractSpec(first, last, cache(lambda text: rename(without_lab(text)))),
            [RewrittenSource(source, first)],
            new,
            _demo_metadata(source.metadata),
        ).close()


def _demo_metadata(metadata: Any) -> dict[str, Any]:
    profile = re.sub(r'^name = ".*"$', f'name = "{names.CLUSTER}"', metadata["profile"], count=1, flags=re.MULTILINE)
    return {"profile": profile, "marks": None, "opens_at": metadata["marks"][FIRST_CHAPTER] - OPENING_LEAD}
