"""Poll the monitors and the manager. The large maps are fetched again only when they have changed."""

import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.client import QUERY_TIMEOUT, CephClient
from nasclustergui.subsystems.ceph.model import CephHost, CephState
from nasclustergui.subsystems.ceph.parse import QueryResults, parse_state, translate_parse_errors

MONITOR_QUERIES = ("status", "health detail", "df", "mgr stat")
MANAGER_QUERIES = ("osd df", "osd perf", "pg dump pgs_brief")
MANAGER_TIMEOUT = 8.0  # Seconds. The monitors list a dead manager as available for half a minute.
SETTLE_SECONDS = 60.0  # How long the manager's view of the placement groups may lag behind the OSD map


class ClusterReader:
    def __init__(self, client: CephClient) -> None:
        self._client = client
        self._cache: dict[str, tuple[object, Any]] = {}  # By query: the version of its map, and the answer
        self._clean_epoch: int | None = None
        self._clean_since = 0.0
        self._peak_objects = 0

    def read(self, hosts: tuple[CephHost, ...], job: Job) -> CephState:
        answers = self._client.query(MONITOR_QUERIES, job)
        with translate_parse_errors():
            map_versions = _map_versions(answers)
            has_manager = answers["mgr stat"]["available"]
            settled_epoch = self._settled_epoch(answers["status"])
            is_degraded = answers["status"]["pgmap"].get("degraded_objects")
        if is_degraded:
            answers |= self._client.query(["df detail"], job)
        answers |= self._query_changed(map_versions, job, QUERY_TIMEOUT)
        statistics_error = "" if has_manager else _("No manager is active.")
        if has_manager:
            versions = dict.fromkeys(MANAGER_QUERIES) | {"pg dump pgs_brief": settled_epoch}
            try:
                answers |= self._query_changed(versions, job, MANAGER_TIMEOUT)
            except NasError as error:
                statistics_error = _("The manager cannot be queried. {error}").format(error=error)
        state = parse_state(answers, hosts)
        pending = state.recovery.pending_objects
        self._peak_objects = max(self._peak_objects, pending) if pending else 0
        return replace(
            state,
            profile=self._client.profile,
            admin_node=self._client.node,
            statistics_error=statistics_error,
            recovery=replace(state.recovery, peak_objects=self._peak_objects),
            read_at=time.time(),
        )

    def _query_changed(self, versions: Mapping[str, object], job: Job, timeout: float) -> dict[str, Any]:
        """Return the answer to each query, from the cache if its version is unchanged and not None."""
        cached = {
            query: answer
            for query, (version, answer) in self._cache.items()
            if version is not None and version == versions.get(query)
        }
        fresh = self._client.query([query for query in versions if query not in cached], job, timeout)
        self._cache = self._cache | {query: (versions[query], answer) for query, answer in fresh.items()}
        return cached | fresh

    def _settled_epoch(self, status: Any) -> int | None:
        """Return the OSD map's epoch if all placement groups have been clean in it for a while."""
        is_clean = all(entry["state_name"] == "active+clean" for entry in status["pgmap"].get("pgs_by_state", ()))
        epoch = status["osdmap"]["epoch"] if is_clean else None
        if epoch != self._clean_epoch:
            self._clean_epoch = epoch
            self._clean_since = time.monotonic()
        return epoch if time.monotonic() - self._clean_since > SETTLE_SECONDS else None


def _map_versions(answers: QueryResults) -> dict[str, object]:
    """Return, for each query of a map, a value that changes whenever its answer does."""
    status = answers["status"]
    osd_map = status["osdmap"]
    osd_starts = (osd_map["num_osds"], osd_map["num_up_osds"], osd_map.get("osd_up_since"))
    manager_epoch = answers["mgr stat"]["epoch"]
    return {
        "osd dump": osd_map["epoch"],
        "osd tree": osd_map["epoch"],
        "osd crush rule dump": osd_map["epoch"],
        "osd metadata": osd_starts,
        "quorum_status": status["election_epoch"],
        "mgr dump": manager_epoch,
        "mgr metadata": manager_epoch,
        "fs dump": status["fsmap"]["epoch"],
        "versions": (osd_starts, status["election_epoch"], manager_epoch, status["fsmap"]["epoch"]),
    }
