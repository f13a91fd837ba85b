"""Read the share nodes and run plan steps on them."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.model.shares import NewRestriction
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import HomeFolderReport
from nasclustergui.subsystems.share.nfs.read import read_nfs
from nasclustergui.subsystems.share.query import POLL_TIMEOUT, READ_TIMEOUT
from nasclustergui.subsystems.share.read import SambaReader
from nasclustergui.subsystems.share.size_limits.read import read_usage
from nasclustergui.subsystems.share.smb.restrictions import find_new_restrictions
from nasclustergui.subsystems.share.smb.updates import with_outdated_settings
from nasclustergui.subsystems.share.subvolumes.read import SubvolumeReader

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.home_folders.read import HomeFolderReader


class ShareManager(Manager[ShareState]):
    check_table = CheckTable(
        "nasclustergui.subsystems.share", "checks", "benchmark.checks", "permissions.checks", "holders.checks"
    )

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.nodes = cluster.nodes
        self._samba = SambaReader(cluster.nodes)
        self._subvolumes = SubvolumeReader(cluster.nodes)
        self._homes: HomeFolderReader | None = None
        self._nfs = NfsState()
        self._fresh: tuple[float, ShareState | None] = (0.0, None)  # The last reading without caches, and its start

    @record_and_replay
    def read(self, job: Job) -> ShareState:
        if self.cluster.is_polling:
            return self._read(job, POLL_TIMEOUT)
        self.keep_sessions_current(job)
        started_at = wall_time()
        state = self._read(job, READ_TIMEOUT)
        if self._fresh[1] is None:  # The first reading has no cache to use.
            self._fresh = (started_at, state)
        return state

    def read_fresh(self, job: Job) -> ShareState:
        """Like `read`, but use nothing that is cached, and wait longer for slow nodes."""
        self.invalidate_cache()
        if self.cluster.playback is not None:
            return self.read(job)
        started_at = wall_time()
        state = self._read(job, READ_TIMEOUT, with_bricks=True)
        self._fresh = (started_at, state)
        return state

    def reading_since(self, at: float) -> ShareState | None:
        started_at, state = self._fresh
        return state if started_at > at else None

    def read_once(self, job: Job) -> ShareState:
        self.invalidate_cache()
        return self.read(job)

    def _read(self, job: Job, timeout: float, *, with_bricks: bool = False) -> ShareState:
        profile = self.cluster.profile
        nodes = [self.nodes[name] for name in profile.share.nodes if name in self.nodes]
        readers: dict[str, Callable[[Job], Any]] = {
            "samba": lambda inner: self._samba.read(profile, inner, timeout, with_bricks=with_bricks),
            "nfs": lambda inner: read_nfs(nodes, self._nfs, inner, timeout),
        }
        results = gather_or_raise(readers, job)
        samba = self._subvolumes.with_subvolumes(results["samba"], job, timeout)
        state = replace(
            samba,
            nfs=results["nfs"],
            usage=read_usage(self.nodes, samba, job, timeout),
            home_folders=self._read_home_folders(samba, job, timeout),
            read_at=wall_time(),
            uses_round_trips=profile.round_trips,
            new_restrictions=self._new_restrictions(samba),
        )
        self._nfs = state.nfs
        return with_outdated_settings(state)

    def _read_home_folders(self, state: ShareState, job: Job, timeout: float) -> tuple[HomeFolderReport, ...]:
        if not any(map(user_limit, state.shares)):
            return ()
        from nasclustergui.subsystems.share.home_folders.read import HomeFolderReader

        reader = self._homes = self._homes or HomeFolderReader(self.nodes)
        return reader.read(state, job, timeout)

    def _new_restrictions(self, state: ShareState) -> tuple[NewRestriction, ...]:
        if not any(node.global_parameters for node in state.nodes):  # The shares are unknown, not deleted.
            return ()
        return find_new_restrictions(state.shares, self.cluster.reached, self.nodes.direct_source_address())

    def keep_sessions_current(self, _job: Job) -> None:
        """Let the next polls read the sessions and open files, because they are shown."""
        self._samba.sessions.mark_shown()

    def invalidate_cache(self) -> None:
        self._samba.mark_due()
        self._subvolumes.mark_due()
        self._homes = None

    allow_retry = invalidate_cache

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a command on the node. Raises CommandFailed or a NodeError."""
        from nasclustergui.subsystems.share.benchmark.commands import measured_phase
        from nasclustergui.subsystems.share.benchmark.driver import run_benchmark
        from nasclustergui.subsystems.share.domain.errors import domain_error
        from nasclustergui.subsystems.share.failover.tuning import is_tuning, report_tuning
        from nasclustergui.subsystems.share.permissions.commands import is_propagation
        from nasclustergui.subsystems.share.permissions.driver import run_propagation

        if is_propagation(command):
            return run_propagation(self.nodes[node], command, job)
        if phase := measured_phase(command):
            return run_benchmark(self.nodes[node], command, phase, job)
        result = self.nodes[node].run(command, job)
        if error := domain_error(node, command, result):
            raise error
        check_result(node, command, result)
        if is_tuning(command):
            report_tuning(node, result, job)
        return result

    def wait_for_task(self, step: Step, job: Job) -> None:
        from nasclustergui.subsystems.share.file_import.driver import wait_for_import
        from nasclustergui.subsystems.share.move.driver import wait_for_move
        from nasclustergui.subsystems.share.move.steps import MOVE_TASK

        wait = wait_for_move if step.background_task == MOVE_TASK else wait_for_import
        wait(self.nodes[step.node], step, job)

    def check_source(self) -> Nodes:
        return self.nodes

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        from nasclustergui.subsystems.share.announcements.read import read_announcer_facts
        from nasclustergui.subsystems.share.domain.read import read_domain_facts
        from nasclustergui.subsystems.share.failover.read import FailoverFacts, read_failover_facts
        from nasclustergui.subsystems.share.file_import.model import ImportFacts
        from nasclustergui.subsystems.share.file_import.read import read_import_facts
        from nasclustergui.subsystems.share.model.domain import DomainFacts
        from nasclustergui.subsystems.share.move.read import MoveFacts

        return {
            DomainFacts: lambda old, replanner: read_domain_facts(
                self.nodes, replanner.read_cached(ShareState, self.read_fresh), old.realm, replanner.job
            ),
            ShareState: lambda _old, replanner: replanner.read_cached(ShareState, self.read_fresh),
            FailoverFacts: lambda _old, replanner: read_failover_facts(self.cluster, replanner.job),
            ImportFacts: lambda _old, replanner: read_import_facts(self.nodes, replanner.job),
            MoveFacts: lambda old, replanner: MoveFacts(*replanner((old.imports, old.backups, old.quotas))),
            AnnouncerFacts: lambda _old, replanner: read_announcer_facts(self.cluster, replanner.job),
        }
