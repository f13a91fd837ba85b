"""Which differences before and after a plan are outages, and how they reach the user."""

import json
from argparse import Namespace
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.side_effects import watch
from nasclustergui.cluster.side_effects.compare import find_side_effects
from nasclustergui.cluster.side_effects.scope import can_affect, endpoints_to_probe, subsystems_to_compare
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Recipe
from nasclustergui.core.probes import FailureKind, ProbeResult
from nasclustergui.core.secret import Secret
from nasclustergui.core.side_effects import SideEffects
from nasclustergui.execution.executor import Executor
from nasclustergui.session.probes.endpoints import have_same_lasting_probes
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.model import QuotaEnforcement
from nasclustergui.subsystems.share.endpoints import endpoints
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.users.plans import plan_add_user
from tests.support import cluster_scenes, shares
from tests.support.executor_fakes import PROFILE, FakeAudit, FakeDriver, plan, step
from tests.support.probe_states import blocked_port, directory_probe, fails, probed_cluster, result, share, smb_probe


def team(*results: ProbeResult) -> ClusterState:
    return probed_cluster(share("team", *results, depends_on=("gluster/volume/files",)))


def changing(*resources: str, severity: Severity = Severity.INFO) -> Plan:
    return plan(step("a"), locked_resources=resources, consequences=(Consequence(severity, "Note"),))


WORKING = team(result(smb_probe(1)), result(smb_probe(2)))
BROKEN = team(result(smb_probe(1)), blocked_port())
UNREADABLE = replace(WORKING, read_errors={"gluster": NasError("No response.")})
CHANGE = changing("gluster/other/bricks")


@pytest.mark.parametrize(
    ("change", "is_outage"),
    [
        (changing("gluster/files/settings"), True),
        (changing("gluster/files/settings", severity=Severity.WARN), False),
        (changing("gluster/file/settings", severity=Severity.CRITICAL), True),
        (changing("gluster/peers", severity=Severity.WARN), False),
        (changing("share/smb", "node/node1/system", severity=Severity.WARN), False),
        (changing("share", "node/node1", severity=Severity.WARN), True),
    ],
)
def test_warning_covers_only_own_objects_and_hides_nothing(change: Plan, is_outage: bool) -> None:
    effects = find_side_effects(WORKING, BROKEN, [change])
    assert (len(effects.outages), len(effects.problems)) == ((1, 0) if is_outage else (0, 1))


def test_earlier_failure_is_not_blamed_but_its_spread_is() -> None:
    assert find_side_effects(BROKEN, BROKEN, [CHANGE]) == SideEffects()
    assert find_side_effects(BROKEN, team(result(smb_probe(1), fails()), blocked_port()), [CHANGE]).outages


def test_deleted_and_created_endpoints_are_no_outages() -> None:
    assert find_side_effects(WORKING, probed_cluster(), [CHANGE]) == SideEffects()
    created = find_side_effects(probed_cluster(), BROKEN, [CHANGE])
    assert (len(created.outages), len(created.problems)) == (0, 1)


NEW_SHARE = changing("share/smb", severity=Severity.WARN)
DENIED = result(directory_probe(1), fails("node1", FailureKind.PERMISSION))


@pytest.mark.parametrize(
    ("change", "has_failed"),
    [
        (NEW_SHARE, True),
        (changing("share/smb", severity=Severity.CRITICAL), False),
        (replace(NEW_SHARE, follow_up_recipe=Recipe(changing, (), {}, 0.0)), False),
        (changing("share/nfs"), False),
        (CHANGE, False),
    ],
)
def test_new_object_must_pass_its_check(change: Plan, has_failed: bool) -> None:
    effects = find_side_effects(probed_cluster(), team(DENIED), [change])
    assert (len(effects.problems), bool(effects.failed_checks)) == (1, has_failed)


def test_new_object_is_not_blamed_for_an_older_failure() -> None:
    after = probed_cluster(*BROKEN.probes.endpoints, share("new", result(smb_probe(1)), blocked_port()))
    assert not find_side_effects(BROKEN, after, [NEW_SHARE]).failures


def with_shares(state: ClusterState, reading: ShareState) -> ClusterState:
    return replace(state, profile=shares.PROFILE, states_by_subsystem={**state.states_by_subsystem, "share": reading})


@pytest.mark.parametrize(
    ("change", "outcome"),
    [
        (changing("share/nfs", severity=Severity.WARN), "new outage"),
        (changing("share/smb", severity=Severity.WARN), "check failed"),
        (changing("share/addresses", severity=Severity.WARN), "done"),
        (changing("gluster/files", severity=Severity.CRITICAL), "done"),
    ],
)
def test_shares_that_no_node_serves(change: Plan, outcome: str) -> None:
    unmounted = shares.with_nodes(shares.OFFICE, *shares.NODES, mounts=())
    effects = find_side_effects(with_shares(WORKING, shares.OFFICE), with_shares(team(), unmounted), [change])
    assert any("No node serves" in line for line in effects.lines())
    assert effects.outcome == outcome


def test_stopped_quota_daemon_of_another_volume_is_an_outage() -> None:
    pool = WORKING.states_by_subsystem["gluster"]
    volume = replace(pool.volumes[0], quota=QuotaEnforcement(nodes_without_daemon=("node1",)))
    states = {**WORKING.states_by_subsystem, "gluster": replace(pool, volumes=(volume,))}
    after = replace(WORKING, states_by_subsystem=states)
    (outage,) = find_side_effects(WORKING, after, [CHANGE]).outages
    assert outage.key == f"gluster/{volume.name}/writes/quotad"
    assert find_side_effects(UNREADABLE, after, [CHANGE]) == SideEffects(
        not_compared=("GlusterFS could not be read before the change: No response.",)
    )


def test_only_what_the_plan_can_affect_is_read() -> None:
    profile = cluster_scenes.PROFILE
    assert subsystems_to_compare(CHANGE, profile) == {"gluster"}
    assert not subsystems_to_compare(plan(step("put", node="")), profile)
    assert not subsystems_to_compare(plan(replace(step("a"), driver="monitoring")), profile)
    on_node3 = plan(replace(step("a", node="node3"), driver="nodes"))
    assert subsystems_to_compare(on_node3, profile) >= {"gluster", "etcd"}
    assert not can_affect(on_node3, WORKING.probes.endpoints[0].endpoint)


class WatchedCluster:
    """An executor whose readings are scripted. Each look at the clock takes half of the settling time."""

    user = "admin"

    def __init__(self, patch: pytest.MonkeyPatch, *after: object, polled: ClusterState | None = None) -> None:
        self.read_before = Mock(return_value=WORKING)
        patch.setattr(watch, "read_before", self.read_before)
        patch.setattr(watch, "read_after", Mock(side_effect=after))
        patch.setattr(watch, "SETTLE_INTERVAL", 0)
        times = [n * watch.SETTLE_TIMEOUT / 2 for n in range(9)]
        patch.setattr(watch, "time", SimpleNamespace(monotonic=Mock(side_effect=times)))
        self.audit = FakeAudit()
        self.executor = Executor({"gluster": FakeDriver()}, self.audit, PROFILE)
        session = SimpleNamespace(profile=cluster_scenes.PROFILE)
        self.executor.observe_plan = watch.SideEffectWatch(session, polled and (lambda: polled)).observe

    def run_command(self, *, as_json: bool = False, change: Plan = CHANGE) -> int:
        options = Namespace(ensure=False, script=False, dry_run=False, confirm="", yes=True, wait_lock=0, json=as_json)
        return run_plan_command(self, change, options)


@pytest.mark.parametrize(
    ("after", "status", "text"),
    [
        ((BROKEN, BROKEN), 10, "New outage: SMB at"),
        ((BROKEN, UNREADABLE), 10, "New outage: SMB at"),
        ((BROKEN, Cancelled()), 10, "cancelled after the last step"),
        ((UNREADABLE,), 0, "could not be read after the change"),
    ],
)
def test_result_is_printed_and_audited(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], after: tuple[object], status: int, text: str
) -> None:
    cluster = WatchedCluster(monkeypatch, *after)
    assert cluster.run_command() == status
    assert text in capsys.readouterr().out
    assert text in cluster.audit.entries[-1].output
    assert cluster.audit.entries[-1].outcome == ("new outage" if status else "done")


def test_failed_check_is_no_success(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    after = probed_cluster(*WORKING.probes.endpoints, share("new", DENIED))
    cluster = WatchedCluster(monkeypatch, after, after)
    assert cluster.run_command(change=NEW_SHARE) == 9
    output = capsys.readouterr().out
    assert "Failed check: The directory of team" in output
    assert "Done." not in output
    assert cluster.audit.entries[-1].outcome == "check failed"


def test_check_that_is_turned_off_says_so(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setenv(watch.OUTAGE_CHECK_VARIABLE, "off")
    cluster = WatchedCluster(monkeypatch)
    assert cluster.run_command(as_json=True) == 0
    assert "turned it off" in json.loads(capsys.readouterr().out)["side_effects"]["not_compared"][0]
    cluster.read_before.assert_not_called()


def test_transient_outage_is_done(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    assert WatchedCluster(monkeypatch, BROKEN, WORKING).run_command(as_json=True) == 0
    assert json.loads(capsys.readouterr().out)["side_effects"] == {"outages": [], "problems": [], "not_compared": []}


def test_failed_first_reading_does_not_stop_the_plan(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = WatchedCluster(monkeypatch)
    cluster.read_before.side_effect = NasError("No response.")
    job = Job("change")
    cluster.executor.run(CHANGE, job)
    assert job.side_effects.not_compared == ("No response.",)


def test_polled_state_is_used_only_if_it_is_newer_than_the_last_plan(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watch, "MAX_POLL_AGE", float("inf"))
    cluster = WatchedCluster(monkeypatch, WORKING, WORKING, polled=WORKING)
    for readings in (0, 1):
        cluster.executor.run(CHANGE, Job("change"))
        assert cluster.read_before.call_count == readings


def test_lasting_probes_are_the_same_only_if_all_are_known() -> None:
    before = ClusterState(shares.PROFILE, states_by_subsystem={"share": shares.OFFICE})
    larger = replace(shares.OFFICE, shares=(*shares.OFFICE.shares, shares.share("new")))
    unmounted = with_shares(before, shares.with_nodes(shares.OFFICE, *shares.NODES, mounts=()))
    assert have_same_lasting_probes(before, replace(before))
    assert not have_same_lasting_probes(before, with_shares(before, larger))
    assert not have_same_lasting_probes(unmounted, unmounted)
    assert not have_same_lasting_probes(before, replace(before, read_errors={"share": NasError("No response.")}))


def test_new_user_or_share_probes_only_the_folders_that_it_concerns() -> None:
    state = replace(shares.OFFICE, shares=(shares.share("open"), shares.share("closed", users=("alice",))))

    def probed_folders(change: Plan) -> set[str]:
        selected = list(endpoints_to_probe(change, endpoints(state, shares.PROFILE)))
        assert all(any(probe.kind == "smb.negotiate" for probe in endpoint.probes) for endpoint in selected)
        return {endpoint.name for endpoint in selected for probe in endpoint.probes if probe.kind == "shares.access"}

    def create(directory: str) -> Plan:
        return plan_create_share(state, ShareSpec("new", state.shares[0].volume, directory=directory), "office")

    assert probed_folders(plan_add_user(state, "dora", Secret("a long password"), "office")) == {"open"}
    assert probed_folders(create("new")) == set()
    assert probed_folders(create("closed/inner")) == {"closed"}
    assert probed_folders(create("")) == {"open", "closed"}
