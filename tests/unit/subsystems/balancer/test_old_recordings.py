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
        playback.clock.seek(playback.clock.end_time)
        manager = session.require_manager(BALANCER)
        newest = manager.list_config_versions(Job("read"))[0]
        assert b"\nlisten " in manager.read_config_version(newest.id, Job("read"))
