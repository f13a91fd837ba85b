"""Follow the node's job that applies an ACL to a folder's contents."""

import json
from collections.abc import Mapping
from typing import Any

from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.errors import Cancelled, NasError, NodeError, OutcomeUnknown
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.share.permissions.commands import stop_command

_MAX_SUMMARIZED = 10


def run_propagation(node: Node, command: Command, job: Job) -> Result:
    progress = _PropagationProgress(node.name, job)
    try:
        result = node.stream(command, progress, job)
    except Cancelled:
        _stop(node, command, job)
        raise
    except NodeError as error:
        hint = _("If {node} is still up, it continues by itself. Repeat the change to follow or finish it.")
        raise OutcomeUnknown(str(error), hint=hint.format(node=node.name)) from error
    finally:
        job.seconds_left_range = None
        counts = {**progress.counts, "narrower": progress.narrower_count, "narrower_paths": progress.narrower_paths}
        job.set_result_summary(progress.summary(), {**counts, "is_complete": progress.is_complete})
    return check_result(node.name, command, result)


def _stop(node: Node, command: Command, job: Job) -> None:
    try:
        run_checked(node, stop_command(command), Job("stop", unlisted=True))
    except NasError as error:
        job.add_notice(
            join_sentences(_("The change may still be running on {node}.").format(node=node.name), str(error))
        )


def _not_opened_text(paths: str) -> str:
    return _("Not opened: {path}").format(path=printable(paths))


class _PropagationProgress:
    """Passes the script's reports on to the job; see `StreamHandler`."""

    def __init__(self, node: str, job: Job) -> None:
        self._node = node
        self._job = job
        self._partial_line = b""
        self.counts = {"changed": 0, "unchanged": 0, "skipped": 0, "failed": 0}
        self.narrower_count = 0
        self.narrower_paths: list[str] = []  # The script limits their number.
        self.is_complete = False

    def summary(self) -> str:
        """An interrupted job goes on at least until its next report, which nobody receives."""
        if self.narrower_count:
            text = ngettext(
                "{n} file or folder has narrower permissions of its own, and was not opened.",
                "{n} files and folders have narrower permissions of their own, and were not opened.",
                self.narrower_count,
            )
            paths = _not_opened_text(summarize_names(self.narrower_paths, _MAX_SUMMARIZED))
            return f"{join_sentences(self.text(), text.format(n=self.narrower_count))}\n{paths}"
        if self.is_complete:
            return self.text()
        return join_sentences(self.text(), _("It did not finish, and more may have been changed than were counted."))

    def text(self) -> str:
        text = _("Files and folders: {changed} changed, {unchanged} unchanged, {skipped} skipped, {failed} failed")
        return text.format(**self.counts)

    def received(self, data: bytes) -> None:
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for line in lines:
            try:
                self._show(json.loads(line))
            except ValueError:  # A message from Samba
                self._write(line.decode(errors="replace"))

    def _show(self, report: object) -> None:
        match report:
            case {"counts": dict(counts), **others}:
                self.is_complete = "is_complete" in others
                self.counts.update(counts)
                self._show_progress(others)
            case {"skipped": str(path)}:
                self._write(_("Skipped: {path}").format(path=path))
            case {"narrower_count": int(count)}:
                self.narrower_count = count
            case {"narrower": str(path)}:
                self.narrower_paths.append(path)
                self._write(_not_opened_text(path))
            case {"failed": str(message)}:
                self._write(message)

    def _show_progress(self, estimate: Mapping[Any, Any]) -> None:
        total = estimate.get("total")
        left = estimate.get("seconds_left")
        self._job.seconds_left_range = None if left is None else (left, left, left)
        self._job.report_progress(self.text(), sum(self.counts.values()) / total if total else None)

    def _write(self, line: str) -> None:
        self._job.write_output(self._node, printable(line))

    def to_send(self) -> bytes:
        return b""
