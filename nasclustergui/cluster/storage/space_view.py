"""The card that shows how raw space becomes usable space."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from PySide6.QtCore import QRectF
from PySide6.QtGui import QPainter, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.columns import SpacePart, space_parts, space_summary
from nasclustergui.cluster.storage.model import SpaceBreakdown, VolumeKind
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_box
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.layout import clear_layout, stretched
from nasclustergui.ui.widgets.parts import Button, Label, Panel, as_widget, col, row
from nasclustergui.ui.widgets.wrap_layout import WrapLayout

_BAR_HEIGHT = 14
_SWATCH_SIZE = 12
_GAP = 2
_MIN_PART_WIDTH = 3
_RADIUS = 3
_SERVICE_PAGES = {VolumeKind.FAILOVER: ("Ceph", "ceph"), VolumeKind.GLUSTER: ("GlusterFS", "gluster")}


class _PartStyle(NamedTuple):
    fill: str
    border: str
    is_hatched: bool = False


# What people can use is blue, and the rest grey.
_STYLES = {
    "used": _PartStyle("accent", "accent"),
    "free": _PartStyle("surface", "accent"),
    "unassigned": _PartStyle("surface", "accent", is_hatched=True),
    "other": _PartStyle("control", "control"),
    "reserve": _PartStyle("surface", "control", is_hatched=True),
    "redundancy": _PartStyle("line", "control"),
}


class _PartsBar(QWidget):
    def __init__(self, height: int, parts: Sequence[SpacePart] = ()) -> None:
        super().__init__()
        self._height = height
        self._parts = parts
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.px(self._height))
        self.setMinimumWidth(theme.px(self._height))

    def set_parts(self, parts: Sequence[SpacePart]) -> None:
        self._parts = parts
        self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        total = sum(part.size for part in self._parts)
        shared_width = self.width() + _GAP - len(self._parts) * (_GAP + _MIN_PART_WIDTH)
        left = 0.0
        for part in self._parts:
            style = _STYLES[part.key]
            rect = QRectF(left, 0, _MIN_PART_WIDTH + shared_width * part.size / total, self.height())
            draw_box(painter, rect, _RADIUS, fill=style.fill, border=style.border)
            if style.is_hatched:
                theme.draw_hatch(painter, rect, theme.role_color(style.border), 4)
            left = rect.right() + _GAP


class SpaceCard(Panel):
    """The space of one kind of volume, with a link to the page of the service that stores it."""

    def __init__(self, kind: VolumeKind, run_action: Callable[[str], object]) -> None:
        service, page_id = _SERVICE_PAGES[kind]
        self.link = Button(
            _("Details in {service}").format(service=service),
            "link",
            small=True,
            on_click=lambda: run_action(f"page:{page_id}"),
        )
        self.summary = ElidedLabel(role="text_secondary")
        self._bar = _PartsBar(_BAR_HEIGHT)
        self._legend = WrapLayout(gap=16)
        self._legend_texts: list[str] = []
        title = row(Label(kind.label, "strong"), stretched(self.summary), self.link, gap=12)
        super().__init__(col(title, self._bar, self._legend, gap=8, margins=(16, 8, 16, 12)))
        self.setAccessibleName(kind.label)

    def show_space(self, space: SpaceBreakdown) -> None:
        parts = space_parts(space)
        self.summary.set_text(" · ".join([space_summary(space), *([_("stale")] if space.is_stale else [])]))
        self._bar.set_parts(parts)
        self._bar.setVisible(bool(parts))
        texts = [f"{part.label} {format_size(part.size)}" for part in parts]
        if texts == self._legend_texts:
            return
        self._legend_texts = texts
        self.setAccessibleDescription(", ".join(texts))
        clear_layout(self._legend)
        for part, text in zip(parts, texts, strict=True):
            entry = as_widget(row(_PartsBar(_SWATCH_SIZE, [part]), Label(text, "caption"), gap=6))
            entry.setToolTip(part.explanation)
            self._legend.addWidget(entry)
