"""Choose a search item on a page that has no main window around it."""

from nasclustergui.core.search import SearchItem
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.search.action_launcher import ActionLauncher
from tests.support.page_actions import run_on_page


def choose(page: Page, item: SearchItem) -> None:
    """Show the item's view and start its action. If that asks for a row, cancel."""
    assert run_on_page(page, item.action_id), item
    if item.row_action_id:
        launcher = ActionLauncher(page.window())
        refusals: list[str] = []
        launcher.refused.connect(refusals.append)
        launcher.launch(item)
        launcher.cancel()
        assert all("none of the rows" in refusal for refusal in refusals), (item, refusals)
