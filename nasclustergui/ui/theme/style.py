"""The application's QProxyStyle on top of Fusion: what the theme draws itself, and its sizes.

No style sheets are used.
"""

from collections.abc import Callable, Iterable
from typing import Any

from PySide6.QtCore import QRect, QSize, Qt
from PySide6.QtGui import QIcon, QPainter, QPalette
from PySide6.QtWidgets import (
    QApplication,
    QHeaderView,
    QLabel,
    QProxyStyle,
    QStyle,
    QStyleFactory,
    QStyleOption,
    QWidget,
)

from nasclustergui.ui.focus import install_focus_ring
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style_buttons, style_inputs, style_menus, style_sizes, style_views

_Control = QStyle.ControlElement
_Primitive = QStyle.PrimitiveElement
_ComplexControl = QStyle.ComplexControl
_Hint = QStyle.StyleHint
_StandardPixmap = QStyle.StandardPixmap

DrawFunction = Callable[[Any, QPainter, QWidget | None], None]  # Each receives the style option type of its element


def _draw_nothing(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Suppress something that Fusion would draw."""


_CONTROLS: dict[QStyle.ControlElement, DrawFunction] = {
    _Control.CE_PushButton: style_buttons.draw_push_button,
    _Control.CE_FocusFrame: style_buttons.draw_focus_frame,
    _Control.CE_HeaderSection: style_views.draw_header_section,
    _Control.CE_HeaderLabel: style_views.draw_header_label,
    _Control.CE_HeaderEmptyArea: style_views.draw_header_section,
    _Control.CE_ComboBoxLabel: style_inputs.draw_combo_label,
    _Control.CE_Splitter: style_views.draw_splitter,
    _Control.CE_TabBarTabShape: style_views.draw_tab_shape,
    _Control.CE_TabBarTabLabel: style_views.draw_tab_label,
    _Control.CE_ProgressBarGroove: style_views.draw_progress_groove,
    _Control.CE_ProgressBarContents: style_views.draw_progress_contents,
    _Control.CE_MenuItem: style_menus.draw_menu_item,
    _Control.CE_MenuEmptyArea: _draw_nothing,
    _Control.CE_MenuBarItem: style_menus.draw_menu_bar_item,
    _Control.CE_MenuBarEmptyArea: style_menus.draw_menu_bar_background,
}
_PRIMITIVES: dict[QStyle.PrimitiveElement, DrawFunction] = {
    _Primitive.PE_PanelLineEdit: style_inputs.draw_line_edit,
    _Primitive.PE_IndicatorCheckBox: style_inputs.draw_check_box,
    _Primitive.PE_IndicatorItemViewItemCheck: style_inputs.draw_check_box,
    _Primitive.PE_IndicatorRadioButton: style_inputs.draw_radio_button,
    _Primitive.PE_IndicatorArrowDown: style_inputs.arrow_drawer("chevron-down"),
    _Primitive.PE_IndicatorArrowUp: style_inputs.arrow_drawer("chevron-up"),
    _Primitive.PE_IndicatorArrowLeft: style_inputs.arrow_drawer("chevron-left"),
    _Primitive.PE_IndicatorArrowRight: style_inputs.arrow_drawer("chevron-right"),
    _Primitive.PE_PanelButtonTool: style_buttons.draw_tool_button_panel,
    _Primitive.PE_IndicatorBranch: style_views.draw_branch,
    _Primitive.PE_PanelItemViewItem: style_views.draw_item_background,
    _Primitive.PE_PanelMenu: style_menus.draw_panel,
    _Primitive.PE_IndicatorHeaderArrow: _draw_nothing,  # The title has its own sort arrow
    _Primitive.PE_FrameMenu: _draw_nothing,
    _Primitive.PE_PanelTipLabel: style_menus.draw_panel,
    _Primitive.PE_Frame: style_menus.draw_popup_frame,
    _Primitive.PE_FrameGroupBox: style_views.draw_group_frame,
    _Primitive.PE_FrameFocusRect: _draw_nothing,  # The focus ring is a QFocusFrame; see focus.py
    _Primitive.PE_FrameLineEdit: _draw_nothing,
    _Primitive.PE_FrameTabBarBase: _draw_nothing,
    _Primitive.PE_FrameTabWidget: _draw_nothing,
    _Primitive.PE_FrameStatusBarItem: _draw_nothing,
    _Primitive.PE_PanelItemViewRow: _draw_nothing,
}
_COMPLEX: dict[QStyle.ComplexControl, DrawFunction] = {
    _ComplexControl.CC_ComboBox: style_inputs.draw_combo_box,
    _ComplexControl.CC_SpinBox: style_inputs.draw_spin_box,
    _ComplexControl.CC_ScrollBar: style_views.draw_scroll_bar,
    _ComplexControl.CC_Slider: style_views.draw_slider,
}
_HINTS = {
    _Hint.SH_ItemView_ShowDecorationSelected: 1,
    _Hint.SH_EtchDisabledText: 0,
    _Hint.SH_FocusFrame_AboveWidget: 1,
    _Hint.SH_DialogButtonBox_ButtonsHaveIcons: 0,
    _Hint.SH_ComboBox_Popup: 0,
    _Hint.SH_ScrollBar_ContextMenu: 0,
    _Hint.SH_UnderlineShortcut: 0,
    _Hint.SH_MessageBox_TextInteractionFlags: 1,
    # Same values as in Fusion, listed here because Qt asks for them at every paint and the fallback through Python is
    # slow
    _Hint.SH_Widget_ShareActivation: 0,
    _Hint.SH_ScrollBar_Transient: 0,
}
_ICONS = {
    _StandardPixmap.SP_MessageBoxCritical: ("octagon-x", "critical"),
    _StandardPixmap.SP_MessageBoxWarning: ("triangle-alert", "warn"),
    _StandardPixmap.SP_MessageBoxInformation: ("info", "accent_text"),
    _StandardPixmap.SP_MessageBoxQuestion: ("circle-question-mark", "text_secondary"),
    _StandardPixmap.SP_LineEditClearButton: ("x", "text_muted"),
}


class NasStyle(QProxyStyle):
    """Fusion, with all custom shapes drawn by the `style_*` modules."""

    def __init__(self) -> None:
        super().__init__("Fusion")

    def polish(self, target: Any) -> Any:
        """Make every label show plain text, including those that Qt creates for tooltips and message boxes.

        Qt would treat a text with tags as HTML, and load any images it refers to from this workstation.
        """
        if isinstance(target, QLabel):
            target.setTextFormat(Qt.TextFormat.PlainText)
        return super().polish(target)

    def drawControl(self, element: QStyle.ControlElement, *rest: Any) -> None:
        if not _try_draw(_CONTROLS.get(element), *rest):
            super().drawControl(element, *rest)

    def drawPrimitive(self, element: QStyle.PrimitiveElement, *rest: Any) -> None:
        if not _try_draw(_PRIMITIVES.get(element), *rest):
            super().drawPrimitive(element, *rest)

    def drawComplexControl(self, control: QStyle.ComplexControl, *rest: Any) -> None:
        if not _try_draw(_COMPLEX.get(control), *rest):
            super().drawComplexControl(control, *rest)

    def subControlRect(self, control: QStyle.ComplexControl, *rest: Any) -> QRect:
        """Lay out scroll bars without arrows, and spin boxes with their chevrons inside the field."""
        override = style_sizes.sub_control_rect(control, *rest[:2])
        return override if override is not None else super().subControlRect(control, *rest)

    def subElementRect(self, element: QStyle.SubElement, option: QStyleOption, widget: QWidget | None = None) -> QRect:
        """Keep the text of an input field 6 px away from its outline."""
        rect = super().subElementRect(element, option, widget)  # type: ignore[arg-type]  # Qt allows None
        if element == QStyle.SubElement.SE_LineEditContents and not style_inputs.is_inner_edit(widget):
            return rect.adjusted(6, 0, -6, 0)
        return rect

    def sizeFromContents(
        self, contents_type: QStyle.ContentsType, option: QStyleOption, size: QSize, widget: QWidget | None = None
    ) -> QSize:
        """Take heights from the design tokens and widths from the text, so that German texts are not cut off."""
        base = super().sizeFromContents(contents_type, option, size, widget)  # type: ignore[arg-type]  # Qt allows None
        return style_sizes.size_from_contents(contents_type, option, base, widget)

    def pixelMetric(self, metric: QStyle.PixelMetric, *rest: Any) -> int:
        override = style_sizes.pixel_metric(metric)
        return override if override is not None else super().pixelMetric(metric, *rest)

    def styleHint(self, hint: QStyle.StyleHint, *rest: Any) -> int:
        """Disable icons in dialog buttons and etched text, and draw the focus ring above its widget."""
        override = _HINTS.get(hint)
        return override if override is not None else super().styleHint(hint, *rest)

    def standardIcon(self, which: QStyle.StandardPixmap, *rest: Any) -> QIcon:
        named = _ICONS.get(which)
        return theme.icon(*named) if named is not None else super().standardIcon(which, *rest)

    def standardPalette(self) -> QPalette:
        """Return the theme's palette. Qt asks for it when the desktop's palette changes."""
        return QApplication.palette()


def install_style(app: QApplication) -> None:
    """Load the fonts and install the style and theme.

    Call this right after creating the QApplication; it is idempotent.
    """
    if not app.property("nasTheme"):
        app.setProperty("nasTheme", True)
        theme.load_font("Inter")
        app.setStyle(NasStyle())
        install_focus_ring(app)
        app.styleHints().colorSchemeChanged.connect(theme.reapply_theme)
    theme.reapply_theme()


def _try_draw(
    draw: DrawFunction | None, option: QStyleOption, painter: QPainter, widget: QWidget | None = None
) -> bool:
    """Call `draw` if there is one. Return False if Fusion has to draw instead."""
    if draw is not None:
        painter.save()
        draw(option, painter, widget)
        painter.restore()
    return draw is not None


TITLE_PADDING = 21  # Pixels around a column title


def size_columns(header: QHeaderView, widths: Iterable[int], indent: int = 0, resizable: bool = False) -> None:
    """Set the column widths, scaled by the text size and widened for long titles; -1 takes the remaining space.

    `indent` is the space before the first title. With `resizable`, the user can change the widths.
    """
    mode = QHeaderView.ResizeMode
    header.setFixedHeight(theme.size("header"))
    header.setProperty("lead", indent)
    for section, width in enumerate(widths):
        sized_mode = mode.Interactive if resizable else mode.Fixed
        header.setSectionResizeMode(section, mode.Stretch if width < 0 else sized_mode)
        if width >= 0:
            title = header.model().headerData(section, header.orientation()) if header.model() is not None else ""
            header.resizeSection(
                section, max(theme.px(width), theme.text_width(str(title or ""), "label") + TITLE_PADDING)
            )


def use_fusion(view: QWidget) -> None:
    """Give a view with thousands of cells the native Fusion style, as a Python style is called several times per row.

    Each view gets its own instance, because PySide deletes a widget's style together with the widget.
    """
    style = QStyleFactory.create("Fusion")
    style.setParent(view)
    view.setStyle(style)
