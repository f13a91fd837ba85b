"""Add the answers from other subsystems to the Shares page. Every window imports this module, so it imports little."""

from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage

if TYPE_CHECKING:
    from nasclustergui.cluster.file_server.shares.source import SummarySource


def add_share_summaries(page: ServicePage | None, session: Session, jobs: JobRunner) -> SummarySource | None:
    """Return what must get each new state of the cluster before the page does, or None without a Shares page."""
    if page is None:
        return None
    from nasclustergui.cluster.file_server.shares.cards import share_cards
    from nasclustergui.cluster.file_server.shares.source import SummarySource
    from nasclustergui.subsystems.share.page.page import SharesPage

    assert isinstance(page, SharesPage)
    source = SummarySource(page.shares, session, jobs)
    page.shares.figures_of = source.figures
    page.shares.cards_of = partial(share_cards, source)
    return source
