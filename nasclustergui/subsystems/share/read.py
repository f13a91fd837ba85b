"""Read Samba and CTDB on all share nodes."""

from __future__ import annotations

import json
import math
import re
import time
from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial
from typing import Any, Literal, TypeVar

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
_SCRIPT_ALLOWANCE = 8.0
_STATUS_PARTS = ("status", "sessions")
_DOCSTRING = re.compile(r'^ *""".*?"""\n', re.MULTILINE | re.DOTALL)
_EARLIER_STATUS_DIGESTS = ("a2e0cf4061c6326f", "520eb7ef0d5cb500", "c0e1ee1a4b94342c")
_EARLIER_CONFIG_DIGESTS = ("6b15d4e8566039e7",)


@cache
def node_script(part: Part) -> str:
    """Return the script that reads the part, with the modules that it imports."""
    tools = resource_text("share", "samba_tools.py")
    if part not in _STATUS_PARTS:
        return bundle_script(resource_text("share", "snapshot.py"), {"samba_tools": tools})
    # It is sent with every poll, so it goes without its docstrings.
    script = _DOCSTRING.sub("", resource_text("share", "samba_status.py"))
    return bundle_script(script, {"samba_tools": _DOCSTRING.sub("", tools)})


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
    """Reads the status and the sessions every time, and the configuration only when it is due."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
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
        return self._with_sessions(state, job, timeout)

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

    def _with_sessions(self, state: ShareState, job: Job, timeout: float) -> ShareState:
        """Ask one clustered node for the whole cluster if it knows all open files, and any other node for itself."""
        serving = [node for node in state.nodes if node.smbd_running]
        clustered = [node for node in serving if node.is_clustered]
        sources = {node.name: node.name for node in serving}
        if clustered and not state.has_local_locks:
            source = min(clustered, key=lambda node: (not node.ctdb_leader, bool(node.config_error)))
            sources.update({node.name: source.name for node in clustered})
        read = partial(read_sessions, ctdb=state.ctdb, timeout=timeout)
        results = gather_outcomes({name: partial(read, self._nodes[name]) for name in sources.values()}, job)
        errors = {name: str(result) for name, result in results.items() if isinstance(result, NasError)}
        nodes = tuple(replace(node, sessions_error=errors.get(sources.get(node.name, ""), "")) for node in state.nodes)
        sessions = (
            session
            for name, result in results.items()
            if not isinstance(result, NasError)
            for session in result
            if session.node == name or not state.has_local_locks
        )
        return replace(state, nodes=nodes, sessions=tuple(sessions))


def _failed_report(previous: NodeReport, error: NasError) -> NodeReport:
    agents = tuple(VolumeAgent(agent.definition, size=agent.size) for agent in previous.status.volume_agents)
    status = NodeStatus(mounts=previous.status.mounts, volume_agents=agents)
    return replace(previous, status=status, error=error.message_with_hint)
