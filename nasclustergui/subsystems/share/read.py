"""Read Samba and CTDB on all share nodes."""

from __future__ import annotations

import json
import math
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache, partial
from typing import Any, Literal, NamedTuple, TypeVar

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundle_script
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import run_revised_script, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.failover.model import VolumeAgent
from nasclustergui.subsystems.share.merge import NodeReport, build_state
from nasclustergui.subsystems.share.model import Ctdb, ShareState, SmbSession
from nasclustergui.subsystems.share.parse.config import NodeConfig, parse_config
from nasclustergui.subsystems.share.parse.failure import failure_text
from nasclustergui.subsystems.share.parse.sessions import parse_sessions
from nasclustergui.subsystems.share.parse.status import NodeStatus, parse_status

T = TypeVar("T")
Part = Literal["status", "config", "config-and-bricks", "sessions"]

CONFIG_INTERVAL = 30.0  # Seconds between two readings of the configuration
# Seconds for each tool on a node. A poll runs three in a row, and the window gives up after 20 s.
POLL_TIMEOUT = 5.0
READ_TIMEOUT = 15.0
FILES_PER_SECOND = 30  # Open files that the polls read on average. smbstatus needs about 1 ms for each.
MAX_SESSIONS_PAUSE = 60.0
UNSEEN_SESSIONS_INTERVAL = 30.0  # While nobody lists them, and no client comes or goes
_SHOWN_SECONDS = 10.0
_SCRIPT_ALLOWANCE = 8.0
_STATUS_PARTS = ("status", "sessions")
_DOCSTRING = re.compile(r'^ *""".*?"""\n', re.MULTILINE | re.DOTALL)
_EARLIER_STATUS_DIGESTS = ("f23a91742798f704", "a2e0cf4061c6326f", "520eb7ef0d5cb500", "c0e1ee1a4b94342c")
_EARLIER_CONFIG_DIGESTS = ("fe27395532b3dc15", "6b15d4e8566039e7")


@cache
def node_script(part: Part) -> str:
    """Return the script that reads the part, with the modules that it imports."""
    modules = {name: resource_text("share", f"{name}.py") for name in ("samba_tools", "samba_cache")}
    if part not in _STATUS_PARTS:
        return bundle_script(resource_text("share", "snapshot.py"), modules)
    # It is sent with every poll, so it goes without its docstrings.
    script = _DOCSTRING.sub("", resource_text("share", "samba_status.py"))
    return bundle_script(script, {name: _DOCSTRING.sub("", source) for name, source in modules.items()})


def query_node(
    node: Node,
    part: Part,
    parse: Callable[[Any], T],
    job: Job,
    timeout: float = READ_TIMEOUT,
    *,
    with_acls: bool = False,
) -> T:
    helpers = [resource_text("share", "folder_acls.py")] if with_acls else []
    argv = ("python3", "-ISc", node_script(part), part, str(timeout), *helpers)
    command = Command(argv, timeout=timeout + _SCRIPT_ALLOWANCE, include_in_recording=False, read_only=True)
    earlier_digests = _EARLIER_STATUS_DIGESTS if part in _STATUS_PARTS else _EARLIER_CONFIG_DIGESTS
    result = run_revised_script(node, command, job, earlier_digests=earlier_digests)
    try:
        return parse(json.loads(result.stdout))
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        hint = _("Reading the shares needs Python 3 and Samba 4.17 or later on the node.")
        raise unexpected_output_error(node.name, result, hint) from error


def read_config(node: Node, job: Job) -> NodeConfig:
    """Read one node's configuration and accounts. Raises NasError."""
    config = query_node(node, "config", partial(parse_config, previous=NodeConfig()), job)
    if error := config.error or config.accounts_error:
        raise NasError(error)
    return config


def read_sessions(
    node: Node, job: Job, ctdb: Ctdb | None = None, timeout: float = READ_TIMEOUT
) -> tuple[SmbSession, ...]:
    """Read the sessions that a node knows, which with CTDB are those of all nodes. Raises NasError."""
    node_names = {member.number: member.node for member in ctdb.members} if ctdb else {}

    def parse(data: Any) -> tuple[SmbSession, ...]:
        result = Result(**data)
        if error := failure_text(result):
            raise NasError(error)
        return parse_sessions(result.stdout, node_names, node.name)

    return query_node(node, "sessions", parse, job, timeout)


class SambaReader:
    """Reads the status every time, and the configuration and the sessions when they are due."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self.sessions = SessionReader(nodes)
        self._reports: dict[str, NodeReport] = {}
        self._config_read_at = -math.inf
        self._expired_at = -math.inf

    def mark_due(self) -> None:
        self._expired_at = time.monotonic()

    def read(self, profile: Profile, job: Job, timeout: float, *, with_bricks: bool = False) -> ShareState:
        """Return the state. If no node can be read, raise the error of the first one."""
        started = time.monotonic()
        config_read_at = self._config_read_at
        is_due = config_read_at <= self._expired_at or started - config_read_at > CONFIG_INTERVAL
        known = {name: self._reports.get(name, NodeReport(name)) for name in profile.share.nodes if name in self._nodes}
        read_node = partial(self._read_node, with_config=is_due, with_bricks=with_bricks, timeout=timeout)
        results = gather_outcomes({name: partial(read_node, report) for name, report in known.items()}, job)
        errors = [result for result in results.values() if isinstance(result, NasError)]
        if errors and len(errors) == len(results):
            raise errors[0]
        reports = {
            name: _failed_report(known[name], result) if isinstance(result, NasError) else result
            for name, result in results.items()
        }
        # Kept together, so that a slow poll cannot pass off its old configuration as that of a later reading.
        self._reports = reports
        self._config_read_at = started if is_due else config_read_at
        state = build_state(list(reports.values()), profile.node_names_by_host)
        has_changed = _serving_nodes(known) != _serving_nodes(reports)
        expired_at = started if has_changed else self._expired_at
        processes = sum(report.status.smbd_processes for report in reports.values())
        return self.sessions.with_sessions(state, job, timeout, expired_at=expired_at, smbd_processes=processes)

    def _read_node(
        self, previous: NodeReport, job: Job, *, with_config: bool, with_bricks: bool, timeout: float
    ) -> NodeReport:
        node = self._nodes[previous.name]
        status = query_node(node, "status", parse_status, job, timeout)
        config = previous.config
        can_retry = bool(config.error or config.accounts_error) and status.is_active_member
        has_changed = status.daemons != previous.status.daemons or status.mounts != previous.status.mounts
        was_hung = not config.error and any(directory.is_hung for directory in config.directories)
        if with_config or can_retry or previous.error or has_changed or was_hung:
            part: Part = "config-and-bricks" if with_bricks else "config"
            config = query_node(node, part, partial(parse_config, previous=config), job, timeout, with_acls=True)
        return NodeReport(previous.name, status, config, status.private_address or previous.private_address)


def _serving_nodes(reports: Mapping[str, NodeReport]) -> list[str]:
    return [name for name, report in reports.items() if "smbd" in report.status.daemons]


def _failed_report(previous: NodeReport, error: NasError) -> NodeReport:
    agents = tuple(VolumeAgent(agent.definition, size=agent.size) for agent in previous.status.volume_agents)
    status = NodeStatus(mounts=previous.status.mounts, volume_agents=agents)
    return replace(previous, status=status, error=error.message_with_hint)


class _SessionList(NamedTuple):
    """What one node has reported. `read_at` is a Unix time, and the others are monotonic."""

    sessions: tuple[SmbSession, ...]
    read_at: float
    started_at: float
    due_at: float
    smbd_processes: int
    has_failed_since: bool = False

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
            elif last and last.pause > POLL_TIMEOUT and not last.has_failed_since:  # A long list may be slow once.
                kept[name] = last._replace(due_at=time.monotonic() + POLL_TIMEOUT, has_failed_since=True)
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
