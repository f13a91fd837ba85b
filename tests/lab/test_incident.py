"""An incident bundle of a real cluster, saved from the command line, with states and logs but no addresses."""

import json
import sys
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core import clock
from nasclustergui.core.job import Job
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.unit.recording.test_secrets import all_contents

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300}


def test_incident_bundle_without_prior_recording(cluster: Lab, tmp_path: Path) -> None:
    cluster.sh(1, "gluster --mode=script volume create data 10.77.0.11:/bricks/d1/data")
    cluster.sh(1, "gluster volume start data && mount -t glusterfs node1:/data /mnt")
    login = cluster.sh(1, "sed -En 's/^(username|password)=//p' /var/lib/glusterd/vols/data/info").stdout.split()
    cluster.sh(1, "echo login user=nas password=hunter2hunter2 port=25 | systemd-cat -t backup")
    target = tmp_path / "sent.nasrec"
    arguments = ("incident", str(target), "--anonymize", "--json", "--cluster", str(cluster.profile_path))
    done = cluster.hub(sys.executable, "-m", "nasclustergui", *arguments, timeout=120)
    result = json.loads(done.stdout)
    assert result["missing"] == []
    assert {"readings", "logs"} <= set(result["parts"])
    texts = b"".join(all_contents(target))
    assert b"login user=nas password=*** port=25" in texts
    assert b"hunter2" not in texts
    assert b"option password ***" in texts
    assert [secret.encode() in texts for secret in login] == [False, False]
    assert b"10.77." not in texts
    with closing(Playback([target])) as playback:
        playback.clock.seek(playback.clock.end_time)
        clock.set_playback_clock(playback.clock.now)
        with closing(playback_session(playback)) as session:
            state = session.read_all(Job("look"))
        clock.set_playback_clock(None)
    assert [volume.name for volume in state.state_of(GLUSTER).volumes] == ["data"]
    assert len(state.state_of(ETCD).members) == 2
