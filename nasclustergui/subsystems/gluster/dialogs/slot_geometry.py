"""The geometry of the set editor's boxes and slots, used for painting and hit testing."""

import math
from dataclasses import dataclass

from PySide6.QtCore import QPointF, QRectF

from nasclustergui.subsystems.gluster.dialogs.draft import LayoutDraft, SlotPosition
from nasclustergui.ui.theme import manager as theme

GAP = 8
INSET = 12
BOX_SPACING = 12
MIN_SLOT_WIDTH = 150
SLOT_HEIGHT = 66
HEADER_HEIGHT = 38
BOTTOM_PADDING = 14
NEW_SET_HEIGHT = 44


@dataclass(frozen=True)
class SlotGeometry:
    position: SlotPosition
    rect: QRectF

    @property
    def remove_rect(self) -> QRectF:
        """The 24 × 24 click target of the remove button."""
        side = theme.px(24)
        return QRectF(self.rect.right() - side - 5, self.rect.y() + 5, side, side)


@dataclass(frozen=True)
class SetBox:
    """The frame and slots of one set. A distributed volume has a single box for all bricks."""

    set_index: int
    rect: QRectF
    slots: tuple[SlotGeometry, ...]


@dataclass(frozen=True)
class EditorGeometry:
    """All rectangles of the editor. `new_set_area` is the drop area for a new set, or None if there is none."""

    boxes: tuple[SetBox, ...]
    new_set_area: QRectF | None
    height: int

    @property
    def slots(self) -> list[SlotGeometry]:
        return [slot for box in self.boxes for slot in box.slots]

    def position_at(self, point: QPointF, draft: LayoutDraft) -> SlotPosition | None:
        """Return the slot under the point. A point elsewhere in a set's box selects its first empty slot."""
        for slot in self.slots:
            if slot.rect.contains(point):
                return slot.position
        for box in self.boxes:
            if box.rect.contains(point):
                return next((slot.position for slot in box.slots if draft.disk_at(slot.position) is None), None)
        if self.new_set_area is not None and self.new_set_area.contains(point):
            return SlotPosition(len(draft.sets), 0)
        return None

    def rect_of(self, position: SlotPosition) -> QRectF | None:
        for slot in self.slots:
            if slot.position == position:
                return slot.rect
        return self.new_set_area


def lay_out(draft: LayoutDraft, width: int) -> EditorGeometry:
    """Compute the geometry for this width, in device-independent pixels scaled to the user's text size."""
    if draft.shape.bricks_per_set == 1:
        positions = [SlotPosition(n, 0) for n in range(len(draft.sets)) if draft.disks_in_set(n)]
        positions.append(SlotPosition(len(positions), 0))
        box = _lay_out_box(0, positions, 0.0, width, columns=max(1, min(3, _max_columns(width))))
        return EditorGeometry((box,), new_set_area=None, height=round(box.rect.bottom()))
    boxes: list[SetBox] = []
    y = 0.0
    for number in range(len(draft.sets)):
        positions = [SlotPosition(number, i) for i in range(draft.shape.bricks_per_set)]
        box = _lay_out_box(number, positions, y, width, columns=_column_count(draft.shape.bricks_per_set, width))
        boxes.append(box)
        y = box.rect.bottom() + BOX_SPACING
    new_set_area = QRectF(0, y, width, theme.px(NEW_SET_HEIGHT)) if draft.can_add_sets and any(draft.sets[-1]) else None
    return EditorGeometry(
        tuple(boxes), new_set_area, round(y + theme.px(NEW_SET_HEIGHT) if new_set_area is not None else y - BOX_SPACING)
    )


def _max_columns(width: int) -> int:
    return int((width - 2 * INSET + GAP) // (theme.px(MIN_SLOT_WIDTH) + GAP))


def _column_count(size: int, width: int) -> int:
    """Return the column count that fills the rows evenly: if 5 fit, 6 slots are laid out as 3 and 3."""
    fit = max(1, min(size, _max_columns(width)))
    rows = math.ceil(size / fit)
    return math.ceil(size / rows)


def _lay_out_box(number: int, positions: list[SlotPosition], y: float, width: int, columns: int) -> SetBox:
    head = theme.px(HEADER_HEIGHT)
    slot_height = theme.px(SLOT_HEIGHT)
    slot_width = (width - 2 * INSET - (columns - 1) * GAP) / columns
    slots = []
    for n, position in enumerate(positions):
        left = INSET + n % columns * (slot_width + GAP)
        top = y + head + n // columns * (slot_height + GAP)
        slots.append(SlotGeometry(position, QRectF(left, top, slot_width, slot_height)))
    return SetBox(number, QRectF(0, y, width, slots[-1].rect.bottom() + BOTTOM_PADDING - y), tuple(slots))
