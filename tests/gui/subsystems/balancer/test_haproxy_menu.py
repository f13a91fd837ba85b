"""The HAProxy menu of the Load balancer page: configuration editor, statistics, start and stop."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtGui import QAction
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.balancer.dialogs.balancer import BalancerDialog
from nasclustergui.subsystems.balancer.model import Certificate, Frontend
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.recorded.balancer_troubles import with_host
from tests.support import balancer_scenes as scenes


class ImmediateReader(BackgroundReader):
    """A synchronous reader that also fakes the manager: HAProxy rejects the word "blance", and every certificate has
    expired.
    """

    def read(
        self, owner: object, work: Callable[..., Any], on_done: Callable[..., Any], on_failed: Callable[..., Any]
    ) -> Job:
        try:
            on_done(work(self, Job("read")))
        except NasError as error:
            on_failed(error)
        return Job("read")

    def validate(self, text: bytes, _nodes: list[str], _job: Job) -> None:
        if b"blance" in text:
            raise NasError("node1: HAProxy rejected the new configuration: line 25: unknown keyword 'blance'")

    def read_certificates(self, paths: list[str], _job: Job) -> tuple[Certificate, ...]:
        return tuple(Certificate("node1", path, expires=86400.0) for path in paths)


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[BalancerPage]:
    made = BalancerPage(scenes.PROFILE, ImmediateReader())
    qtbot.addWidget(made)
    made.set_state(scenes.busy())
    made.show()
    yield made
    if made.body.dialog is not None:
        made.body.dialog.reject()


@pytest.fixture
def proposed(page: BalancerPage) -> list[Plan]:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    return plans


def menu_actions(page: BalancerPage) -> dict[str, QAction]:
    menu = page.haproxy_menu_button.menu()
    menu.aboutToShow.emit()
    return {action.text(): action for action in menu.actions()}


def test_each_node_can_be_started_or_stopped(page: BalancerPage, proposed: list[Plan]) -> None:
    state = with_host(scenes.busy(), "node1", running=False)
    page.set_state(with_host(state, "node3", running=False, error="node3: unreachable"))
    menu = menu_actions(page)
    menu["Start HAProxy on node1…"].trigger()
    menu["Stop HAProxy on node2…"].trigger()
    assert [plan.title for plan in proposed] == ["Start HAProxy on node1", "Stop HAProxy on node2"]
    silent = menu["Start HAProxy on node3…"]
    assert (silent.isEnabled(), silent.toolTip()) == (False, "node3: unreachable")


def test_config_editor_validates_and_proposes_plan(page: BalancerPage, proposed: list[Plan], output: Path) -> None:
    menu_actions(page)["Edit configuration…"].trigger()
    dialog = page.body.dialog
    assert not dialog.review_button.isEnabled()
    dialog.editor.setPlainText(scenes.FILE.decode() + "    blance first")
    dialog.validate_button.click()
    assert "unknown keyword 'blance'" in dialog.result_label.text()
    assert dialog.grab().save(str(output / "balancer-configuration.png"))
    dialog.editor.setPlainText(scenes.FILE.decode() + "    bind :4450 ssl crt /etc/ssl/old.pem")
    assert dialog.result_label.text() == ""
    dialog.validate_button.click()
    assert dialog.result_label.text().startswith(
        "HAProxy on node1, node2, node3 accepts the configuration. Certificate /etc/ssl/old.pem"
    )
    dialog.review_button.click()
    (plan,) = proposed
    assert plan.steps[0].command.stdin == scenes.FILE + b"    bind :4450 ssl crt /etc/ssl/old.pem\n"
    assert plan.consequences[0].title.startswith("Certificate /etc/ssl/old.pem expired")


def test_config_editor_preserves_encoding_and_line_endings(page: BalancerPage) -> None:
    raw = (b"# B\xfcro\xa01\n" + scenes.FILE).replace(b"\n", b"\r\n")
    page.set_state(replace(scenes.busy(), hosts=tuple(replace(host, raw_config=raw) for host in scenes.busy().hosts)))
    menu_actions(page)["Edit configuration…"].trigger()
    dialog = page.body.dialog
    dialog.editor.insertPlainText("# new\n")
    assert dialog.text() == b"# new\r\n" + raw
    dialog.editor.insertPlainText("# 负载\n")
    dialog.review_button.click()
    assert "is not encoded in UTF-8" in dialog.result_label.text()


def test_form_warns_of_expired_certificate(page: BalancerPage, qtbot: QtBot) -> None:
    page.select_row("web-ui")
    page.body.action_set.button("edit").click()
    dialog = page.body.dialog
    dialog.text_edits["certificate"].setText("/etc/ssl/old.pem")
    qtbot.waitUntil(
        lambda: dialog.plan is not None and "old.pem expired" in dialog.plan.consequences[0].title, timeout=30_000
    )


def test_statistics_dialog_follows_readings(page: BalancerPage, output: Path) -> None:
    assert page.run_action("balancer.certificates")
    dialog = page.body.dialog
    frontends, queues, certificates = (view.tree for view in dialog.views)
    assert (dialog.tabs.currentIndex(), certificates.tree_model.visible_row_count()) == (2, 0)
    assert dialog.grab().save(str(output / "balancer-certificates-empty.png"))
    redirect = Frontend(
        "to-https", (":80",), "http", "OPEN", sessions=3, limit=2000, requests=81_400, bytes_out=9 << 20
    )
    state = replace(scenes.busy(), frontends=(redirect, Frontend("new")), balancers=(replace(scenes.web(), queued=17),))
    page.set_state(with_host(state, "node3", running=False))
    assert frontends.select_key("to-https\0:80")
    assert [cell.text for cell in frontends.current_row().cells[:5]] == ["to-https", ":80", "OPEN", "3", "2,000"]
    assert queues.select_key("web-ui")
    assert queues.current_row().cells[1].text == "17"
    assert dialog.note.text() == "Statistics from node3 are missing."
    dialog.tabs.setCurrentIndex(0)
    assert dialog.grab().save(str(output / "balancer-frontends.png"))
    page.set_state(state, Unreachable("node1", "connection timeout"))
    assert queues.current_row().cells[1].stale


def test_tcp_mode_ignores_the_shared_frontend(page: BalancerPage) -> None:
    dialog = BalancerDialog(scenes.busy(), scenes.PROFILE, page)
    dialog.preset_combo.setCurrentIndex(dialog.preset_combo.findData("api"))
    assert dialog.spec().frontend
    dialog.combos["mode"].setCurrentText("TCP")
    dialog.text_edits["binds"].setText(":9000")
    assert (dialog.spec().frontend, dialog.spec().binds) == ("", (":9000",))
