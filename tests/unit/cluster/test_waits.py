"""A start and a rolling maintenance wait only for what can resolve itself. The readings are scripted."""

import time
from collections.abc import Callable
from dataclasses import replace
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.maintenance import driver as maintenance
from nasclustergui.cluster.maintenance.obstacles import parse_stopped_units
from nasclustergui.cluster.power.checks import SETTLE_SECONDS, ClientsAreServed
from nasclustergui.cluster.power.driver import PowerDriver
from nasclustergui.cluster.reboot.checks import LiveCheckResults
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.events import Problem, Resolution, Severity
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.patience import PATIENCE_SECONDS
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.execution.verification import wait_for_postconditions
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.session.discovery import DiscoveryState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.recorded import pools
from tests.support.impact_states import cluster, voters, with_backlogs
from tests.support.probe_states import blocked_port, probed_cluster, probes_state, result, share, smb_probe

SERVED = probed_cluster(share("team", result(smb_probe(1))))
BLOCKED = probed_cluster(share("team", blocked_port()))
STEP = Step("Wait", "", Command(("true",)), "power", driver_args={"node": "node2"})
DIFFERENCE = Problem("gluster/data/differences", Severity.CRITICAL, "The copies differ")


class Scene:
    """A session whose state depends on the seconds that the job has slept."""

    def __init__(self, patch: pytest.MonkeyPatch) -> None:
        self.seconds = 0.0
        self.state_at: Callable[[float], ClusterState] = lambda _seconds: SERVED
        self.problems: list[Problem] = []
        self.systemd = {"list-jobs": "No jobs running.", "show": ""}
        self.job = Job("wait", unlisted=True)
        self.nodes = {"node2": SimpleNamespace(run=lambda command, _job: Result(0, self.systemd[command.argv[1]]))}
        self.prober = SimpleNamespace(probe_once=lambda state, _job: state.probes)
        self.read_all_with_details = self.read_all
        patch.setattr(time, "monotonic", lambda: self.seconds)
        patch.setattr(self.job, "sleep", self._sleep)
        patch.setitem(vars(GLUSTER), "problems", lambda state, _offline: self._problems(state))
        patch.setattr(maintenance.MaintenanceDriver, "_not_recovered", lambda *_arguments: "")
        self._earlier_pool: object = None

    def _sleep(self, seconds: float) -> None:
        self.seconds += max(seconds, 5.0)
        assert self.seconds < 10_000, "The wait does not end."

    def _problems(self, pool: object) -> tuple[Problem, ...]:
        return () if pool is self._earlier_pool else tuple(self.problems)

    def invalidate_cache(self) -> None:
        pass

    def read_all(self, _job: Job) -> ClusterState:
        return self.state_at(self.seconds)

    def add_probe_results(self, state: ClusterState, _job: Job) -> ClusterState:
        return state

    def start(self) -> None:
        condition = ClientsAreServed().as_postcondition("Served", timeout=900)
        wait_for_postconditions([condition], STEP, {"power": PowerDriver(self)}, self.job)

    def recover(self) -> None:
        scan = NodeDaemons((Daemon("gluster", "glusterd", unit="glusterd.service"),))
        driver = maintenance.MaintenanceDriver(self)
        driver.state_before = replace(healing(), discovery=DiscoveryState({"node2": scan}))
        self._earlier_pool = driver.state_before.states_by_subsystem["gluster"]
        driver.wait_for_task(STEP, self.job)


def healing(pending: int = 0, **brick_changes: int) -> ClusterState:
    """Return a cluster in which node2 has missed changes."""
    volume = with_backlogs(pools.volume(), pending, 0, pending)
    volume = replace(volume, bricks=tuple(replace(brick, **brick_changes) for brick in volume.bricks))
    return cluster(gluster=pools.state(volume), etcd=voters(True, True, True))


def unreachable(_seconds: float) -> ClusterState:
    return replace(healing(), probes=probes_state(share("team", blocked_port())))


@pytest.fixture
def scene(monkeypatch: pytest.MonkeyPatch) -> Scene:
    return Scene(monkeypatch)


@pytest.mark.parametrize(("resolution", "seconds"), [(Resolution.UNCERTAIN, SETTLE_SECONDS), (Resolution.MANUAL, 0)])
def test_start_ends_when_clients_are_served(scene: Scene, resolution: Resolution, seconds: float) -> None:
    scene.problems = [replace(DIFFERENCE, resolution=resolution)]
    scene.start()
    assert scene.seconds == seconds
    assert "The copies differ" in scene.job.result_text


def test_start_waits_for_a_starting_service(scene: Scene) -> None:
    scene.state_at = lambda seconds: BLOCKED if seconds < 150 else SERVED
    scene.start()
    assert scene.seconds == 150


@pytest.mark.parametrize("resolution", [Resolution.UNCERTAIN, Resolution.MANUAL])
def test_start_fails_early_if_clients_stay_unserved(scene: Scene, resolution: Resolution) -> None:
    scene.problems = [Problem("share/x", Severity.CRITICAL, "No node", resolution=resolution, fails_clients=True)]
    with pytest.raises(PostconditionFailed, match="No node"):
        scene.start()
    assert scene.seconds == PATIENCE_SECONDS[resolution]


def test_recovery_follows_a_slow_heal(scene: Scene) -> None:
    scene.state_at = lambda seconds: healing(3 - int(seconds // 1000))
    scene.recover()
    assert scene.seconds == 3000


def test_recovery_stops_at_a_split_brain(scene: Scene) -> None:
    scene.state_at = lambda _seconds: healing(1, split_brain_count=1)
    scene.problems = list(find_problems(scene.state_at(0).states_by_subsystem["gluster"]))
    with pytest.raises(NasError, match="in split-brain") as caught:
        scene.recover()
    assert "select the one to keep" in caught.value.hint
    assert scene.seconds == PATIENCE_SECONDS[Resolution.MANUAL]


@pytest.mark.parametrize(
    ("systemd", "problems", "resolution"),
    [
        ({}, [], Resolution.UNCERTAIN),
        ({"list-jobs": "81 glusterd.service start running"}, [], Resolution.AUTOMATIC),
        ({"show": "Id=glusterd.service\nActiveState=failed\nUnitFileState=enabled"}, [], Resolution.MANUAL),
        ({}, [DIFFERENCE], Resolution.UNCERTAIN),
        ({}, [replace(DIFFERENCE, resolution=Resolution.MANUAL)], Resolution.MANUAL),
        ({}, [replace(DIFFERENCE, severity=Severity.BUSY)], Resolution.AUTOMATIC),
    ],
)
def test_recovery_is_as_patient_as_the_cause_deserves(
    scene: Scene, systemd: dict[str, str], problems: list[Problem], resolution: Resolution
) -> None:
    scene.state_at = unreachable
    scene.systemd |= systemd
    scene.problems = problems
    with pytest.raises(NasError, match="not fully recovered"):
        scene.recover()
    assert scene.seconds == PATIENCE_SECONDS[resolution]


def test_units_that_may_still_start_are_not_stopped() -> None:
    states = (("a", "activating", "enabled"), ("b", "inactive", "disabled"), ("c", "inactive", "masked"))
    output = "\n\n".join("Id={}\nActiveState={}\nUnitFileState={}".format(*unit) for unit in states)
    assert parse_stopped_units(output) == ("c",)


@pytest.mark.parametrize(
    ("harm", "is_busy", "resolution"),
    [
        (Harm.UNKNOWN, False, Resolution.UNCERTAIN),
        (Harm.UNKNOWN, True, Resolution.AUTOMATIC),
        (Harm.OUTAGE, False, Resolution.AUTOMATIC),
    ],
)
def test_gate_gives_up_without_a_go(
    scene: Scene, monkeypatch: pytest.MonkeyPatch, harm: Harm, is_busy: bool, resolution: Resolution
) -> None:
    reason = SubsystemEffect("gluster", FailureEffect(harm, "Stuck", temporary=True))
    monkeypatch.setattr(maintenance, "run_live_checks", lambda *_arguments, **_more: LiveCheckResults((reason,)))
    scene.state_at = lambda _seconds: healing()
    scene.problems = [replace(DIFFERENCE, severity=Severity.BUSY)] if is_busy else []
    with pytest.raises(PlanOutdated, match="Stuck"):
        maintenance.MaintenanceDriver(scene).wait_for_go("node2", scene.job, will_reboot=True, will_switch_over=False)
    assert scene.seconds == PATIENCE_SECONDS[resolution]
