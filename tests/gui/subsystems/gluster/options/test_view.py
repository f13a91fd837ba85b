"""The Options section of a volume and of the pool, driven through its widgets against recorded gluster output."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Result
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.recipe import Replanner
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.options.view.section import OptionsSection, PoolOptionsSection
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.readers import plan_input_readers
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from tests.recorded.fake_gluster import DOWN, FakeNodes, Reply, ok
from tests.support import storage_scenes as scenes

FOLDER = Path(__file__).parents[4] / "recorded" / "gluster_options"
EXPLICIT_OPTIONS = {"performance.cache-size": "64MB", "nfs.disable": "on", "user.mine": "x"}


def recorded_text(name: str) -> str:
    return (FOLDER / name).read_text(encoding="utf-8")


class FakePool:
    """A fake pool with recorded options. With `down`, glusterd is not running on any node."""

    def __init__(self) -> None:
        self.down = False

    def __call__(self, _node: str, words: tuple[str, ...]) -> Reply:
        if self.down:
            return DOWN
        match words:
            case ["volume", "get", "all", *_]:
                return Result(0, recorded_text("volume-get-pool.xml"))
            case ["volume", "get", *_]:
                return Result(0, recorded_text("volume-get-all.xml"))
            case ["volume", "set", "help-xml"]:
                return Result(0, recorded_text("volume-set-help.xml"))
            case ["sh", *_]:
                return Result(0, recorded_text("groups.txt"))
        return ok()


@pytest.fixture
def script() -> FakePool:
    return FakePool()


@pytest.fixture
def desk(script: FakePool) -> Iterator[StorageContext]:
    jobs = JobRunner()
    yield StorageContext("fra-storage", None, jobs, GlusterManager(FakeNodes(script), {}, "fra-storage").pool)
    jobs.close()


def volume(**more: str) -> Volume:
    return replace(scenes.healthy(), options=EXPLICIT_OPTIONS | more)


def view(of: Volume | None, unreadable: str = "") -> SectionData:
    return SectionData(scenes.pool(of) if of else scenes.pool(), of, "", unreadable)


@pytest.fixture
def section(qtbot: QtBot, desk: StorageContext) -> OptionsSection:
    out = OptionsSection(desk)
    qtbot.addWidget(out)
    out.resize(1216, 620)
    out.set_section_data(view(volume()))
    out.show()
    qtbot.waitUntil(lambda: out.content_stack.current_view_name() == "content")
    return out


def collect_plans(section: OptionsSection) -> list[Plan]:
    out: list[Plan] = []
    section.plan_proposed.connect(out.append)
    return out


def option_keys(section: OptionsSection) -> list[str]:
    rows = section.tree.tree_model
    groups = [rows.index(n, 0) for n in range(rows.rowCount())]
    return [rows.key(rows.index(k, 0, g)) for g in groups for k in range(rows.rowCount(g))]


def cell_text(section: OptionsSection, key: str, column: int) -> str:
    assert section.tree.select_key(key), key
    row = section.tree.current_row()
    assert row is not None
    return row.cells[column].text


def stage_change(section: OptionsSection, name: str, value: str) -> None:
    section.select(name)
    section.card.editor.setEditText(value)
    section.card.stage_button.click()


def test_values_defaults_and_help_are_shown(section: OptionsSection) -> None:
    assert len(option_keys(section)) > 320
    assert [cell_text(section, "performance.cache-size", n) for n in (1, 2, 3)] == ["64MB", "—", "set"]
    assert [cell_text(section, "performance.io-thread-count", n) for n in (1, 2, 3)] == ["16", "16", ""]
    assert section.card.option is not None
    assert section.card.option.name == "performance.io-thread-count"
    assert "Number of threads" in section.card.option.description


def test_search_matches_names_and_help(section: OptionsSection) -> None:
    section.set_filter("ping")
    assert "network.ping-timeout" in option_keys(section)
    assert len(option_keys(section)) < 10
    section.set_filter("split-brain size")
    assert "cluster.favorite-child-policy" in option_keys(section)
    section.set_filter("")
    section.only_set_checkbox.setChecked(True)
    assert option_keys(section) == ["nfs.disable", "performance.cache-size", "user.mine"]


def test_staged_changes_become_one_plan(section: OptionsSection) -> None:
    proposed = collect_plans(section)
    stage_change(section, "performance.cache-size", "128MB")
    stage_change(section, "network.ping-timeout", "30")
    section.select("nfs.disable")
    assert cell_text(section, "network.ping-timeout", 1) == "42 → 30"
    assert cell_text(section, "network.ping-timeout", 3) == "staged"
    section.review_button.click()
    (plan,) = proposed
    assert [step.title for step in plan.steps] == [
        "performance.cache-size: 64MB → 128MB",
        "network.ping-timeout: 42 (default) → 30",
    ]
    section.changes_tree.select_key("network.ping-timeout")
    section.unstage_button.click()
    assert [e.name for e in section.staged.values()] == ["performance.cache-size"]
    section.discard_button.click()
    assert not section.review_button.isEnabled()


def test_options_can_be_edited_by_keyboard(section: OptionsSection) -> None:
    proposed = collect_plans(section)
    section.set_filter("network.ping-timeout")
    assert section.tree.current_key() == "network.ping-timeout"
    section.set_filter("")
    QTest.keyClick(section.tree, Qt.Key.Key_Return)
    line = section.card.editor.lineEdit()
    assert line is not None
    line.selectAll()
    QTest.keyClicks(line, "20")
    QTest.keyClick(line, Qt.Key.Key_Return)
    assert [(e.name, e.new_value) for e in section.staged.values()] == [("network.ping-timeout", "20")]
    assert str(proposed[0].steps[0].command).endswith("network.ping-timeout 20")
    section.select("performance.cache-size")
    QTest.keyClick(section.tree, Qt.Key.Key_Delete)
    assert section.staged.get("performance.cache-size") is not None
    QTest.keyClick(section.changes_tree, Qt.Key.Key_Delete)


def test_change_rolled_back_by_failed_plan_is_staged_again(section: OptionsSection) -> None:
    stage_change(section, "network.ping-timeout", "30")
    stage_change(section, "performance.cache-size", "1TB")
    section.set_section_data(view(volume(**{"network.ping-timeout": "30"})))  # polled between the plan's two steps
    section.set_section_data(view(volume()))
    assert section.staged.new_values() == {"performance.cache-size": "1TB", "network.ping-timeout": "30"}


def test_applied_changes_are_unstaged_and_conflicts_are_reported(section: OptionsSection) -> None:
    stage_change(section, "network.ping-timeout", "30")
    stage_change(section, "performance.cache-size", "128MB")
    section.set_section_data(view(volume(**{"network.ping-timeout": "30", "performance.cache-size": "1GB"})))
    assert [e.name for e in section.staged.values()] == ["performance.cache-size"]
    assert "Someone else has changed 1 of these options" in section._note.text()
    assert cell_text(section, "performance.cache-size", 1) == "1GB → 128MB"


def test_typed_value_survives_a_poll(section: OptionsSection) -> None:
    section.select("network.ping-timeout")
    section.card.editor.setEditText("33")
    section.set_section_data(view(volume(**{"auth.allow": "10.0.0.1"})))
    assert section.card.text() == "33"


def test_warnings_are_shown_while_typing(section: OptionsSection) -> None:
    section.select("cluster.quorum-type")
    assert section.card._warning_label.isHidden()
    section.card.editor.setEditText("none")
    assert "replicas can diverge" in section.card._warning_label.text()
    section.card.editor.setEditText("nonsense")
    assert "Gluster may reject this value" in section.card._warning_label.text()
    assert section.card.stage_button.isEnabled()


def test_option_with_dedicated_command_cannot_be_edited(section: OptionsSection) -> None:
    section.select("features.quota")
    assert section.card.field.isHidden()
    assert "volume quota" in section.card._locked_label.text()


def test_option_group_stages_its_changes(section: OptionsSection) -> None:
    titles = [entry.text() for entry in section._menu.actions()]
    assert titles[:3] == ["Virtual machines", "Small files", "Windows shares (Samba)"]
    section._menu.actions()[0].trigger()
    assert len(section.staged) == 25
    assert section._source.text() == "Virtual machines, from node1:/var/lib/glusterd/groups/virt"
    proposed = collect_plans(section)
    section.review_button.click()
    assert proposed[0].risk is Risk.CAUTION
    assert len(proposed[0].steps) == 25


def test_reset_all_proposes_a_plan(section: OptionsSection) -> None:
    proposed = collect_plans(section)
    section.action_set.button("reset-all").click()
    assert [step.driver_args["option"] for step in proposed[0].steps] == ["performance.cache-size"]


def test_reset_all_is_replanned_from_current_options(
    section: OptionsSection, desk: StorageContext, script: FakePool
) -> None:
    proposed = collect_plans(section)
    section.action_set.button("reset-all").click()
    assert proposed[0].risk is not Risk.DESTRUCTIVE
    sharded = scenes.pool(volume(**{"features.shard": "on"}))  # enabled after the section read the options
    pool = GlusterManager(FakeNodes(script), {}, "fra-storage").pool
    now = Replanner(plan_input_readers(pool, lambda _job: sharded), Job("t")).replan(proposed[0])
    assert [step.driver_args["option"] for step in now.steps] == ["performance.cache-size", "features.shard"]
    assert (now.risk, now.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    assert now.consequences[0].severity is Severity.CRITICAL


def test_unlisted_option_can_be_set(section: OptionsSection) -> None:
    section.set_filter("user.smb")
    assert section.list_stack.current_view_name() == "empty"
    section._custom_button.click()
    stage_change(section, "user.smb", "enable")
    assert section.staged.new_values() == {"user.smb": "enable"}


def test_changes_are_disabled_while_state_is_unavailable(section: OptionsSection) -> None:
    stage_change(section, "network.ping-timeout", "30")
    section.set_section_data(view(volume(), "The status of the volumes cannot be read at the moment."))
    assert not section.review_button.isEnabled()
    assert section.review_button.toolTip() == "The status of the volumes cannot be read at the moment."


def test_failed_refresh_shows_banner_and_keeps_values(qtbot: QtBot, section: OptionsSection, script: FakePool) -> None:
    script.down = True
    section.reading.refresh()
    qtbot.waitUntil(
        lambda: bool(section.content_stack._error_banner and section.content_stack._error_banner.isVisible()),
        timeout=5000,
    )
    assert section.content_stack.current_view_name() == "content"


def test_failed_first_read_can_be_retried(qtbot: QtBot, desk: StorageContext, script: FakePool) -> None:
    script.down = True
    out = OptionsSection(desk)
    qtbot.addWidget(out)
    out.set_section_data(view(volume()))
    out.show()
    qtbot.waitUntil(lambda: out.content_stack.current_view_name() == "failed")
    script.down = False
    out.content_stack.retry_requested.emit()
    qtbot.waitUntil(lambda: out.content_stack.current_view_name() == "content")


def test_pool_options(qtbot: QtBot, desk: StorageContext, monkeypatch: pytest.MonkeyPatch) -> None:
    shown: list[object] = []
    monkeypatch.setattr(
        "nasclustergui.ui.pages.section.show_error",
        lambda _parent, error: shown.append(error),
    )
    out = PoolOptionsSection(desk)
    qtbot.addWidget(out)
    out.resize(1216, 620)
    out.set_section_data(view(None))
    out.show()
    qtbot.waitUntil(lambda: out.content_stack.current_view_name() == "content")
    assert len(option_keys(out)) == 10
    assert out.groups_button.isHidden()
    proposed = collect_plans(out)
    stage_change(out, "cluster.server-quorum-ratio", "60%")
    out.review_button.click()
    assert "volume set all cluster.server-quorum-ratio 60%" in str(proposed[0].steps[0].command)
    out.select("cluster.op-version")
    out.card.editor.setEditText("110000")
    out.card.change_button.click()
    assert "only supports op-version 100000" in str(shown[0])


@pytest.mark.parametrize(("name", "mode", "size"), [("light", "light", (976, 560)), ("dark", "dark", (1136, 660))])
def test_screenshots(section: OptionsSection, output: Path, name: str, mode: str, size: tuple[int, int]) -> None:
    theme.apply_theme(mode)
    section.resize(*size)
    section._menu.actions()[2].trigger()
    section.set_filter("quorum")
    stage_change(section, "cluster.quorum-type", "none")
    section.card.editor.setEditText("none")
    QTest.qWait(50)
    assert section.grab().save(str(output / f"options-{name}.png"))
