"""The sizes of everything that the style draws, scaled by the user's text size."""

from PySide6.QtCore import QRect, QSize, Qt
from PySide6.QtWidgets import (
    QComboBox,
    QPushButton,
    QStyle,
    QStyleOption,
    QStyleOptionButton,
    QStyleOptionComplex,
    QStyleOptionMenuItem,
    QStyleOptionSlider,
    QStyleOptionSpinBox,
    QStyleOptionTab,
    QTabBar,
    QWidget,
)

from nasclustergui.ui.theme import manager as theme

_Metric = QStyle.PixelMetric
_MANY_TABS = 8  # More tabs than this stand closer together
_Contents = QStyle.ContentsType
_ComplexControl = QStyle.ComplexControl
_SubControl = QStyle.SubControl
_FIXED_METRICS = {
    _Metric.PM_ScrollBarExtent: 10,
    _Metric.PM_ScrollBarSliderMin: 26,
    _Metric.PM_ScrollView_ScrollBarOverlap: 0,
    _Metric.PM_DefaultFrameWidth: 1,
    _Metric.PM_MenuPanelWidth: 1,
    _Metric.PM_MenuHMargin: 4,
    _Metric.PM_MenuVMargin: 4,
    _Metric.PM_FocusFrameHMargin: 3,
    _Metric.PM_FocusFrameVMargin: 3,
    _Metric.PM_SplitterWidth: 12,
    _Metric.PM_HeaderMargin: 0,
    _Metric.PM_ButtonShiftHorizontal: 0,
    _Metric.PM_ButtonShiftVertical: 0,
    _Metric.PM_TabBarTabShiftVertical: 0,
    _Metric.PM_ToolTipLabelFrameWidth: 8,
    _Metric.PM_CheckBoxLabelSpacing: 6,
    _Metric.PM_RadioButtonLabelSpacing: 6,
    _Metric.PM_LayoutHorizontalSpacing: 8,
    _Metric.PM_LayoutVerticalSpacing: 8,
}
_SCALED_METRICS = {
    _Metric.PM_IndicatorWidth: 18,
    _Metric.PM_IndicatorHeight: 18,
    _Metric.PM_ExclusiveIndicatorWidth: 18,
    _Metric.PM_ExclusiveIndicatorHeight: 18,
    _Metric.PM_TreeViewIndentation: 20,
    _Metric.PM_SmallIconSize: 16,
    _Metric.PM_ListViewIconSize: 16,
    _Metric.PM_ButtonIconSize: 16,
    _Metric.PM_LineEditIconSize: 16,
    _Metric.PM_TabBarIconSize: 16,
    _Metric.PM_MessageBoxIconSize: 28,
    _Metric.PM_SliderThickness: 20,
    _Metric.PM_SliderLength: 16,
    _Metric.PM_SliderControlThickness: 16,
}
ICON_GAP = 6  # Between a button's icon and text; the icon's own margin adds 2


def pixel_metric(metric_id: QStyle.PixelMetric) -> int | None:
    """Return the theme's value for a pixel metric, or None to use Fusion's."""
    value = _FIXED_METRICS.get(metric_id)
    if value is None and (scaled := _SCALED_METRICS.get(metric_id)) is not None:
        return theme.px(scaled)
    return value


def button_size(option: QStyleOptionButton, widget: QWidget | None) -> QSize:
    """Compute a button's size from its text, icon and menu arrow. No button has a fixed width."""
    small = bool(widget is not None and widget.property("small"))
    height = theme.size("button_small" if small else "button")
    style = "label" if small else "medium"
    icon = theme.px(16)
    chevron = theme.px(18) if has_menu(option, widget) else 0
    if not option.text:
        return QSize(height + chevron, height)
    width = theme.text_width(option.text.replace("&", ""), style) + (20 if small else 28)
    return QSize(width + (icon + ICON_GAP if not option.icon.isNull() else 0) + chevron, height)


def has_menu(option: QStyleOptionButton, widget: QWidget | None) -> bool:
    if widget is not None and widget.property("menu"):
        return True
    return bool(option.features & QStyleOptionButton.ButtonFeature.HasMenu) and bool(option.text)


def size_from_contents(
    contents_type: QStyle.ContentsType, option: QStyleOption, base: QSize, widget: QWidget | None
) -> QSize:
    if (
        contents_type == _Contents.CT_PushButton
        and isinstance(option, QStyleOptionButton)
        and isinstance(widget, QPushButton)
    ):
        return button_size(option, widget)
    if contents_type == _Contents.CT_LineEdit and (widget is None or not widget.property("bare")):
        return QSize(base.width() + 12, theme.size("input"))
    if contents_type == _Contents.CT_ComboBox:
        # The arrow area scales with the text size
        return QSize(base.width() + theme.px(26) - 14, theme.size("input"))
    if contents_type == _Contents.CT_SpinBox:
        return QSize(base.width() + theme.px(26) - 10, theme.size("input"))
    if contents_type in (_Contents.CT_CheckBox, _Contents.CT_RadioButton):
        return QSize(base.width(), max(base.height(), theme.px(24)))
    if contents_type == _Contents.CT_TabBarTab and isinstance(option, QStyleOptionTab):
        padding = 18 if isinstance(widget, QTabBar) and widget.count() > _MANY_TABS else 24
        return QSize(theme.text_width(option.text.replace("&", ""), "strong") + theme.px(padding), theme.px(34))
    if contents_type == _Contents.CT_MenuItem and isinstance(option, QStyleOptionMenuItem):
        return _menu_item_size(option)
    if contents_type == _Contents.CT_ItemViewItem:
        combo = widget is not None and is_in_combo(widget)
        return QSize(base.width() + 8, max(base.height(), theme.size("row") if combo else theme.px(26)))
    return base


def is_in_combo(widget: QWidget) -> bool:
    parent = widget.parentWidget()
    return parent is not None and isinstance(parent.parentWidget(), QComboBox)


def _menu_item_size(option: QStyleOptionMenuItem) -> QSize:
    if option.menuItemType == QStyleOptionMenuItem.MenuItemType.Separator:
        return QSize(10, theme.px(26) if option.text else 9)
    text, _tab, shortcut = option.text.partition("\t")
    width = theme.px(16) + 8 + theme.text_width(text.replace("&", "")) + theme.px(16) + 20
    if shortcut:
        width += theme.text_width(shortcut, "caption") + 24
    return QSize(width, theme.size("row"))


def sub_control_rect(
    control: QStyle.ComplexControl, option: QStyleOptionComplex, part: QStyle.SubControl
) -> QRect | None:
    """Return the rectangle of a part of a scroll bar, combo box or spin box, or None to use Fusion's."""
    if control == _ComplexControl.CC_ScrollBar and isinstance(option, QStyleOptionSlider):
        return _scroll_bar_part(option, part)
    if control == _ComplexControl.CC_ComboBox and part == _SubControl.SC_ComboBoxEditField:
        return option.rect.adjusted(8, 1, -theme.px(26), -1)
    if control == _ComplexControl.CC_SpinBox and isinstance(option, QStyleOptionSpinBox):
        return _spin_box_part(option, part)
    return None


def _scroll_bar_part(option: QStyleOptionSlider, part: QStyle.SubControl) -> QRect:
    is_horizontal = option.orientation == Qt.Orientation.Horizontal
    length = option.rect.width() if is_horizontal else option.rect.height()
    span = option.maximum - option.minimum
    handle = max(24, length * option.pageStep // (span + option.pageStep)) if span > 0 else length
    start = QStyle.sliderPositionFromValue(
        option.minimum, option.maximum, option.sliderPosition, length - handle, option.upsideDown
    )
    if part == _SubControl.SC_ScrollBarSlider:
        offset = start
        extent = handle
    elif part == _SubControl.SC_ScrollBarSubPage:
        offset = 0
        extent = start
    elif part == _SubControl.SC_ScrollBarAddPage:
        offset = start + handle
        extent = length - start - handle
    elif part == _SubControl.SC_ScrollBarGroove:
        offset = 0
        extent = length
    else:
        return QRect()
    if is_horizontal:
        return QRect(option.rect.x() + offset, option.rect.y(), extent, option.rect.height())
    return QRect(option.rect.x(), option.rect.y() + offset, option.rect.width(), extent)


def _spin_box_part(option: QStyleOptionSpinBox, part: QStyle.SubControl) -> QRect | None:
    rect = option.rect
    button_width = theme.px(26)
    half = rect.height() // 2
    if part == _SubControl.SC_SpinBoxUp:
        return QRect(rect.right() - button_width, rect.top() + 1, button_width, half - 1)
    if part == _SubControl.SC_SpinBoxDown:
        return QRect(rect.right() - button_width, rect.top() + half, button_width, half - 1)
    if part == _SubControl.SC_SpinBoxEditField:
        return rect.adjusted(8, 1, -button_width - 2, -1)
    return None
