"""Press the button of every problem in the whole window, and check that it leads to the problem's subject."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtWidgets import QApplication, QDialog
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview.totals import overview_tiles
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import StoreError
from nasclustergui.core.events import Action
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import ConsulProfile, ServiceProfile
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.snapshots.model import SnapshotConfig, SnapshotInventory
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.row_description import status_cell
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.ui.widgets.parts import Label
from nasclustergui.ui.widgets.sidebar import SidebarBadge
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.plan_refresher import PlanRefresher
from nasclustergui.window.workspace import Workspace
from tests.recorded.ceph_states import CEPH_PROFILE
from tests.recorded.pools import peer
from tests.recorded.states import having
from tests.recorded.troubles import troubles
from tests.support import balancer_scenes, cluster_scenes, storage_scenes
from tests.support.object_faults import HEALTHY_STATES, faults, with_probes
from tests.support.remedies import must_open_plan

TROUBLES = list(troubles())


class IdleJobs(JobRunner):
    """Accepts jobs without running them, so that nothing is read. Only plan refreshes are run."""

    def submit(self, owner: Any, job: Job, work: Any, on_done: Any = None, *_more: Any, **_callbacks: Any) -> Job:
        """Return the job, running it only if it refreshes a plan."""
        if isinstance(owner, PlanRefresher):
            on_done(work(job))
        return job


class StaticSession(Session):
    """A session whose cluster does not change between the click and the plan."""

    def replan(self, plan: Plan, job: Job) -> Plan:
        """Return the plan unchanged."""
        return plan


@pytest.fixture(autouse=True)
def _theme() -> None:
    """Override the default fixture, which would delete the window that these tests share."""


@pytest.fixture(scope="module")
def space(qapp: QApplication) -> Iterator[Workspace]:
    """A workspace that connects to nothing and gets its states from the tests."""
    style.install_style(qapp)
    theme.apply_theme("light")
    jobs = IdleJobs()
    frame = MainWindow()
    profile = replace(cluster_scenes.PROFILE, balancers=("node1", "node2", "node3"))
    profile = replace(profile, ceph=CEPH_PROFILE, drbd=ServiceProfile(("node1", "node2")))
    profile = replace(profile, k3s=ServiceProfile(("node1",)), consul=ConsulProfile(("node1",)))
    profile = replace(profile, share=ServiceProfile(("node1", "node2", "node3")))
    made = Workspace(frame, StaticSession(profile), jobs)
    made.services["gluster"].set_disks(storage_scenes.disks())
    frame.resize(1440, 900)
    frame.show()
    yield made
    made.close()
    jobs.close()
    frame.close()


def show_state(space: Workspace, state: ClusterState) -> None:
    """Show the state as if it had been read."""
    space.controller.state = state
    space.controller.problems = find_problems(state)
    space.controller.verdict = compute_verdict(state, space.controller.problems)
    space.refresh()


@pytest.mark.extended
@pytest.mark.parametrize(("what", "state"), TROUBLES, ids=[what for what, _state in TROUBLES])
def test_button_leads_to_its_subject(space: Workspace, what: str, state: ClusterState) -> None:
    show_state(space, state)
    refused: list[str] = []
    note = lambda _state, text: refused.append(text)  # noqa: E731
    space.services["gluster"].toast_requested.connect(note)
    for problem in find_problems(state):
        if problem.action is None:
            continue
        space.main_window.show_page("alerts")
        space.alerts.tree.select_key(problem.key)
        assert space.alerts.action_button.text() == problem.action.label
        assert space.run_action(problem.action.command), problem.action
        dialogs = [each for each in QApplication.topLevelWidgets() if isinstance(each, QDialog) and each.isVisible()]
        has_plan = any(getattr(dialog, "plan", None) for dialog in dialogs)
        for dialog in dialogs:
            assert not isinstance(dialog, ErrorDialog), dialog.findChildren(Label)[0].text()
            dialog.done(QDialog.DialogCode.Rejected)  # Esc would only stop a running check
        assert has_plan or not must_open_plan(problem.action), f"{problem.action}: see tests/support/remedies.py"
        _assert_target_shown(space, problem.action, bool(dialogs))
    space.services["gluster"].toast_requested.disconnect(note)
    assert refused == []


def _assert_target_shown(space: Workspace, action: Action, opened_dialog: bool) -> None:
    """Assert that the action's page is shown with the right volume, peer or member selected."""
    storage = space.services["gluster"]
    subject = action.subject
    page = space.main_window.current_page()
    match action.id.split("."):
        case ["gluster", "peers"]:
            row = storage.pool_section("peers").tree.current_row()  # type: ignore[attr-defined]
            assert (page, row.cells[0].text) == (storage, subject)
        case [
            "gluster",
            "split-brain" | "healing" | "rebalancing" | "quorum" | "clients" | "quota" | "bitrot" | "verify",
        ]:
            assert (page, storage.volume_page.volume_name) == (storage, subject)
        case ["gluster", "replaced"]:
            assert (page, storage.volume_page.volume_name) == (storage, subject)
        case ["gluster", "snapshots"]:
            snapshots = storage.pool_section("snapshots")
            snapshots.reading._on_value(
                SnapshotInventory((), SnapshotConfig(256, 90, auto_delete=False, activate_on_create=False))
            )
            assert (page, snapshots.tree.current_row().cells[0].text) == (storage, subject)
        case ["gluster", "options"]:
            assert (page, storage.volume_page.volume_name) == (storage, subject.partition("/")[0])
        case ["config", "members"] if subject:
            section = space.services["etcd"].section("members")
            assert section.tree.current_row().cells[0].text == subject  # type: ignore[attr-defined]
        case ["balancer", "show" | "address"]:
            assert page is space.services["balancer"]
        case ["docker", "service" | "member" | "container" | "logs"]:
            part = space.services["docker"].tabs.current_content()  # type: ignore[attr-defined]
            assert (page, part.tree.current_key()) == (space.services["docker"], subject)
        case ["k3s", "show" | "open"]:
            assert (page, page.table.tree.current_key()) == (space.services["k3s"], subject)
        case ["consul", "show"]:
            tab, _slash, key = subject.partition("/")
            assert (page, page.tabs.current_id) == (space.services["consul"], tab)
            assert key in ("", page.tables[tab].tree.current_key())
        case ["consul", "datacenter"]:
            assert page.datacenter == subject
        case ["k3s", "certificates"] | ["consul", "recover"] | ["storage", "add-space"]:
            assert opened_dialog
        case ["share", "users"]:
            assert page.page_id == "people"
            assert subject in ("", page.tables[page.tabs.current_id].tree.current_key())
        case ["share", "smb" | "nodes" as tab]:
            assert (page, page.tabs.current_id) == (space.services["share"], tab)
            assert subject in ("", page.tables[tab].tree.current_key())
        case ["ceph", tab]:
            assert (page, page.page_layout.tabs.current_id) == (space.services["ceph"], tab)
        case ["drbd", verb] if verb != "read":
            assert (page, page.table.tree.current_key()) == (space.services["drbd"], subject)
        case ["backup", "show"]:
            assert (page, page.jobs.tree.current_key()) == (space.protection_page, subject)
        case ["scaling", "policy"]:
            scaling = space.services["scaling"]
            assert page.page_layout.tabs.current_content() is scaling
            assert scaling.policies.tree.current_key() == subject  # type: ignore[attr-defined]
        case ["nodes", "activity"]:
            assert (page, page.page_layout.tabs.current_id) == (space.nodes_page, "activity")
        case ["nodes", "add"]:
            assert page is space.nodes_page
        case ["backup" | "balancer" | "docker", verb] if verb != "read":
            assert opened_dialog
        case ["gluster", "show"]:
            volume = storage.volume()
            assert (page, volume and volume.name) == (storage, subject)
        case ["gluster", verb] if verb != "read":
            assert opened_dialog
        case ["node", "heartbeat" | "remove" | "join" | "rebuild" | "replace"] | ["discovery", "review"]:
            assert opened_dialog
        case ["nodes", tab] if tab != "read":
            assert (page, space.nodes_page.selected_node()) == (space.nodes_page, subject)
            assert tab in ("retry", "connect", space.nodes_page.node_page.tabs.current_id)


def test_sidebar_counts_a_problem_on_its_own_page(space: Workspace) -> None:
    counts = space.main_window.sidebar._model.badges
    # a brick is offline, but all nodes are online
    hurt = having(cluster_scenes.healthy(), gluster=storage_scenes.pool())
    show_state(space, hurt)
    assert [name for name, badge in counts.items() if badge is not None and name != "alerts"] == ["gluster"]
    show_state(space, dict(TROUBLES)["a node is silent"])
    assert counts["nodes"] == SidebarBadge(1, "critical")
    show_state(space, dict(TROUBLES)["no leader"])
    assert (counts["nodes"], counts["config"]) == (None, SidebarBadge(1, "critical"))


def test_certificate_problem_leads_to_the_cluster_settings(
    space: Workspace, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(space.session, "file", tmp_path / "office.toml")
    error = StoreError("The profile has no CA certificate.").with_settings_section("etcd")
    state = replace(cluster_scenes.healthy(), read_errors={"etcd": error})
    show_state(space, state)
    space.main_window.show_page("alerts")
    assert space.alerts.tree.select_key("etcd/read")
    assert space.alerts.action_button.text() == "Cluster settings…"
    with qtbot.waitSignal(space.discovery_flow.settings_requested) as request:
        space.alerts.action_button.click()
    assert request.args == [tmp_path / "office.toml", "etcd"]


def test_action_on_a_missing_subject_is_not_handled(space: Workspace) -> None:
    healthy = cluster_scenes.healthy()
    assert healthy.states_by_subsystem["gluster"] is not None
    show_state(space, having(healthy, gluster=replace(healthy.states_by_subsystem["gluster"], peers=(peer(1),))))
    assert not space.run_action("gluster.split-brain:long-gone")


def test_alert_can_be_acknowledged_and_silenced_from_the_list(space: Workspace) -> None:
    state = dict(TROUBLES)["a node is silent"]
    show_state(space, state)
    space.main_window.show_page("alerts")
    space.alerts.tree.select_key(find_problems(state)[0].key)
    space.alerts.acknowledge_button.click()
    assert space.plan_dialog is not None
    assert space.plan_dialog.plan.title == f"Acknowledge: {find_problems(state)[0].title}"
    space.plan_dialog.reject()
    space.alerts.silence_button.click()
    assert space.main_window.current_page() is space.alerts
    (dialog,) = [each for each in QApplication.topLevelWidgets() if isinstance(each, QDialog) and each.isVisible()]
    dialog.reject()


def test_no_tile_shows_an_affected_object_as_healthy(space: Workspace) -> None:
    titles = {"Node": "Nodes", "Volume": "Volumes", "SMB share": "SMB shares", "Load balancer": "Load balancers"}
    titles |= {"Pool": "OSDs", "DRBD resource": "DRBD", "Swarm service": "Services", "Deployment": "Workloads"}
    for fault in faults():
        state = replace(fault.state, profile=space.session.profile)  # It has every subsystem.
        tiles = {tile.title: tile for tile in overview_tiles(state, fault.verdict.object_statuses)}
        if "Disks" in tiles:  # Ceph stores only failover volumes.
            tiles["OSDs"] = tiles["Disks"]
        for tile in (tiles[titles[item.category]] for item in fault.objects if item.category in titles):
            assert tile.display_state not in HEALTHY_STATES, fault.description
            assert tile.unit != f"of {tile.value} healthy", fault.description


def test_row_and_detail_page_show_a_fault_that_the_service_does_not_report(space: Workspace, qtbot: QtBot) -> None:
    """Rows of one kind share their code, so one such fault of each kind is enough."""
    hidden = {
        item.category: (fault, item)
        for fault in faults()
        for item in fault.objects
        if item.display_state in HEALTHY_STATES
    }
    assert len(hidden) >= 8
    for fault, item in hidden.values():
        show_state(space, fault.state)
        expected = fault.verdict.object_statuses.status_of(item.path)[:2]
        assert space.run_action(item.open_action_id)
        layout = space.main_window.current_page().page_layout
        qtbot.waitUntil(lambda layout=layout: layout.visible_detail() is not None)
        badge = layout.visible_detail().title.badge
        assert (badge.state, badge.label) == expected, fault.description
        layout.close_detail()
        tree = next(tree for tree in layout.findChildren(Tree) if tree.isVisible())
        cell = status_cell(tree.current_row(), is_stale=False)
        assert (cell.state, cell.text) == expected, fault.description


def test_page_follows_a_probe_although_its_own_reading_is_unchanged(space: Workspace) -> None:
    web = replace(balancer_scenes.web(), servers=(balancer_scenes.server(1, 8080),))
    state = having(cluster_scenes.healthy(), balancer=replace(balancer_scenes.busy(), balancers=(web,)))
    page = space.services["balancer"]
    space.main_window.show_page("balancer")
    for failing, expected in (("", "ok"), ("balancer/frontend/web-ui", "critical"), ("", "ok")):
        show_state(space, with_probes(state, failing))
        assert status_cell(page.body.tree.tree_model.row_by_key("web-ui"), is_stale=False).state == expected
        assert page.probe_banner.isVisible() == bool(failing)
