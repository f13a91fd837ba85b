"""Tests of the Members tab with prepared states."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import StoreError
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.etcd.diagnosis.model import EtcdOutage
from nasclustergui.subsystems.etcd.members.dialogs import AddMemberDialog, CompactDialog, SnapshotDialog
from nasclustergui.subsystems.etcd.members.view.section import MembersSection
from nasclustergui.subsystems.etcd.model import EtcdState, Member, MemberAlarm
from nasclustergui.subsystems.etcd.page.section import EtcdPollResult, EtcdReader
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme

MIB = 1 << 20
PROFILE = Profile("fra-storage", tuple(NodeProfile(f"node{n}", f"10.0.0.1{n}") for n in range(1, 5)))
SETTINGS = (
    "ETCD_NAME=node3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.13:2380\n"
    "\n== etcd inactive\n"
)


def member(n: int, **change: Any) -> Member:
    healthy = Member(
        id=0xA0 + n,
        name=f"node{n}",
        node=f"node{n}",
        client_urls=(f"https://10.0.0.1{n}:2379",),
        peer_urls=(f"https://10.0.0.1{n}:2380",),
        healthy=True,
        is_leader=n == 1,
        version="3.4.23",
        db_size=24 * MIB,
        raft_term=7,
        raft_index=412_345,
        endpoint=f"https://10.0.0.1{n}:2379",
        db_size_in_use=9 * MIB,
        revision=31_207,
        response_seconds=0.004,
    )
    return replace(healthy, **change)


def offline_member(n: int) -> Member:
    nothing = {"db_size": None, "db_size_in_use": None, "raft_term": None, "raft_index": None, "revision": None}
    return member(n, healthy=False, error="timed out", version="", response_seconds=None, is_leader=False, **nothing)


def state(*members: Member, alarms: tuple[MemberAlarm, ...] = ()) -> EtcdState:
    return EtcdState(members or (member(1), member(2), member(3)), (), alarms, 1_700_000_000.0)


NOSPACE_ALARMS = tuple(MemberAlarm("NOSPACE", f"node{n}") for n in (1, 2, 3))


class FakeNode:
    name = "node3"

    def run(self, _command: Command, _job: object) -> Result:
        return Result(0, SETTINGS)


class MembersTabHarness:
    def __init__(self, qtbot: QtBot) -> None:
        self.state = state()
        self.jobs = JobRunner()
        nodes: Any = {f"node{n}": FakeNode() for n in range(1, 5)}
        client: Any = None
        store = EtcdHandle(client, nodes, lambda _job: self.state)
        self.section = MembersSection(EtcdReader(PROFILE, self.jobs, lambda: store))
        qtbot.addWidget(self.section)
        self.section.resize(1180, 680)
        self.section.show()
        self.plans: list[Plan] = []
        self.section.plan_proposed.connect(self.plans.append)
        self.show(self.state)

    def show(self, now: EtcdState, error: StoreError | None = None) -> None:
        self.state = now
        self.section.set_poll_result(EtcdPollResult(now, error))

    def select_member(self, n: int) -> None:
        self.section.select(f"node{n}")
        found = self.section.selected_member()
        assert found is not None
        assert found.label == f"node{n}"

    def statuses(self) -> dict[str, str]:
        model = self.section.tree.tree_model
        rows = [model.row(model.index(i, 0)) for i in range(model.visible_row_count())]
        return {row.cells[0].text: row.cells[1].text for row in rows if row is not None}


@pytest.fixture
def scene(qtbot: QtBot) -> Iterator[MembersTabHarness]:
    made = MembersTabHarness(qtbot)
    yield made
    made.jobs.close()


def command_lines(plan: Plan) -> list[str]:
    return [str(step.command) for step in plan.steps]


def press(scene: MembersTabHarness, name: str) -> None:
    one = scene.section.member_actions.button(name)
    assert one in scene.section.member_actions.applicable_buttons()
    assert one.isEnabled(), one.toolTip()
    one.click()


def test_members_are_listed_and_selection_survives_a_poll(scene: MembersTabHarness) -> None:
    assert scene.statuses() == {"node1": "Leader", "node2": "Follower", "node3": "Follower"}
    scene.select_member(3)
    scene.show(state(member(1), member(2, response_seconds=0.009), member(3, raft_index=412_999)))
    chosen = scene.section.selected_member()
    assert chosen is not None
    assert chosen.label == "node3"
    assert scene.section.banner.isHidden()


def test_unknown_values_are_dashes(scene: MembersTabHarness) -> None:
    scene.show(state(member(1), member(2), offline_member(3)))
    scene.select_member(3)
    row = scene.section.tree.current_row()
    assert row is not None
    assert [cell.text for cell in row.cells[1:7]] == ["Not responding", "—", "—", "—", "—", "—"]
    assert scene.section.banner.title() == "One more failure would block all writes to etcd"


def test_without_leader_banner_is_shown_and_actions_are_limited(scene: MembersTabHarness) -> None:
    scene.show(state(member(1, is_leader=False), offline_member(2), offline_member(3)))
    section = scene.section
    assert section.banner.title().startswith("etcd has no leader: 1 of 3 voting members is online, 2 are required")
    assert not section.cluster_actions.button("create").isEnabled()
    assert section.cluster_actions.button("snapshot").isEnabled()
    scene.select_member(1)
    assert section.member_actions.applicable_buttons() == [section.member_actions.button("force")]


def test_force_new_cluster_needs_confirmation_and_warns_of_data_loss(scene: MembersTabHarness, qtbot: QtBot) -> None:
    scene.show(state(member(3, is_leader=False), offline_member(1), offline_member(2)))
    scene.select_member(3)
    press(scene, "force")
    qtbot.waitUntil(lambda: bool(scene.plans))
    plan = scene.plans[0]
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "node3")
    assert "has not received are lost" in plan.consequences[0].title
    assert any("ETCD_FORCE_NEW_CLUSTER=true" in line for line in command_lines(plan))
    assert any("cp -a -T" in line for line in command_lines(plan))
    assert [step.node for step in plan.steps][:2] == ["node1", "node2"]


def test_new_cluster_is_offered_while_no_member_responds(scene: MembersTabHarness, qtbot: QtBot) -> None:
    scene.show(state(offline_member(1), offline_member(2), member(3)), EtcdOutage("etcd is stopped."))
    assert not scene.section.force_button.isVisible()

    scene.section.set_poll_result(EtcdPollResult(None, EtcdOutage("The data is damaged.", survivor="node3")))
    assert scene.section.force_button.isVisible()
    scene.section.force_button.click()

    qtbot.waitUntil(lambda: bool(scene.plans))
    assert scene.plans[0].title == "Force a new etcd cluster from node3"


def test_stale_values_are_marked(scene: MembersTabHarness) -> None:
    scene.show(state(), StoreError("No etcd endpoint is reachable."))
    row = scene.section.tree.current_row()
    assert row is not None
    assert all(cell.stale for cell in row.cells if cell.kind != "state")
    assert not scene.section.cluster_actions.button("create").isEnabled()


def test_loading_and_failed_states(qtbot: QtBot) -> None:
    section = MembersSection(EtcdReader(PROFILE))
    qtbot.addWidget(section)
    section.show()
    assert section.stack.current_view_name() == "loading"
    section.set_poll_result(EtcdPollResult(None, StoreError("No etcd endpoint is reachable.")))
    assert section.stack.current_view_name() == "failed"


def test_transfer_leadership_and_remove_member(scene: MembersTabHarness) -> None:
    scene.select_member(2)
    press(scene, "make-leader")
    assert command_lines(scene.plans[-1]) == ["etcdctl move-leader a2"]
    QTest.keyClick(scene.section.tree, Qt.Key.Key_Delete)
    plan = scene.plans[-1]
    assert command_lines(plan) == ["etcdctl member remove a2"]
    assert (plan.confirmation_name, plan.risk) == ("node2", Risk.DESTRUCTIVE)  # 2 voting members tolerate no failure
    assert (
        plan.consequences[0].text
        == "Afterwards, 2 voting members tolerate no failure: the next failure blocks all changes."
    )


def test_healthy_member_cannot_be_removed_while_another_is_offline(scene: MembersTabHarness) -> None:
    scene.show(state(member(1), member(2), offline_member(3)))
    scene.select_member(2)
    assert not scene.section.member_actions.button("remove").isEnabled()
    assert "all changes would be blocked" in scene.section.member_actions.button("remove").toolTip()
    scene.select_member(3)
    press(scene, "remove")
    assert command_lines(scene.plans[-1]) == ["etcdctl member remove a3"]


def test_defragment_runs_one_at_a_time_with_leader_last(scene: MembersTabHarness) -> None:
    scene.show(state(member(1), member(2), member(3, db_size_in_use=24 * MIB)))
    scene.section.cluster_actions.button("defragment").click()
    plan = scene.plans[-1]
    assert command_lines(plan) == [f"env ETCDCTL_ENDPOINTS=https://10.0.0.1{n}:2379 etcdctl defrag" for n in (2, 1)]
    assert any("Skipped: node3" in one.title for one in plan.consequences)


def test_promote_learner(scene: MembersTabHarness) -> None:
    scene.show(state(member(1), member(2), member(3), member(4, is_learner=True)))
    assert scene.statuses()["node4"] == "Learner"
    scene.select_member(4)
    press(scene, "promote")
    plan = scene.plans[-1]
    assert command_lines(plan) == ["etcdctl member promote a4"]
    assert "4 voting members still tolerate only 1" in plan.consequences[0].text


def test_full_database_is_recovered_in_one_plan(scene: MembersTabHarness, qtbot: QtBot) -> None:
    scene.show(state(alarms=NOSPACE_ALARMS))
    assert scene.statuses() == {"node1": "Full", "node2": "Full", "node3": "Full"}
    QTest.mouseClick(scene.section.nospace_button, Qt.MouseButton.LeftButton)
    qtbot.waitUntil(lambda: bool(scene.plans))
    commands = command_lines(scene.plans[-1])
    assert commands[0] == "etcdctl compact 31207 --physical=true"
    assert [line.partition("10.0.0.1")[2][:1] for line in commands[1:4]] == ["2", "3", "1"]
    assert commands[4:] == ["etcdctl alarm disarm", "etcdctl txn", "etcdctl txn"]
    assert "quota 2.0\u00a0GiB" in scene.plans[-1].consequences[0].text
    scene.section.disarm_button.click()
    assert command_lines(scene.plans[-1]) == ["etcdctl alarm disarm"]


def test_failed_member_is_recovered_in_one_plan(scene: MembersTabHarness, qtbot: QtBot) -> None:
    scene.show(state(member(1), member(2), offline_member(3)))
    scene.select_member(3)
    press(scene, "recover")
    qtbot.waitUntil(lambda: bool(scene.plans))
    plan = scene.plans[-1]
    commands = command_lines(plan)
    assert commands[:2] == ["systemctl stop etcd", "etcdctl member remove a3"]
    assert "mv -T" in commands[2]
    assert "rm " not in " ".join(commands[:4] + commands[5:])
    assert "/var/lib/etcd" not in commands[4]  # Replacing the settings removes a temporary file.
    assert commands[3] == "etcdctl member add node3 --peer-urls=https://10.0.0.13:2380 --learner"
    joined = ",".join(f"node{n}=https://10.0.0.1{n}:2380" for n in (1, 2, 3))
    assert f"$aETCD_INITIAL_CLUSTER={joined}" in plan.steps[4].command.argv
    assert "$aETCD_INITIAL_CLUSTER_STATE=existing" in plan.steps[4].command.argv
    assert commands[5] == "systemctl start etcd"
    assert "member promote" in commands[6]
    assert plan.risk is Risk.CAUTION


def test_add_member_dialog_validates_and_proposes_plan(scene: MembersTabHarness) -> None:
    scene.section.create_new()
    dialog = scene.section.dialog
    assert isinstance(dialog, AddMemberDialog)
    assert not dialog.review_button.isEnabled()
    dialog.fill_from_node("node4", "10.0.0.14")
    assert dialog.url.text() == "https://10.0.0.14:2380"
    assert dialog.review_button.isEnabled(), dialog.validation_error()
    dialog.url.setText("https://10.0.0.12:2380")
    assert "node2 already uses" in dialog.validation_error()
    dialog.url.setText("http://10.0.0.14:2380")
    assert "use https" in dialog.validation_error()
    dialog.url.setText("https://10.0.0.14:2380")
    dialog.learner.setChecked(False)
    dialog.learner.setChecked(True)
    dialog.accept()
    assert command_lines(scene.plans[-1]) == ["etcdctl member add node4 --peer-urls=https://10.0.0.14:2380 --learner"]


def test_compact_and_snapshot_dialogs_propose_plans(scene: MembersTabHarness) -> None:
    scene.section.cluster_actions.button("compact").click()
    dialog = scene.section.dialog
    assert isinstance(dialog, CompactDialog)
    dialog.keep_spin_box.setValue(200)
    dialog.accept()
    assert command_lines(scene.plans[-1]) == ["etcdctl compact 31007 --physical=true"]
    scene.section.cluster_actions.button("snapshot").click()
    dialog = scene.section.dialog
    assert isinstance(dialog, SnapshotDialog)
    assert dialog.member.currentText() == "node2"
    dialog.path.setText("relative.db")
    assert "absolute path" in dialog.validation_error()
    dialog.path.setText("/tmp/etcd.db")
    dialog.accept()
    assert command_lines(scene.plans[-1]) == [
        "env ETCDCTL_ENDPOINTS=https://10.0.0.12:2379 etcdctl snapshot save /tmp/etcd.db",
        "etcdctl snapshot status /tmp/etcd.db",
    ]


@pytest.mark.extended
@pytest.mark.parametrize("look", ["light", "dark"])
def test_screenshots(qtbot: QtBot, look: str, output: Any) -> None:
    theme.apply_theme(look)
    scene = MembersTabHarness(qtbot)
    scenes = {
        "well": state(member(1), member(2, db_size_in_use=23 * MIB), member(3), member(4, is_learner=True)),
        "leaderless": state(member(1, is_leader=False), offline_member(2), offline_member(3)),
        "full": state(alarms=NOSPACE_ALARMS),
        "lost": state(member(1), member(2), offline_member(3)),
    }
    for name, now in scenes.items():
        scene.show(now)
        scene.select_member(3)
        qtbot.wait(30)
        assert scene.section.grab().save(str(output / f"members-{look}-{name}.png"))
    scene.section.resize(1000, 560)  # in a 1280 × 800 window
    qtbot.wait(30)
    assert scene.section.grab().save(str(output / f"members-{look}-small.png"))
    scene.section.cluster_actions.button("create").click()
    dialog = scene.section.dialog
    assert isinstance(dialog, AddMemberDialog)
    dialog.fill_from_node("node4", "10.0.0.14")
    qtbot.wait(30)
    assert dialog.grab().save(str(output / f"members-{look}-add.png"))
    scene.jobs.close()
