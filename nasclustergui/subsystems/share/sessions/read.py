"""Read the sessions and open files of the cluster."""

import math
import time
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.query import POLL_TIMEOUT, read_sessions

FILES_PER_SECOND = 30  # Open files that the polls read on average. smbstatus needs about 1 ms for each.
MAX_SESSIONS_PAUSE = 60.0
UNSEEN_SESSIONS_INTERVAL = 30.0  # While nobody lists them, and no client comes or goes
MAX_KEPT_SECONDS = 300.0  # For a long list that cannot be read again
_SHOWN_SECONDS = 10.0
_MANY_CLIENTS = 50
_MANY_CLIENTS_TIMEOUT = 10.0  # Seconds. A poll must end within 20.


class _SessionList(NamedTuple):
    """What one node has reported. `read_at` is a Unix time, and the others are monotonic."""

    sessions: tuple[SmbSession, ...]
    read_at: float
    started_at: float
    due_at: float
    smbd_processes: int

    @property
    def pause(self) -> float:
        return min(MAX_SESSIONS_PAUSE, sum(len(session.files) for session in self.sessions) / FILES_PER_SECOND)


class SessionReader:
    """Reads the sessions with their open files, and pauses in proportion to their number."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._lists: dict[str, _SessionList] = {}
        self._shown_at = -math.inf

    def mark_shown(self) -> None:
        self._shown_at = time.monotonic()

    def _is_due(self, last: _SessionList, smbd_processes: int) -> bool:
        now = time.monotonic()
        is_wanted = now - self._shown_at < _SHOWN_SECONDS or smbd_processes != last.smbd_processes
        return now >= last.due_at and (is_wanted or now - last.started_at >= UNSEEN_SESSIONS_INTERVAL)

    def with_sessions(
        self, state: ShareState, job: Job, timeout: float, *, expired_at: float, smbd_processes: int
    ) -> ShareState:
        """Add the sessions. A list whose reading began before `expired_at` is not used. Each client has a process."""
        sources = _session_sources(state)
        started_at = time.monotonic()
        known = {
            name: last
            for name, last in self._lists.items()
            if name in sources.values() and last.started_at > expired_at
        }
        kept = {name: last for name, last in known.items() if not self._is_due(last, smbd_processes)}
        if smbd_processes > _MANY_CLIENTS:
            timeout = max(timeout, _MANY_CLIENTS_TIMEOUT)
        read = partial(read_sessions, ctdb=state.ctdb, timeout=timeout)
        tasks = {name: partial(read, self._nodes[name]) for name in sources.values() if name not in kept}
        fresh = {}
        errors = {}
        for name, result in gather_outcomes(tasks, job).items():
            last = known.get(name)
            if not isinstance(result, NasError):
                listed = _SessionList(
                    result, read_at=wall_time(), started_at=started_at, due_at=started_at, smbd_processes=smbd_processes
                )
                fresh[name] = listed._replace(due_at=started_at + listed.pause)
            elif last and last.pause > POLL_TIMEOUT and started_at - last.started_at < MAX_KEPT_SECONDS:
                kept[name] = last._replace(due_at=time.monotonic() + last.pause / 2)  # A long list may only be slow.
            else:
                errors[name] = str(result)
        self._lists = kept | fresh
        sessions = (
            session
            for name in dict.fromkeys(sources.values())
            if name not in errors
            for session in (kept | fresh)[name].sessions
            if session.node == name or not state.has_local_locks
        )
        nodes = tuple(replace(node, sessions_error=errors.get(sources.get(node.name, ""), "")) for node in state.nodes)
        oldest = min((last.read_at for last in kept.values() if last.pause > POLL_TIMEOUT), default=0.0)
        return replace(state, nodes=nodes, sessions=tuple(sessions), sessions_kept_from=oldest)


def _session_sources(state: ShareState) -> dict[str, str]:
    """Ask one clustered node for the whole cluster if it knows all open files, and any other node for itself."""
    serving = [node for node in state.nodes if node.smbd_running]
    clustered = [node for node in serving if node.is_clustered]
    sources = {node.name: node.name for node in serving}
    if clustered and not state.has_local_locks:
        source = min(clustered, key=lambda node: (not node.ctdb_leader, bool(node.config_error)))
        sources.update({node.name: source.name for node in clustered})
    return sources
