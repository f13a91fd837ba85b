"""The Quotas section of a volume, driven through its widgets."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Result
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.quota.model import DirectoryQuota
from nasclustergui.subsystems.gluster.quota.view import QuotaSection
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from tests.recorded.fake_gluster import DOWN, FakeNodes, Reply, ok, recorded, refused
from tests.support import storage_scenes as scenes

MB = 1 << 20
QUOTA_ENABLED = {"features.quota": "on", "features.inode-quota": "on"}


def limit_xml(path: str, hard: int, used: int) -> str:
    over = "Yes" if used >= hard else "No"
    soft = "Yes" if used >= 0.8 * hard else "No"
    return (
        f"<limit><path>{path}</path><hard_limit>{hard}</hard_limit><soft_limit_percent>80%</soft_limit_percent>"
        f"<soft_limit_value>{hard * 8 // 10}</soft_limit_value><used_space>{used}</used_space>"
        f"<avail_space>{max(0, hard - used)}</avail_space><sl_exceeded>{soft}</sl_exceeded>"
        f"<hl_exceeded>{over}</hl_exceeded></limit>"
    )


LIMITS = (
    limit_xml("/", 900 * MB, 300 * MB)
    + limit_xml("/home", 500 * MB, 120 * MB)
    + limit_xml("/home/anna", 100 * MB, 110 * MB)
    + limit_xml("/home/ben", 100 * MB, 85 * MB)
    + limit_xml("/vm/we &lt;ird&gt; &amp; x", 200 * MB, 0)
)


class FakePool:
    """A fake pool whose volume "dist" has these limits. With `down`, glusterd is not running on any node."""

    def __init__(self) -> None:
        self.down = False
        self.limits = LIMITS
        self.quotad = "/usr/sbin/glusterfs --volfile-id gluster/quotad\n"
        self.lists = 0

    def __call__(self, _node: str, words: tuple[str, ...]) -> Reply:
        if self.down:
            return DOWN
        match words:
            case ["pool", "list"]:
                return recorded("pool-list-3nodes")
            case ["volume", "info", *_]:
                return recorded("volume-info-dist-with-quota")
            case ["volume", "quota", _, "list"]:
                self.lists += 1
                return ok(f"<volQuota>{self.limits}</volQuota>") if self.limits else recorded("quota-list-empty")
            case ["volume", "quota", _, "list-objects"]:
                return refused("No inode quota configured on volume dist", 0)
            case ["ps", *_]:
                return Result(0, self.quotad)
            case ["sh", *_]:
                return Result(0, "anna\0ben\0/\0")
        return ok()


@pytest.fixture
def script() -> FakePool:
    return FakePool()


@pytest.fixture
def desk(script: FakePool) -> Iterator[StorageContext]:
    jobs = JobRunner()
    yield StorageContext("fra-storage", None, jobs, GlusterManager(FakeNodes(script), {}, "fra-storage").pool)
    jobs.close()


def volume(**more: object) -> Volume:
    return replace(scenes.renamed(scenes.healthy(), "dist"), **({"options": QUOTA_ENABLED} | more))  # type: ignore[arg-type]


def view(of: Volume, unreadable: str = "") -> SectionData:
    return SectionData(scenes.pool(of), of, "", unreadable)


@pytest.fixture
def section(qtbot: QtBot, desk: StorageContext) -> QuotaSection:
    out = QuotaSection(desk)
    qtbot.addWidget(out)
    out.resize(1216, 480)
    out.set_section_data(view(volume()))
    out.show()
    qtbot.waitUntil(lambda: out.stack.current_view_name() == "content")
    return out


def collect_plans(section: QuotaSection) -> list[Plan]:
    out: list[Plan] = []
    section.plan_proposed.connect(out.append)
    return out


def row_texts(section: QuotaSection, key: str) -> list[str]:
    assert section.tree.select_key(key), key
    row = section.tree.current_row()
    assert row is not None
    return [cell.text.replace("\u00a0", " ") for cell in row.cells]


def test_limits_are_nested_by_path(section: QuotaSection) -> None:
    assert row_texts(section, "/home/anna")[:6] == ["/home/anna", "Full", "110 %", "110.0 MiB", "100.0 MiB", "0 B"]
    assert row_texts(section, "/home/ben")[1] == "Nearly full"
    assert row_texts(section, "/vm/we <ird> & x")[1] == "Within limit"
    rows = section.tree.tree_model
    home = rows.find("/home")
    assert rows.key(home.parent()) == "/"
    assert rows.rowCount(home) == 2


def test_full_directories_take_priority_in_the_banner(section: QuotaSection, script: FakePool, qtbot: QtBot) -> None:
    assert section.banner.title() == "1 directory is full"
    script.limits = limit_xml("/a", 10, 1)
    script.quotad = ""
    section.reading.refresh()
    qtbot.waitUntil(lambda: "quota daemon is not running" in section.banner.title())
    script.quotad = "/usr/sbin/glusterfs gluster/quotad\n/usr/sbin/glusterfs -l /var/log/glusterfs/quota_crawl/b.log\n"
    section.reading.refresh()
    qtbot.waitUntil(lambda: section.banner.title() == "Files are still being counted")


def test_limit_is_set_through_the_dialog(section: QuotaSection, qtbot: QtBot) -> None:
    proposed = collect_plans(section)
    section.action_set.button("limit").click()
    dialog = section.dialog
    assert dialog is not None
    dialog.path.setText("/home/")  # type: ignore[attr-defined]
    qtbot.waitUntil(lambda: dialog._names.stringList() == ["/home/anna", "/home/ben"])  # type: ignore[attr-defined]
    dialog.path.setText("/home/anna")  # type: ignore[attr-defined]
    assert "110.0" in dialog._usage_label.text()  # type: ignore[attr-defined]
    assert dialog.validation_error() == "Enter a limit."
    dialog.amount.setText("0")  # type: ignore[attr-defined]
    dialog.review_button.click()
    assert "This is not a valid size" in dialog.fields["amount"].error_text
    dialog.amount.setText("105MB")  # type: ignore[attr-defined]
    dialog.percent.setText("70")  # type: ignore[attr-defined]
    dialog.review_button.click()
    (plan,) = proposed
    assert f"limit-usage /home/anna {105 * MB} 70%" in str(plan.steps[0].command)
    assert plan.risk is Risk.CAUTION
    assert section.dialog is None


def test_enter_edits_and_delete_removes_a_limit(section: QuotaSection) -> None:
    proposed = collect_plans(section)
    section.tree.select_key("/home/ben")
    dialog = section.open_limit_dialog(section.selected_item(DirectoryQuota))
    assert dialog is not None
    assert (dialog.path.text(), dialog.amount.text(), dialog.percent.text()) == ("/home/ben", "100MB", "80")
    dialog.by_file_count.setChecked(True)
    dialog.amount.setText("5000")
    dialog.percent.clear()
    dialog.review_button.click()
    assert str(proposed[0].steps[0].command).endswith("limit-objects /home/ben 5000")
    section.tree.select_key("/home/ben")
    section.tree.delete_requested.emit("/home/ben")
    assert str(proposed[1].steps[0].command).endswith("remove /home/ben")
    menu = section.action_bar.actions_button.filled_menu()
    assert [action.text() for action in menu.actions()] == [
        "Set limit…",
        "Edit limit…",
        "Remove size limit…",
        "",
        "Settings…",
        "",
        "Disable…",
    ]


def test_settings_and_disable_propose_plans(section: QuotaSection) -> None:
    proposed = collect_plans(section)
    dialog = section.change_settings()
    assert dialog is not None
    dialog.choices.button(2).setChecked(True)
    assert dialog.value.text() == "5"
    dialog.value.setText("1s")
    dialog.review_button.click()
    assert str(proposed[0].steps[0].command).endswith("volume quota dist hard-timeout 1s")
    section.action_set.button("disable").click()
    assert (proposed[1].risk, proposed[1].confirmation_name) == (Risk.DESTRUCTIVE, "dist")
    assert "5 directories lose their limits" in proposed[1].consequences[0].title


def test_empty_states_for_disabled_stopped_and_no_limits(section: QuotaSection, script: FakePool, qtbot: QtBot) -> None:
    section.set_section_data(view(volume(options={})))
    assert section.stack.current_view_name() == "empty"
    assert section.enable_button.isVisible()
    proposed = collect_plans(section)
    section.enable_button.click()
    assert str(proposed[0].steps[-1].command).endswith("volume quota dist enable")
    section.set_section_data(view(volume(status=VolumeStatus.STOPPED)))
    assert section.stack.current_view_name() == "empty"
    assert not section.enable_button.isVisible()
    script.limits = ""
    section.set_section_data(view(volume()))
    qtbot.waitUntil(lambda: section.list_stack.current_view_name() == "empty")
    assert section.stack.current_view_name() == "content"


def test_search_cannot_set_a_limit_while_quotas_are_disabled(section: QuotaSection, qtbot: QtBot) -> None:
    section.set_section_data(view(volume(options={})))
    with qtbot.waitSignal(section.toast_requested) as toast:
        section.action_set.trigger("limit")
    assert toast.args[1] == "Quotas are disabled on dist"
    assert section.dialog is None


def test_limits_are_marked_stale_after_a_failed_read(section: QuotaSection, script: FakePool, qtbot: QtBot) -> None:
    script.down = True
    section.reading.refresh()
    qtbot.waitUntil(lambda: bool(section.stack._error_banner and section.stack._error_banner.isVisible()))
    assert section.tree.select_key("/home")
    row = section.tree.current_row()
    assert row is not None
    assert row.cells[2].stale
    assert not section.banner.isVisible()
    script.down = False
    section.reading.refresh()
    qtbot.waitUntil(lambda: not section.stack._error_banner.isVisible())


def test_hidden_section_reads_nothing(section: QuotaSection, script: FakePool) -> None:
    section.hide()
    before = script.lists
    section.reader.invalidated.emit()
    section.reading.refresh()
    QTest.qWait(150)
    assert script.lists == before


def test_limits_are_refreshed_only_on_request(section: QuotaSection, script: FakePool, qtbot: QtBot) -> None:
    """Listing holds the volume lock, so an automatic refresh would make other clients' commands fail."""
    poller = section.reading._poller
    assert poller is not None
    qtbot.waitUntil(lambda: poller.job is None)
    before = script.lists
    section.set_section_data(view(volume()))
    QTest.qWait(150)
    assert script.lists == before
    assert "not refreshed automatically" in section.action_bar.status()
    section.refresh_button.click()
    qtbot.waitUntil(lambda: script.lists == before + 1)


def test_changes_are_disabled_while_state_is_unavailable(section: QuotaSection) -> None:
    section.set_section_data(view(volume(), "The status of the volumes cannot be read at the moment."))
    assert not section.action_set.button("limit").isEnabled()
    assert not section.action_set.button("disable").isEnabled()


@pytest.mark.parametrize(("name", "mode", "size"), [("light", "light", (976, 480)), ("dark", "dark", (1168, 480))])
def test_screenshots(section: QuotaSection, output: Path, name: str, mode: str, size: tuple[int, int]) -> None:
    theme.apply_theme(mode)
    section.resize(*size)
    section.tree.select_key("/home/anna")
    QTest.qWait(50)
    assert section.grab().save(str(output / f"quota-{name}.png"))
    dialog = section.open_limit_dialog()
    assert dialog is not None
    QTest.qWait(400)
    assert dialog.grab().save(str(output / f"quota-limit-{name}.png"))
    dialog.reject()
    settings = section.change_settings()
    assert settings is not None
    QTest.qWait(50)
    assert settings.grab().save(str(output / f"quota-settings-{name}.png"))
    settings.reject()
    section.set_section_data(view(volume(options={})))
    assert section.grab().save(str(output / f"quota-off-{name}.png"))
