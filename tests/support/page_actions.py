"""Run an action ID on a page that is not in a window."""

from nasclustergui.core.objects import parse_open_row_action_id
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.row_details import RowDetails


def run_on_page(page: Page, action_id: str) -> bool:
    """Run the action as the window would, including one that opens the detail page of a row."""
    place_and_key = parse_open_row_action_id(action_id)
    if place_and_key is None:
        return page.run_action(action_id)
    place, key = place_and_key
    if not page.run_action(place):
        return False
    page.show_table_of(key)
    return any(details.open(key) for details in page.findChildren(RowDetails) if details.tree.isVisibleTo(page))
