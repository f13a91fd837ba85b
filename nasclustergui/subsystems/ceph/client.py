"""Query Ceph through one long-lived `ceph` process, with a time limit and fail-over between the admin nodes."""

import re
import shlex
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.threads import AdaptiveSemaphore, WakeupEvent, wake_on_cancel
from nasclustergui.core.units import format_duration
from nasclustergui.remote.interactive import InteractiveProcess
from nasclustergui.remote.node import Nodes, run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.parse import parse_document, parse_documents

QUERY_TIMEOUT = 15.0  # Seconds; less than the limit for a whole reading
FAILOVER_DELAY = 6.0  # Seconds without an answer until the next node is asked as well
# `ceph` prints nothing after an answer, and nothing at all for a failed query. So each request ends with this query.
_END_QUERY = "fsid"
_END_ANSWER = re.compile(rb'(?:\A|\n)\{"fsid":"[-0-9a-f]{36}"\}\s*\Z')
_END_ANSWER_MAX_BYTES = 100


class CephTimeout(ServiceDown):
    """Ceph did not answer a query in time."""


class CephClient:
    """Sends queries to a `ceph` process on an admin node. Thread-safe: one request runs at a time.

    Attributes:
        node: The admin node that answered last.
    """

    def __init__(self, nodes: Nodes, profile: CephProfile) -> None:
        self.profile = profile
        self.node = next(iter(profile.nodes), "")
        self._nodes = nodes
        self._processes: dict[str, InteractiveProcess] = {}
        self._request_lock = AdaptiveSemaphore(1)
        self._changed = WakeupEvent()

    def query(self, queries: Sequence[str], job: Job, timeout: float = QUERY_TIMEOUT) -> dict[str, Any]:
        """Run read-only queries such as "osd tree" in one round trip, and return the parsed answer to each."""
        if not queries:
            return {}
        if not all(query.isprintable() for query in queries):
            raise InvalidInput(_("Names in Ceph must not contain control characters."))
        request = "".join(f"{query}\n" for query in (*queries, _END_QUERY)).encode()
        with self._request_lock.hold_slot(job), wake_on_cancel(job, self._changed.set):
            try:
                output = self._exchange(request, job, timeout)
            except BaseException:
                self.close()  # A late answer would be mistaken for the answer to the next request
                raise
        answers = parse_documents(output.decode("utf-8", "replace"))[:-1]
        if len(answers) != len(queries):
            answers = [self._query_separately(query, job, timeout) for query in queries]
        return dict(zip(queries, answers, strict=True))

    def close(self) -> None:
        self._end_processes(keep="")

    def _query_separately(self, query: str, job: Job, timeout: float) -> Any:
        """Run a query as a command of its own, whose exit status and message tell why it fails."""
        command = commands.ceph(self.profile, *commands.JSON_FORMAT, *shlex.split(query), timeout=timeout)
        unrecorded = replace(command, include_in_recording=False)  # A daemon's options can include passwords.
        return parse_document(run_checked(self._nodes[self.node], unrecorded, job).stdout)

    def _exchange(self, request: bytes, job: Job, timeout: float) -> bytes:
        """Return the first complete answer. A further node is asked whenever those before it fail or are slow."""
        untried = self._nodes_by_preference()
        waiting: dict[str, InteractiveProcess] = {}
        errors: list[NasError] = []
        next_attempt_at = time.monotonic()
        give_up_at = next_attempt_at + timeout
        while (now := time.monotonic()) < give_up_at:
            job.raise_if_cancelled()
            for node, process in tuple(waiting.items()):
                try:
                    answer = process.take_answer(_is_complete)
                except NasError as error:
                    errors.append(error)
                    del waiting[node]
                    continue
                if answer is not None:
                    self.node = node
                    self._end_processes(keep=node)
                    return answer
            if untried and (not waiting or now >= next_attempt_at):
                node = untried.pop(0)
                waiting[node] = self._process_on(node)
                waiting[node].send(request)
                next_attempt_at = now + FAILOVER_DELAY
            if not waiting:
                raise _connection_error(errors)
            self._changed.wait((min(next_attempt_at, give_up_at) if untried else give_up_at) - now)
        raise CephTimeout(_("Ceph did not respond within {time}.").format(time=format_duration(timeout)))

    def _nodes_by_preference(self) -> list[str]:
        online = self._nodes.online_names()
        return sorted(self.profile.nodes, key=lambda node: (node not in online, node != self.node))

    def _process_on(self, node: str) -> InteractiveProcess:
        process = self._processes.get(node)
        if process is None or process.has_ended:
            process = InteractiveProcess(self._nodes[node], commands.interactive_ceph(self.profile), self._changed.set)
            self._processes[node] = process
        return process

    def _end_processes(self, keep: str) -> None:
        for node in set(self._processes) - {keep}:
            if process := self._processes.pop(node, None):
                process.close()


def _is_complete(output: bytearray) -> bool:
    return _END_ANSWER.search(output[-_END_ANSWER_MAX_BYTES:]) is not None


def _connection_error(errors: Sequence[NasError]) -> NasError:
    if errors and not isinstance(errors[0], CommandFailed):
        return errors[0]
    hint = _("Check the admin nodes and the ceph command in the cluster settings. It needs the admin keyring.")
    text = _("The ceph command failed on all admin nodes. {error}").format(error=next(iter(errors), ""))
    if "RADOS object not found" in text:  # librados says this for any file that it misses while connecting.
        text = join_sentences(text, _("This means that ceph.conf or the keyring is missing or incomplete."))
    return ServiceDown(text, hint=hint, details="\n\n".join(error.details or str(error) for error in errors))
