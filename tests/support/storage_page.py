"""Helpers for the menus and the volume summary of the GlusterFS page."""

from PySide6.QtGui import QAction
from PySide6.QtWidgets import QMenu

from nasclustergui.subsystems.gluster.actions import VolumeAction, volume_actions
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.volume_summary import VolumeSummary


def menu_items(menu: QMenu) -> dict[str, QAction]:
    """Return the items of a menu and its submenus by their text."""
    submenus = [child for child in menu.findChildren(QMenu) if child.menuAction() in menu.actions()]
    return {item.text(): item for owner in (menu, *submenus) for item in owner.actions()}


def volume_menu_items(page: StoragePage) -> dict[str, QAction]:
    """Return the items of the open volume page's menu, or else of the menu above the table."""
    detail = page.page_layout.detail
    menu_button = page.action_bar.actions_button if detail is None else detail.actions_button
    assert menu_button is not None
    return menu_items(menu_button.filled_menu())


def volume_menu_item(page: StoragePage, action: VolumeAction) -> QAction:
    text = volume_actions()[action].text
    return volume_menu_items(page)[text]


def describe_sets(page: StoragePage, volume: str) -> str:
    """Return the description of the diagram in the volume's summary, and go back to the table."""
    page.open_volume(volume)
    summary = page.volume_page.current_section()
    assert isinstance(summary, VolumeSummary)
    description = summary.diagram.accessibleDescription()
    page.show_table()
    return description
