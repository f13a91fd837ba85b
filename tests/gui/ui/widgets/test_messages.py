"""Banners, toasts, placeholders, error dialogs and form fields: their texts, lifetime and announcements."""

import pytest
from PySide6.QtCore import Qt, QTimer
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QLineEdit, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import Cancelled, CommandFailed, NasError, Unreachable
from nasclustergui.ui.dialogs.errors import ErrorDialog, describe_error, error_report, show_error
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets import banner
from nasclustergui.ui.widgets.fields import Field, SearchField, TextArea
from nasclustergui.ui.widgets.parts import Banner, Button, ContentStack, EmptyPlaceholder, Label, button
from nasclustergui.ui.widgets.placeholders import ErrorPlaceholder, LoadingPlaceholder
from nasclustergui.ui.widgets.toast import Toast, ToastManager

FAILED = CommandFailed(
    "node1", "gluster volume start data", 1, "volume start: data: failed", hint="Start glusterd first."
)


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    out = QWidget()
    out.resize(900, 600)
    qtbot.addWidget(out)
    out.show()
    return out


def buttons(widget: QWidget) -> dict[str, Button]:
    return {b.accessibleName(): b for b in widget.findChildren(Button)}


def expire(toast: Toast) -> None:
    timer = toast.findChild(QTimer)
    assert timer is not None
    timer.timeout.emit()


def test_banner_announces_only_new_title_or_state(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    announced: list[QWidget] = []
    monkeypatch.setattr(banner, "announce_to_screen_reader", announced.append)
    b = Banner("warn", "2 of 3 etcd members online", "One more loss stops all changes.")
    qtbot.addWidget(b)
    b.set_message("warn", "2 of 3 etcd members online", "Tries again in 7 s.")
    assert announced == []
    b.set_message("critical", "1 of 3 etcd members answers")
    assert announced == [b]
    assert b.accessibleName() == "1 of 3 etcd members answers"
    b.set_buttons([button("Show members")])
    b.set_buttons([button("Try now")])
    assert list(buttons(b)) == ["Try now"]


def test_toasts_expire_but_failures_stay(window: QWidget) -> None:
    toasts = ToastManager(window)
    done = toasts.show("ok", "Volume projects was created in 3.1 s")
    failed = toasts.show("critical", "Draining failed")
    assert done.findChild(QTimer).isActive()
    assert not failed.findChild(QTimer).isActive()
    expire(done)
    assert toasts.visible_toasts == [failed]
    buttons(failed)["Close"].click()
    assert toasts.visible_toasts == []


def test_window_can_be_deleted_while_a_toast_is_shown(qtbot: QtBot) -> None:
    window = QWidget()
    window.show()
    ToastManager(window).show("critical", "Draining failed")
    with qtbot.waitSignal(window.destroyed):
        window.deleteLater()


def test_at_most_three_toasts_and_failures_close_last(window: QWidget) -> None:
    toasts = ToastManager(window)
    failed = toasts.show("critical", "Draining node6 failed")
    others = [toasts.show("ok", f"Job {n} is done") for n in range(3)]
    assert toasts.visible_toasts == [failed, *others[1:]]


def test_toast_action_runs_and_closes_toast(window: QWidget) -> None:
    toasts = ToastManager(window)
    ran: list[str] = []
    toast = toasts.show("critical", "Draining failed", ("Details", lambda: ran.append("details")))
    buttons(toast)["Details"].click()
    assert ran == ["details"]
    assert toasts.visible_toasts == []
    assert toast.accessibleName() == "Draining failed"


def test_toast_can_have_several_actions(window: QWidget) -> None:
    ran = list[str]()
    undo = [("Undo…", lambda: ran.append("undo"))]
    toast = ToastManager(window).show("ok", "Done", ("Show", lambda: ran.append("show")), *undo)
    buttons(toast)["Undo…"].click()
    assert ran == ["undo"]
    assert not toast.isVisible()


def test_loading_shows_blank_then_skeleton_then_waiting_text(qtbot: QtBot) -> None:
    stopped: list[int] = []
    loading = LoadingPlaceholder("Reading volumes…", lambda: stopped.append(1))
    qtbot.addWidget(loading)
    loading.show()
    loading.set_waiting_text("Waits for node5 since 4 s")

    def texts() -> list[str]:
        return [w.text() for w in loading.findChildren(Label) if w.isVisible()]

    assert texts() == []
    loading._skeleton_timer.timeout.emit()
    assert texts() == ["Reading volumes…"]
    loading._waiting_timer.stop()
    loading._waiting_timer.timeout.emit()
    assert texts() == ["Reading volumes…", "Waits for node5 since 4 s"]
    buttons(loading)["Stop"].click()
    assert stopped == [1]
    assert buttons(LoadingPlaceholder("Loading logs…")) == {}  # No Stop button without a callback


def test_stale_content_stays_below_error_banner(qtbot: QtBot) -> None:
    content = Label("61.4 TiB")
    stack = ContentStack(content, "Reading volumes…")
    qtbot.addWidget(stack)
    stack.show()
    assert stack.current_view_name() == "loading"
    stack.show_content()
    assert stack.current_view_name() == "content"
    stack.show_loading()
    stack.show_failed(Unreachable("node1"), read_at=1000.0)
    assert stack.current_view_name() == "content"
    notes = [b for b in stack.findChildren(Banner) if b.isVisible()]
    assert [n.title() for n in notes] == ["node1: unreachable"]
    assert "Values below are from" in notes[0].accessibleName()
    with qtbot.waitSignal(stack.retry_requested):
        buttons(notes[0])["Try again"].click()
    stack.show_content()
    assert not notes[0].isVisible()


def test_error_placeholder_is_shown_without_content(qtbot: QtBot) -> None:
    stack = ContentStack(Label("content"), "Reading volumes…")
    qtbot.addWidget(stack)
    stack.show()
    stack.show_failed(FAILED)
    assert stack.current_view_name() == "failed"
    failed = stack.findChild(ErrorPlaceholder)
    assert failed is not None
    assert failed.title.text() == str(FAILED)
    assert not failed.details.isVisible()
    failed.details.toggle_button.click()
    assert "exit status 1" in failed.details.console.toPlainText()
    with qtbot.waitSignal(stack.retry_requested):
        buttons(failed)["Try again"].click()


def test_empty_placeholder_follows_the_texts_and_buttons_of_each_call(qtbot: QtBot) -> None:
    stack = ContentStack(Label("content"), "Reading volumes…")
    qtbot.addWidget(stack)
    stack.show()
    set_up = button("Set up…")
    create = button("Create volume…", "primary")
    stack.show_empty("database", "Not set up", "9 disks are free.", [set_up])
    stack.show_empty("database", "No volumes yet", "8 disks are free.", [create])
    assert stack.current_view_name() == "empty"
    empty = stack.findChild(EmptyPlaceholder)
    assert empty is not None
    assert [w.text() for w in empty.findChildren(Label)] == ["No volumes yet", "8 disks are free."]
    qtbot.waitUntil(create.isVisible)
    set_up.show()
    assert not set_up.isVisible()
    stack.show_empty("database", "Not set up", "9 disks are free.", [set_up])
    qtbot.waitUntil(set_up.isVisible)
    assert not create.isVisible()


def test_nas_error_is_described_with_hint_and_details() -> None:
    title, hint, details = describe_error(FAILED)
    assert title == "node1: volume start: data: failed"
    assert hint == "Start glusterd first."
    assert details.startswith("node1$ gluster volume start data\n")


def test_anything_else_is_a_bug_with_a_traceback() -> None:
    try:
        raise ZeroDivisionError("division by zero")
    except ZeroDivisionError as error:
        title, _hint, details = describe_error(error)
    assert title == "This is a bug in NAS Cluster GUI"
    assert "test_anything_else_is_a_bug" in details
    assert details.startswith("nasclustergui ")


def test_error_dialog_shows_message_with_details_collapsed(qtbot: QtBot, window: QWidget) -> None:
    dialog = show_error(window, FAILED)
    assert isinstance(dialog, ErrorDialog)
    qtbot.waitUntil(dialog.isVisible)
    words = [w.text() for w in dialog.findChildren(Label)]
    assert words == ["node1: volume start: data: failed", "Start glusterd first."]
    assert not dialog.details.isVisible()
    buttons(dialog)["Details"].click()
    assert dialog.details.isVisible()
    buttons(dialog)["Copy details"].click()
    assert QGuiApplication.clipboard().text() == error_report(FAILED)
    buttons(dialog)["Close"].click()


def test_cancellation_opens_no_dialog(window: QWidget) -> None:
    assert show_error(window, Cancelled()) is None
    assert window.findChild(ErrorDialog) is None


def test_error_without_details_has_no_details_button(qtbot: QtBot, window: QWidget) -> None:
    dialog = show_error(window, NasError("The profile has no nodes"))
    assert dialog is not None
    assert not buttons(dialog)["Details"].isVisible()
    dialog.accept()


def test_field_shows_error_below_editor(qtbot: QtBot) -> None:
    field = Field("Name", QLineEdit(), "Lower case letters")
    qtbot.addWidget(field)
    field.show()
    assert field.label.buddy() is field.editor
    field.set_error_text("A name is missing")
    assert field.error_text == "A name is missing"
    assert field.editor.accessibleDescription() == "A name is missing"
    field.set_error_text("")
    assert field.error_text == ""
    assert "Lower case letters" in [w.text() for w in field.findChildren(Label)]


def test_escape_clears_the_filter_first(qtbot: QtBot) -> None:
    search = SearchField("Filter volumes")
    qtbot.addWidget(search)
    qtbot.keyClicks(search, "data")
    qtbot.keyClick(search, Qt.Key.Key_Escape)
    assert search.text() == ""
    with qtbot.waitSignal(search.down_pressed):
        qtbot.keyClick(search, Qt.Key.Key_Down)


def test_text_area_has_field_outline(qtbot: QtBot) -> None:
    area = TextArea("services:", mono=True)
    qtbot.addWidget(area)
    area.resize(200, 100)
    image = area.grab().toImage()
    assert image.pixelColor(100, 0).name() == theme.role_color("control").name()
