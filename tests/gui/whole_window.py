"""The whole window on a made-up cluster: whatever a page or a dialog reads gives an example of what it returns."""

from __future__ import annotations

import sys
import time
from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest
import shiboken6
from PySide6.QtCore import QEvent, QSize, QTimer
from PySide6.QtWidgets import QApplication, QFileDialog

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.settings import Launch, Settings
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.features.roles.model import Look
from nasclustergui.subsystems.logs.manager import LogSession
from nasclustergui.subsystems.logs.model import Entry, Severity
from nasclustergui.ui import screen_room
from nasclustergui.ui.jobs import Jobs
from nasclustergui.window import opener
from nasclustergui.window.controller import Controller
from nasclustergui.window.frame import Frame
from nasclustergui.window.opener import Opener
from tests.gui import balancer_scenes, cluster_scenes, storage_scenes
from tests.recorded import examples
from tests.recorded.offline import Offline
from tests.recorded.states import having

FEATURES = dict.fromkeys(("features.quota", "features.bitrot", "diagnostics.latency-measurement"), "on")


class PromptJobs(Jobs):
    """Does all work in the GUI's thread, at its next turn: the same happens in each run. `left`: not done yet."""

    left = 0

    def submit(
        self, owner: Any, job: Job, work: Any, done: Any = bool, failed: Any = bool, _stopped: Any = None
    ) -> Job:
        """At the next turn."""
        self.left += 1

        def act() -> None:
            self.left -= 1
            if not shiboken6.isValid(owner) or job.cancelled:
                return
            try:
                job.result = work(job)
            except Exception as error:
                failed(error)
            else:
                job.state = JobState.DONE
                done(job.result)

        QTimer.singleShot(0, self, act)
        return job


def _some_logs(session: LogSession) -> None:
    now = round(time.time() * 1e6)
    texts = {"Started the service.": Severity.INFO, "No space left on the device": Severity.ERROR}
    nodes = zip(session.query.nodes, texts.items(), strict=False)
    session._news.extend(Entry(node, "journal", now, kind, "glusterd", text) for node, (text, kind) in nodes)


def open_window(patch: pytest.MonkeyPatch, size: QSize) -> Opener:
    """The window on a screen of that size, and what is behind it; connects to nobody.

    `patch`: its end brings the real program back.
    """
    patch.setitem(examples.FITTING, "EndpointTls.url", "https://10.0.0.1:2379")
    patch.setitem(examples.FITTING, "Candidate.look", examples.Examples(0).of(Look))  # else a finding is in the way
    Offline(patch)
    patch.setattr(EtcdClient, "watch_prefix", Mock(return_value=Mock(ended=False)))
    patch.setattr(LogSession, "start", _some_logs)
    patch.setattr(Session, "plan_anew", lambda _session, plan, _job: plan)
    patch.setattr(Controller, "start", Mock())
    patch.setattr(opener, "Jobs", PromptJobs)
    for name in ("getOpenFileName", "getOpenFileNames", "getSaveFileName"):
        patch.setattr(QFileDialog, name, Mock(return_value=("", "")))
    patch.setattr(QFileDialog, "getExistingDirectory", Mock(return_value=""))
    for module in [module for module in sys.modules.values() if getattr(module, "room", None) is screen_room.room]:
        patch.setattr(module, "room", lambda _window: size)
    behind = Opener(Frame(), Launch(smoke=True), Settings())
    known = cluster_scenes.PROFILE
    nodes = (*known.nodes, NodeProfile(examples.NAME, "10.20.0.99"))  # the examples speak of it
    space = behind.open_profile(None, replace(known, nodes=nodes, balancers=balancer_scenes.HOSTS))
    pool = storage_scenes.pool(at=time.time())
    volumes = tuple(replace(volume, options=dict(volume.options) | FEATURES) for volume in pool.volumes)
    state = cluster_scenes.cluster(replace(pool, volumes=volumes))
    space.controller.state = having(state, balancer=balancer_scenes.busy())
    space.controller.set_machines({})
    behind.frame.resize(size)
    behind.frame.show()
    return behind


def settle(jobs: Jobs) -> None:
    """Until nothing is left to read or to lay out."""
    assert isinstance(jobs, PromptJobs)
    for _turn in range(50):
        QApplication.processEvents()
        QApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)  # as the program's own loop would
        if not jobs.left:
            break
    for _turn in range(3):  # what a change of texts asks for, and what that asks for in turn
        QApplication.processEvents()
