"""The whole window on a fake cluster, where every read returns a generated example of its result type."""

import sys
import time
from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest
import shiboken6
from PySide6.QtCore import QEvent, QSize, QTimer
from PySide6.QtWidgets import QApplication, QFileDialog

import nasclustergui.subsystems.terminal.page.window  # noqa: F401  # It must be loaded to be patched.
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.node_roles.model import EtcdInstallation
from nasclustergui.subsystems.logs.manager import LogQuerySession
from nasclustergui.subsystems.logs.model import LogEntry, LogSeverity
from nasclustergui.ui import screen_size
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window import cluster_opener
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.controller import ClusterController
from nasclustergui.window.main_window import MainWindow
from tests.recorded import examples
from tests.recorded.offline import Offline
from tests.recorded.states import having
from tests.support import balancer_scenes, cluster_scenes, storage_scenes

# A layout request climbs one level of widgets per turn of the event loop, and the new size can start another climb.
# Turns with nothing to do cost next to nothing.
LAYOUT_TURNS = 60
FEATURES = dict.fromkeys(("features.quota", "features.bitrot", "diagnostics.latency-measurement"), "on")


class ImmediateJobs(JobRunner):
    """Runs every job in the GUI thread at the next event loop turn, so that runs are deterministic.

    `pending` counts the jobs that have not run yet.
    """

    pending = 0

    def submit(
        self, owner: Any, job: Job, work: Any, on_done: Any = bool, on_failed: Any = bool, on_cancelled: Any = None
    ) -> Job:
        """Schedule the job for the next turn."""
        self.pending += 1

        def act() -> None:
            self.pending -= 1
            if not shiboken6.isValid(owner) or job.cancelled:
                return
            try:
                job.result = work(job)
            except Exception as error:
                on_failed(error)
            else:
                job.state = JobState.DONE
                on_done(job.result)

        QTimer.singleShot(0, self, act)
        return job


def _add_sample_logs(session: LogQuerySession) -> None:
    now = round(time.time() * 1e6)
    texts = {"Started the service.": LogSeverity.INFO, "No space left on the device": LogSeverity.ERROR}
    nodes = zip(session.query.nodes, texts.items(), strict=False)
    session._new_entries.extend(
        LogEntry(node=node, source="journal", at=now, severity=kind, unit="glusterd", text=text)
        for node, (text, kind) in nodes
    )


def open_window(patch: pytest.MonkeyPatch, size: QSize) -> ClusterOpener:
    """Open the window on a screen of this size without connecting to anything. `patch` undoes the fakes."""
    patch.setitem(examples.FIXED_VALUES, "EndpointTls.url", "https://10.0.0.1:2379")
    # otherwise a finding would block the promotion
    patch.setitem(examples.FIXED_VALUES, "PromotionCandidate.installation", examples.Examples(0).of(EtcdInstallation))
    Offline(patch, generates_backup_jobs=False)
    patch.setattr(EtcdClient, "watch_prefix", Mock(return_value=Mock(ended=False)))
    patch.setattr(LogQuerySession, "start", _add_sample_logs)
    patch.setattr(Session, "replan", lambda _session, plan, _job: plan)
    patch.setattr(ClusterController, "start", Mock())
    patch.setattr(cluster_opener, "JobRunner", ImmediateJobs)
    for name in ("getOpenFileName", "getOpenFileNames", "getSaveFileName"):
        patch.setattr(QFileDialog, name, Mock(return_value=("", "")))
    patch.setattr(QFileDialog, "getExistingDirectory", Mock(return_value=""))
    for module in [
        module
        for module in list(sys.modules.values())
        if vars(module).get("max_window_size") is screen_size.max_window_size
    ]:
        patch.setattr(module, "max_window_size", lambda _window: size)
    opener = ClusterOpener(MainWindow(), LaunchOptions(smoke=True), Settings())
    known = cluster_scenes.PROFILE
    nodes = (*known.nodes, NodeProfile(examples.NAME, "10.20.0.99"))  # the generated examples refer to this node
    space = opener.open_profile(None, replace(known, nodes=nodes, balancers=balancer_scenes.HOSTS))
    pool = storage_scenes.pool(at=time.time())
    volumes = tuple(replace(volume, options=dict(volume.options) | FEATURES) for volume in pool.volumes)
    state = cluster_scenes.cluster(replace(pool, volumes=volumes))
    space.controller.state = having(state, balancer=balancer_scenes.busy())
    space.controller.merge_machine_readings({})
    opener.main_window.resize(size)
    opener.main_window.show()
    return opener


def settle(jobs: JobRunner) -> None:
    """Process events until all jobs and layouts are done."""
    assert isinstance(jobs, ImmediateJobs)
    for _turn in range(50):
        QApplication.processEvents()
        QApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)  # as the real event loop would
        if not jobs.pending:
            break
    for _turn in range(LAYOUT_TURNS):
        QApplication.processEvents()
