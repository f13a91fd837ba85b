"""The component sheet: every toolkit widget on one page, for visual review and for test_component_sheet.py."""

from PySide6.QtCore import QRectF, Qt
from PySide6.QtGui import QPainter, QPaintEvent
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QProgressBar, QRadioButton, QSpinBox, QTabBar, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import tokens
from nasclustergui.ui.theme.icons import ICON_DIR
from nasclustergui.ui.theme.manager import font, role_color
from nasclustergui.ui.widgets.card import draw_meter
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    Badge,
    Icon,
    Label,
    Panel,
    Tag,
    button,
    col,
    fixed_space,
    row,
    stretched,
)

VC = Qt.AlignmentFlag.AlignVCenter
ICONS = sorted(path.stem for path in ICON_DIR.glob("*.svg"))


class Swatches(QWidget):
    """The colours, with their contrast ratio against the surface."""

    ROLES = (
        "canvas",
        "sidebar",
        "surface",
        "inset",
        "raised",
        "selected",
        "text",
        "text_secondary",
        "text_muted",
        "accent",
        "accent_text",
        "accent_fill",
        "ok",
        "warn",
        "critical",
        "busy",
        "unknown",
        "control",
    )

    def __init__(self) -> None:
        super().__init__()
        self.setFixedHeight(3 * theme.px(48))

    def paintEvent(self, _e: QPaintEvent) -> None:
        p = QPainter(self)
        w = self.width() / 6
        step = theme.px(48)
        for k, role in enumerate(self.ROLES):
            x = (k % 6) * w
            y = (k // 6) * step
            theme.draw_round_rect(p, QRectF(x, y + 2, 36, 36), 6, role_color(role), role_color("control"))
            p.setFont(font("label"))
            p.setPen(role_color("text"))
            p.drawText(QRectF(x + 44, y, w - 46, step * 0.46), VC, role)
            p.setFont(font("caption"))
            p.setPen(role_color("text_muted"))
            ratio = tokens.contrast_ratio(role_color(role).name(), role_color("surface").name())
            text = role_color(role).name().upper() + (f"  {ratio:.1f}:1" if ratio > 1.4 else "")
            p.drawText(QRectF(x + 44, y + step * 0.38, w - 46, step * 0.46), VC, text)


class Icons(QWidget):
    """All bundled icons."""

    def __init__(self) -> None:
        super().__init__()
        self.setFixedHeight(34 * (len(ICONS) // 25 + 1))

    def paintEvent(self, _e: QPaintEvent) -> None:
        p = QPainter(self)
        step = self.width() / 25
        for k, name in enumerate(ICONS):
            theme.draw_icon(
                painter=p,
                name=name,
                color=role_color("text_secondary"),
                x=(k % 25) * step,
                y=(k // 25) * 34 + 6,
                size=20,
            )


class Meters(QWidget):
    """Meters for levels, progress and a stale value."""

    ROWS = (
        (0.34, "accent", False, "34 %, level"),
        (0.83, "warn", False, "83 %, above 80 %"),
        (0.96, "critical", False, "96 %, full soon"),
        (0.62, "busy", False, "62 %, work"),
        (0.64, "unknown", True, "64 %, stale 03:02"),
    )

    def __init__(self) -> None:
        super().__init__()
        self.setFixedHeight(theme.px(112))

    def paintEvent(self, _e: QPaintEvent) -> None:
        p = QPainter(self)
        for k, (value, role, stale, text) in enumerate(self.ROWS):
            y = k * theme.px(22)
            draw_meter(p, QRectF(0, y + theme.px(8), 150, theme.size("meter")), value, role, stale)
            p.setFont(font("caption", tabular_digits=True))
            p.setPen(role_color("text_muted" if stale else "text"))
            p.drawText(QRectF(166, y, 300, theme.px(22)), VC, text)


def group(title: str, *items: object, gap: int = 10) -> Panel:
    """Build a card with a small heading."""
    return Panel(col(Label(title, "label", "text_muted"), *items, FLEXIBLE_SPACE, gap=gap, margins=(16, 12, 16, 14)))  # type: ignore[arg-type]


WORDS = {
    "en": [
        "Healthy",
        "Degraded",
        "Disk failed",
        "Healing",
        "Waiting",
        "Draining",
        "Maintenance",
        "Stopped",
        "Unknown",
    ],
    "de": ["Gesund", "Beeinträchtigt", "Platte defekt", "Heilt", "Wartet", "Leert sich", "Wartung", "Gestoppt", "?"],
}
STATES = ["ok", "warn", "critical", "busy", "wait", "drain", "maint", "stopped", "unknown"]
TEXTS = {
    "en": ["Review plan…", "Edit…", "Show details", "Timeline", "Not supported", "Stop volume…", "Delete…"],
    "de": [
        "Plan prüfen…",
        "Bearbeiten…",
        "Einzelheiten",
        "Verlauf",
        "Nicht unterstützt",
        "Volume anhalten…",
        "Löschen…",
    ],
}


def buttons_group(lang: str) -> Panel:
    """Build the buttons by risk, one of which gets the keyboard focus."""
    t = TEXTS[lang]
    focus = button("Keyboard focus" if lang == "en" else "Tastaturfokus")
    focus.setObjectName("focus")
    off = button(t[4], "primary")
    off.setEnabled(False)
    first = row(
        button(t[0], "primary", "list-checks"), button(t[1], icon="pencil"), button(t[2], "quiet"), FLEXIBLE_SPACE
    )
    last = row(button(t[3], "link"), off, FLEXIBLE_SPACE) if lang == "de" else None
    if last is None:
        first.insertWidget(3, button(t[3], "link"))
        first.insertWidget(4, off)
    delete = "Delete volume scratch" if lang == "en" else "Volume scratch löschen"
    second = row(button(t[5], "caution", "circle-stop"), button(t[6], "danger-quiet", "trash-2"), FLEXIBLE_SPACE)
    third = row(button(delete, "danger", "trash-2"), fixed_space(2), focus, fixed_space(2), FLEXIBLE_SPACE)
    if lang == "en":
        second = row(
            button(t[5], "caution", "circle-stop"),
            button(t[6], "danger-quiet", "trash-2"),
            button(delete, "danger", "trash-2"),
            fixed_space(2),
            focus,
            fixed_space(2),
            FLEXIBLE_SPACE,
        )
        return group("Buttons by risk", first, second)
    return group("Knöpfe nach Risiko", first, last, second, third)


def states_group(lang: str) -> Panel:
    """Build the badges, tinted and plain."""
    badges = [Badge(s, w) for s, w in zip(STATES, WORDS[lang], strict=True)]
    badges.append(Badge("stale", "Seen 03:02" if lang == "en" else "Zuletzt 03:02"))
    plain = [Badge(s, w, tinted_background=False) for s, w in zip(STATES[:4], WORDS[lang][:4], strict=True)]
    step = 5 if lang == "en" else 4
    rows = [row(*badges[i : i + step], FLEXIBLE_SPACE) for i in range(0, len(badges), step)]
    return group("State: icon, word, colour" if lang == "en" else "Status", *rows, row(*plain, FLEXIBLE_SPACE))


def inputs_group(lang: str) -> Panel:
    """Build the input fields in their various states."""
    good = QLineEdit("projects")
    bad = QLineEdit("My Volume")
    bad.setProperty("invalid", True)
    combo = QComboBox()
    combo.addItem("Replicated, 3 replicas" if lang == "en" else "Repliziert, 3 Replikate")
    for w in (good, bad, combo):
        w.setMinimumWidth(theme.px(180))
    check = QCheckBox("Start after creation")
    same = QRadioButton("Same path")
    check.setChecked(True)
    same.setChecked(True)
    part = QCheckBox("Some")
    spin = QSpinBox()
    bar = QProgressBar()
    tabs = QTabBar()
    part.setTristate(True)
    part.setCheckState(Qt.CheckState.PartiallyChecked)
    spin.setValue(3)
    bar.setTextVisible(False)
    bar.setValue(62)
    for name in ("Volumes", "Peers", "Snapshots"):
        tabs.addTab(name)
    tabs.setDrawBase(False)
    tabs.setExpanding(False)
    error = row(
        Icon("octagon-x", "critical", 14),
        Label("Only a–z, 0–9, - and _; no spaces", "caption", "critical"),
        FLEXIBLE_SPACE,
    )
    return group(
        "Inputs" if lang == "en" else "Eingaben",
        row(good, bad, combo, FLEXIBLE_SPACE, gap=10),
        error,
        row(check, same, QRadioButton("New path"), FLEXIBLE_SPACE, gap=18),
        row(part, spin, stretched(bar), tabs, gap=18),
    )


def sheet(lang: str = "en") -> QWidget:
    """Build the whole sheet."""
    kinds = group(
        "Type",
        row(
            Label("14", "display"),
            Label("Page title 20/600", "title"),
            Label("Card title 15/600", "heading"),
            FLEXIBLE_SPACE,
            gap=20,
        ),
        row(
            Label("Body 13/400"),
            Label("Strong 13/600", "strong"),
            Label("Caption 12/400", "caption", "text_muted"),
            Label("gluster volume info", "mono"),
            FLEXIBLE_SPACE,
            gap=18,
        ),
    )
    tags = group(
        "Tags",
        row(*(Tag(e.upper(), f"band_{e}", "on_fill") for e in ("prod", "test", "lab")), Tag("Manager"), FLEXIBLE_SPACE),
    )
    head = group("Colours, ratio on surface", Swatches())
    icons = group("Icons (Lucide)", Icons())
    upper = row(stretched(buttons_group(lang)), stretched(states_group(lang)), gap=12)
    middle = row(stretched(inputs_group(lang), factor=3), stretched(group("Meters", Meters()), factor=2), gap=12)
    lower = row(stretched(kinds, factor=3), stretched(tags, factor=2), gap=12)
    return BackgroundWidget(
        "canvas", col(head, upper, middle, lower, icons, FLEXIBLE_SPACE, gap=12, margins=(24, 20, 24, 20))
    )
