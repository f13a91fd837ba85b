"""Probe file systems by mounting them."""

import time

from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.profile import CephProfile
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph.cephfs.client import CephFsClient
from nasclustergui.subsystems.ceph.cephfs.model import probe_entity
from nasclustergui.subsystems.ceph.pool_prober import FINDING_LIFETIME, PATIENCE

FILE_SYSTEM_PROBE = "ceph.file_system"


class FileSystemProber:
    """Runs the probes, and remembers which file systems did not respond. Thread-safe."""

    def __init__(self, profile: CephProfile) -> None:
        self._profile = profile
        self._unanswered: dict[tuple[str, str], float] = {}  # When, by file system and operation

    def run(
        self,
        node: Node,
        timeout: float,
        job: Job,
        *,
        name: str,
        file_system_id: int,
        operation: str,
        as_ordinary_client: bool = False,
        is_set_up: bool = True,
    ) -> None:
        """Run the operation "access" or "round-trip". Raises ProbeFailed."""
        if not is_set_up:
            raise ProbeFailed(FailureKind.NOT_SET_UP)
        client = CephFsClient(self._profile, name, file_system_id, probe_entity(name) if as_ordinary_client else "")
        if timeout > PATIENCE:  # The caller may cancel a second attempt just before the script gives up.
            timeout -= 1
        try:
            client.run(node, operation, time_limit=timeout, job=job)
        except ProbeFailed as error:
            if error.kind is FailureKind.NO_RESPONSE and timeout > PATIENCE:
                self._unanswered[name, operation] = time.monotonic()
            raise
        self._unanswered.pop((name, operation), None)

    def unresponsive_file_systems(self) -> frozenset[str]:
        """Return those that have missed a second attempt, unless that probe is no longer repeated."""
        oldest = time.monotonic() - FINDING_LIFETIME
        return frozenset(name for (name, _operation), at in self._unanswered.copy().items() if at > oldest)
