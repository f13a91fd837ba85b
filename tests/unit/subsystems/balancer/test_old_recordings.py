"""Load balancer data in recordings from an earlier release can still be queried."""

from contextlib import closing
from pathlib import Path

from nasclustergui.core.job import Job
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from nasclustergui.subsystems.balancer.subsystem import BALANCER

RECORDING = Path(__file__).parents[3] / "recorded" / "release_f3df4f8d" / "office.nasrec"


def test_earlier_recording_has_configuration_history() -> None:
    with closing(Playback([RECORDING])) as playback, closing(playback_session(playback)) as session:
        playback.clock.set(playback.clock.last)
        manager = session.require_manager(BALANCER)
        newest = manager.versions(Job("read"))[0]
        assert b"\nlisten " in manager.version(newest.id, Job("read"))
