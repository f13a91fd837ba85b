"""Run the scans of a volume's parts on their nodes, and add up the results."""

import json
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, check_result
from nasclustergui.core.errors import NotFound, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.core.usage import EntryKind, UsageEntry, UsageReport, largest_first
from nasclustergui.remote.node import Node

MAX_ENTRIES = 5000  # Of each kind
_MAX_CROWDED_FOLDERS = 200
_LOW_PRIORITY = ("nice", "-n", "19", "ionice", "-t", "-c", "2", "-n", "7")


class _ScanOutput:
    """Follows the output of one scan: the number of files so far, and at last the result."""

    def __init__(self, on_progress: Callable[[], None]) -> None:
        self.file_count = 0
        self.last_line = b""
        self._unfinished_line = b""
        self._on_progress = on_progress

    def received(self, data: bytes) -> None:
        *lines, self._unfinished_line = (self._unfinished_line + data).split(b"\n")
        for line in lines:
            self.last_line = line
            if line.isdigit():
                self.file_count = int(line)
                self._on_progress()

    def to_send(self) -> bytes:
        return b""


class UsageScan:
    """One scan of a normalized directory. Its parts may run at the same time."""

    def __init__(self, volume: str, directory: str, job: Job) -> None:
        self._volume = volume
        self._directory = directory
        self._job = job
        self._started_at = wall_time()
        self._outputs: list[_ScanOutput] = []

    def run_part(self, node: Node, script: str, arguments: Sequence[str], job: Job) -> None:
        """Run a script that is built on `nascluster_node.usage`. Raises NasError or Cancelled."""
        output = _ScanOutput(self._report_progress)
        self._outputs.append(output)
        argv = (*_LOW_PRIORITY, "python3", "-I", "-c", script, *arguments, str(MAX_ENTRIES))
        command = Command(argv, timeout=None, include_in_recording=False)
        check_result(node.name, command, node.stream(command, output, job))

    def report(self) -> UsageReport:
        """Raises NotFound or UnexpectedOutput."""
        try:
            parts = [json.loads(output.last_line) for output in self._outputs]
            return _merge_parts(self._volume, self._directory, parts, self._started_at)
        except (KeyError, TypeError, ValueError) as error:
            raise UnexpectedOutput(_("The result of the scan cannot be read."), details=str(error)) from error

    def _report_progress(self) -> None:
        count = sum(output.file_count for output in self._outputs)
        self._job.report_progress(_("Files counted: {count}").format(count=format_count(count)))


def _merge_parts(volume: str, directory: str, parts: Sequence[Mapping[str, Any]], started_at: float) -> UsageReport:
    def add_up(key: str, kind: EntryKind) -> tuple[UsageEntry, ...]:
        sizes: Counter[str] = Counter()
        counts: Counter[str] = Counter()
        for name, size, file_count in (entry for result in parts for entry in result[key]):
            sizes[str(name)] += int(size)
            counts[str(name)] += int(file_count)
        return largest_first(UsageEntry(kind, name, size, counts[name]) for name, size in sizes.items())[:MAX_ENTRIES]

    folders = add_up("folders", EntryKind.FOLDER)
    if not folders:
        text = _("Volume {volume} has no folder {path}.")
        hint = _("Use forward slashes, and the exact upper and lower case.")
        raise NotFound(text.format(volume=volume, path=printable(directory)), hint=hint)
    file_counts: Counter[str] = Counter()
    for result in parts:
        file_counts.update({str(name): int(count) for name, count in result["crowded_folders"]})
    return UsageReport(
        volume=volume,
        total=folders[0],
        scanned_at=started_at,
        folders=folders[1:],
        files=add_up("files", EntryKind.FILE),
        owners=add_up("owners", EntryKind.OWNER),
        recycle_bins=add_up("recycle_bins", EntryKind.FOLDER),
        # A listed folder is known from at least one part.
        tolerance=sum(sorted(int(result["largest_omitted_folder"]) for result in parts)[1:]),
        unreadable_count=sum(int(result["unreadable"]) for result in parts),
        crowded_folders=dict(file_counts.most_common(_MAX_CROWDED_FOLDERS)),
    )
