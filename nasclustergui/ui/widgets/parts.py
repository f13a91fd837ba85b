"""The common widgets that pages are built from, importable from one module."""
# mypy: implicit-reexport
# ruff: noqa: F401

from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree, state_column_width
from nasclustergui.ui.widgets.badge import Badge, Icon, Tag, badge_width, draw_badge, state_icon
from nasclustergui.ui.widgets.banner import Banner, ProblemBanner
from nasclustergui.ui.widgets.buttons import Button, OverflowButtonRow, button
from nasclustergui.ui.widgets.card import BackgroundWidget, Meter, Panel, Separator
from nasclustergui.ui.widgets.console import CopyableLine, OutputView
from nasclustergui.ui.widgets.content_stack import ContentStack
from nasclustergui.ui.widgets.fields import Field, SearchField, TextArea, combo, set_invalid, side_by_side
from nasclustergui.ui.widgets.labels import ElidedLabel, Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, clear_layout, col, fixed_space, row, stretched
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder
