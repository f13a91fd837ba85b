"""Run the live reboot checks in the background for the node that is displayed (Qt)."""

import time

from PySide6.QtCore import QObject, Signal

from nasclustergui.cluster.impact.engine import MAX_READING_AGE_SECONDS, SubsystemEffect
from nasclustergui.cluster.reboot.checks import not_checked_effect, run_live_checks
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner

CHECK_INTERVAL = 20.0  # seconds between checks of the same node
RECHECK_INTERVAL = 4.0  # used instead while a check objects to the reboot


class LiveCheckReader(QObject):
    """Runs checks only while `poll_reasons` keeps being called. `finished` is emitted for each new result."""

    finished = Signal()

    def __init__(self, session: Session, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._reader = BackgroundReader(jobs, lambda: session)
        self._cache_key: tuple[object, ...] = ()
        self._job: Job | None = None
        self._reasons: tuple[SubsystemEffect, ...] | None = None
        self._checked_at = 0.0

    def poll_reasons(self, state: ClusterState, node: str) -> tuple[SubsystemEffect, ...]:
        """Return the latest result, or a reason to wait if there is none yet. Starts a check if one is due."""
        online = frozenset(node_state.name for node_state in state.nodes.nodes if node_state.online)
        subject = (node, online, frozenset(subsystem.id for subsystem, _reading in state.fresh_subsystem_states))
        if subject != self._cache_key:
            self.reset()
            self._cache_key = subject
        age = time.monotonic() - self._checked_at
        if self._job is None and (self._reasons is None or age > self._interval()):
            self._start(state, node)
        if self._reasons is None or age > MAX_READING_AGE_SECONDS:
            title = _("Checking that services respond and start at boot")
            return (SubsystemEffect("nodes", FailureEffect(Harm.UNKNOWN, title, temporary=True)),)
        return self._reasons

    def reset(self) -> None:
        """Discard the result, because the cluster or the selected node has changed."""
        if self._job is not None:
            self._job.cancel()
        self._job = None
        self._reasons = None

    def _interval(self) -> float:
        has_objection = any(
            reason.effect.temporary or reason.effect.harm >= Harm.UNKNOWN for reason in self._reasons or ()
        )
        return RECHECK_INTERVAL if has_objection else CHECK_INTERVAL

    def _start(self, state: ClusterState, node: str) -> None:
        def finish(reasons: tuple[SubsystemEffect, ...]) -> None:
            if job is self._job:
                self._job = None
                self._reasons = reasons
                self._checked_at = time.monotonic()
                self.finished.emit()

        job = self._job = self._reader.read(
            self,
            lambda session, inner: run_live_checks(session, state, (node,), inner).reasons,
            finish,
            lambda error: finish((SubsystemEffect("nodes", not_checked_effect(node, error)),)),
        )
