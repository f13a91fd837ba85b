"""Read Samba and CTDB on all share nodes."""

import math
import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.merge import NodeReport, build_state
from nasclustergui.subsystems.share.model.failover import VolumeAgent
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import parse_config
from nasclustergui.subsystems.share.parse.status import NodeStatus, parse_status
from nasclustergui.subsystems.share.query import Part, query_node
from nasclustergui.subsystems.share.sessions.read import SessionReader

CONFIG_INTERVAL = 30.0  # Seconds between two readings of the configuration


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
