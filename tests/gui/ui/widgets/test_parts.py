"""Labels, badges, buttons and cards: in-place updates, accessibility and overflow."""

import pytest
from PySide6.QtCore import QPoint, QSize, Qt
from PySide6.QtGui import QAccessible, QGuiApplication, QPalette
from PySide6.QtWidgets import QMenu, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Button,
    CopyableLine,
    ElidedLabel,
    Icon,
    Label,
    Meter,
    OutputView,
    OverflowButtonRow,
    Panel,
    Tag,
    as_widget,
    button,
    clear_layout,
    col,
    fixed_space,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import PageStack


def show(qtbot: QtBot, widget: QWidget, width: int = 0) -> None:
    qtbot.addWidget(widget)
    if width:
        widget.resize(width, widget.sizeHint().height())
    widget.show()


def test_row_and_column_take_widgets_layouts_gaps_and_stretch(qtbot: QtBot) -> None:
    a = Label("a")
    b = Label("b")
    layout = row(a, fixed_space(12), stretched(col(b)), FLEXIBLE_SPACE, gap=4, margins=(1, 2, 3, 4))
    widget = as_widget(layout)
    qtbot.addWidget(widget)
    assert layout.count() == 4
    assert layout.stretch(2) == 1
    assert layout.contentsMargins().bottom() == 4
    clear_layout(layout)
    assert layout.count() == 0


def test_label_keeps_colour_role_across_themes(qtbot: QtBot) -> None:
    text = Label("61.4", "caption", "text_muted")
    qtbot.addWidget(text)
    text.set_color_role("critical")
    theme.apply_theme("dark")
    assert text.palette().color(QPalette.ColorRole.WindowText) == theme.role_color("critical")
    assert text.font().pixelSize() == 12


def test_wrapped_text_never_gets_wider_than_ninety_characters(qtbot: QtBot) -> None:
    words = "Full heal remain readable and writable. " * 12
    text = Label(words, wrap=True)
    show(qtbot, text, 2400)
    limit = theme.font_metrics("body").averageCharWidth() * 90
    assert text.contentsRect().width() <= limit
    assert text.heightForWidth(2400) == text.heightForWidth(int(limit))


def test_centred_text_has_balanced_lines(qtbot: QtBot) -> None:
    text = Label("No client currently has the volume mounted. Machines that are powered off are not listed.", wrap=True)
    text.setAlignment(Qt.AlignmentFlag.AlignHCenter)
    text.set_line_length(52)
    show(qtbot, text, 900)
    assert text.width() - text.contentsMargins().left() - text.contentsMargins().right() < 300
    assert text.minimumSizeHint().width() < 100, "the window can still be made narrow"
    text.set_text("Nobody.")
    assert text.heightForWidth(900) < 30


def test_page_stack_is_sized_for_visible_page_only(qtbot: QtBot) -> None:
    inner = PageStack()
    inner.addWidget(Label("small"))
    high = as_widget(col(Label("wrapped text " * 9, wrap=True)))
    high.setMinimumHeight(500)
    inner.addWidget(high)
    page = as_widget(col(stretched(inner)))
    show(qtbot, page, 300)
    assert page.minimumSizeHint().height() < 100
    inner.setCurrentWidget(high)
    qtbot.waitUntil(lambda: page.minimumSizeHint().height() >= 500)


def test_elided_label_exposes_full_text(qtbot: QtBot) -> None:
    path = ElidedLabel("/bricks/sdd/data", "mono", elide_middle=True)
    show(qtbot, path)
    path.set_text("/bricks/sde/a-much-longer-name")
    assert path.toolTip() == path.accessibleName() == path.text() == "/bricks/sde/a-much-longer-name"
    assert path.minimumWidth() < path.sizeHint().width()


def test_badge_updates_in_place_and_has_accessible_name(qtbot: QtBot) -> None:
    badge = Badge("ok", "Healthy")
    show(qtbot, badge)
    before = badge.width()
    badge.set_state("critical", "Split-brain found")
    assert badge.width() > before
    interface = QAccessible.queryAccessibleInterface(badge)
    assert interface.text(QAccessible.Text.Name) == "Split-brain found"


def test_setting_the_same_again_repaints_nothing(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    badge = Badge("ok", "UP")
    meter = Meter(0.5)
    tag = Tag("x")
    icon = Icon("x")
    panel = Panel()
    for widget in (badge, meter, tag, icon, panel):
        qtbot.addWidget(widget)
        monkeypatch.setattr(widget, "update", lambda: pytest.fail("repainted"))
    badge.set_state("ok", "UP")
    meter.set_value(0.5)
    tag.set_text("x")
    icon.set_icon("x", "text_secondary")
    panel.set_colors(fill="surface")


def test_a_button_is_as_wide_as_its_text_in_every_language(qtbot: QtBot) -> None:
    short = button("Ersetzen")
    long = button("Fehlgeschlagenen Datenträger ersetzen…", "primary", "disc")
    for one in (short, long):
        qtbot.addWidget(one)
        assert one.sizeHint().width() >= theme.text_width(one.text(), "medium") + 20
    assert long.sizeHint().height() == 32
    assert button("x", small=True).sizeHint().height() == 26


def test_icon_button_uses_tooltip_as_accessible_name(qtbot: QtBot) -> None:
    more = button("", "quiet", "ellipsis", tip="More")
    qtbot.addWidget(more)
    assert more.accessibleName() == more.toolTip() == "More"
    assert more.sizeHint() == QSize(32, 32)


def test_disabled_button_shows_reason_in_tooltip(qtbot: QtBot) -> None:
    b = button("Start", tip="Start the volume")
    qtbot.addWidget(b)
    b.set_enabled(False, "The volume is started already")
    assert (b.isEnabled(), b.toolTip()) == (False, "The volume is started already")
    b.set_enabled(True)
    assert b.toolTip() == "Start the volume"


def test_unknown_button_kind_is_rejected(qtbot: QtBot) -> None:
    with pytest.raises(KeyError):
        Button("x", "loud")


@pytest.fixture
def flow(qtbot: QtBot) -> OverflowButtonRow:
    out = OverflowButtonRow(
        [
            button("Replace failed disk…", "primary", "disc", small=True),
            button("Heal", small=True),
            button("Rebalance…", small=True),
            button("Delete…", "danger-quiet", "trash-2", small=True),
        ]
    )
    show(qtbot, out)
    return out


def texts(buttons: tuple[Button, ...]) -> list[str]:
    return [b.text() for b in buttons]


def test_buttons_are_right_aligned_when_all_fit(flow: OverflowButtonRow) -> None:
    flow.resize(flow.sizeHint().width() + 100, 26)
    assert texts(flow.overflowed) == ["Delete…"]
    visible = [b for b in flow.findChildren(Button) if b.isVisible()]
    assert max(b.geometry().right() for b in visible) == flow.width() - 1
    assert min(b.geometry().left() for b in visible) == 100


def test_danger_is_always_in_the_menu_and_the_primary_overflows_last(flow: OverflowButtonRow) -> None:
    flow.resize(flow.sizeHint().width() - 1, 26)
    assert texts(flow.overflowed) == ["Rebalance…", "Delete…"]
    flow.resize(flow.minimumSizeHint().width(), 26)
    assert texts(flow.overflowed) == ["Heal", "Rebalance…", "Delete…"]
    flow.resize(flow.sizeHint().width(), 26)
    assert texts(flow.overflowed) == ["Delete…"]


def test_overflow_menu_triggers_buttons_and_separates_danger(qtbot: QtBot, flow: OverflowButtonRow) -> None:
    flow.resize(flow.minimumSizeHint().width(), 26)
    heal, _rebalance, delete = flow.overflowed
    heal.set_enabled(False, "Nothing to heal")
    menu = flow.findChild(QMenu)
    assert menu is not None
    menu.aboutToShow.emit()
    actions = menu.actions()
    assert [a.text() for a in actions] == ["Heal", "Rebalance…", "", "Delete…"]
    assert actions[2].isSeparator()
    assert not actions[0].isEnabled()
    with qtbot.waitSignal(delete.clicked):
        actions[3].trigger()


def test_absent_button_takes_no_space(flow: OverflowButtonRow) -> None:
    flow.resize(flow.sizeHint().width(), 26)
    heal = next(b for b in flow.findChildren(Button) if b.text() == "Heal")
    wide = flow.sizeHint().width()
    flow.set_button_available(heal, False)
    assert not heal.isVisible()
    assert flow.sizeHint().width() < wide
    flow.set_button_available(heal, True)
    assert heal.isVisible()


def test_output_view_follows_end_until_user_scrolls(qtbot: QtBot) -> None:
    console = OutputView()
    console.resize(300, 120)
    show(qtbot, console)
    bar = console.verticalScrollBar()
    console.write(f"line {n}" for n in range(100))
    assert bar.value() == bar.maximum()
    bar.setValue(10)
    console.write(["one more"])
    assert bar.value() == 10
    assert console.toPlainText().endswith("\none more")


def test_copy_line_copies_full_text(qtbot: QtBot) -> None:
    line = CopyableLine("gluster volume info", prompt="$")
    show(qtbot, line)
    copy = line.findChild(Button)
    assert copy is not None
    qtbot.mouseClick(copy, Qt.MouseButton.LeftButton, pos=QPoint(5, 5))
    assert QGuiApplication.clipboard().text() == "gluster volume info"
