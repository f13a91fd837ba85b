"""GlusterFS plans verify their results against a real pool, and detect a command that had no effect."""

import sys
from dataclasses import replace

import pytest

from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.volumes.plans import plan_stop
from tests.lab.cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=300, snap=True, etcd=False)
CHANGES = {
    "options": (
        "volume set data network.ping-timeout 17",
        "volume reset data network.ping-timeout",
        "volume quorum data fixed 2",
        "volume quorum data default",
        "volume quorum data ratio 60",
        "volume set all cluster.server-quorum-ratio 51",
        "volume reset all cluster.server-quorum-ratio",
        "volume profile data start",
        "volume profile data stop",
    ),
    "quota": (
        "volume quota data enable",
        "volume quota data limit-usage / 50MB 70",
        "volume quota data limit-objects / 1000",
        "volume quota data soft-timeout 2m",
        "volume quota data default-soft-limit 75",
        "volume quota data remove /",
        "volume quota data disable",
    ),
    "bitrot": (
        "volume bitrot data enable",
        "volume bitrot data scrub pause",
        "volume bitrot data scrub resume",
        "volume bitrot data scrub-frequency daily",
        "volume bitrot data scrub-throttle normal",
        "volume bitrot data signing-time 30",
        "volume bitrot data disable",
    ),
    "snapshots": (
        "snapshot config data snap-max-hard-limit 20",
        "snapshot config snap-max-soft-limit 80 auto-delete enable",
        "snapshot create first data",
        "snapshot activate first",
        "snapshot deactivate first",
        "snapshot create second data",
        "snapshot delete volume data",
        "snapshot schedule data daily --keep 3",
        "snapshot schedule data daily remove",
    ),
    "bricks": (
        "volume add-brick data node1:/bricks/d2/data node2:/bricks/d2/data node3:/bricks/d2/data",
        "volume remove-brick data node1:/bricks/d2/data node2:/bricks/d2/data node3:/bricks/d2/data force",
        "volume reset-brick data node3:/bricks/d1/data start",
        "volume start data force",
        "volume stop data",
        "volume start data",
    ),
}


def change(lab: Lab, line: str) -> None:
    words = ("--cluster", str(lab.profile_path), "gluster", *line.split(), "--yes", "--confirm", "data")
    done = lab.hub(sys.executable, "-m", "nasclustergui", *words, check=False)
    assert done.returncode == 0, f"{line}\n{done.stdout}{done.stderr}"


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    change(cluster, "volume create data replica 3 node1:/bricks/d1/data node2:/bricks/d1/data node3:/bricks/d1/data")
    return cluster


@pytest.mark.parametrize("area", CHANGES)
def test_postconditions_hold_after_changes(lab: Lab, area: str) -> None:
    for line in CHANGES[area]:
        change(lab, line)


def test_command_without_effect_fails_verification(lab: Lab, session: Session) -> None:
    job = Job("stop", unlisted=True)
    state = session.require_manager(GLUSTER).read_for_planning(job)
    plan = plan_stop(state.volumes[0], state, session.profile.name)
    (step,) = plan.steps
    at_once = tuple(replace(condition, timeout=0.0) for condition in step.postconditions)
    harmless = replace(
        step, command=commands.volume_start("data", force=True), undo_command=None, postconditions=at_once
    )
    with pytest.raises(PostconditionFailed, match="Volume data is still started"):
        session.executor.run(replace(plan, steps=(harmless,), rebuild_recipe=None), job)
