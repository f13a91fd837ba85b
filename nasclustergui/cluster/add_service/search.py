"""What the search (Ctrl+K) finds of the services that a cluster lacks."""

from collections.abc import Iterator

from nasclustergui.cluster.add_service.offers import OFFERS, missing_offers
from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.session.state import ClusterState

START_SETUP_ACTION = "service.start-setup"


def offer_items(state: ClusterState) -> Iterator[SearchItem]:
    """Yield an item for each service that can be added. Nothing can be added to a recording."""
    for offer in () if state.profile.is_recording else missing_offers(state):
        yield SearchItem(
            title=_(offer.title),
            action_id=f"{START_SETUP_ACTION}:{offer.id}",
            kind=SearchKind.ACTION,
            icon=offer.icon,
            category=_("Add service"),
            keywords=f"{offer.search_words} set up setup install {_('Set up…')}",
            description=_(offer.purpose),
        )


def page_keywords(page_id: str, state: ClusterState) -> str:
    """Return the words for what is set up on the page, which would otherwise find nothing any more."""
    offers = (offer for offer in OFFERS if page_id and offer.page_id == page_id)
    return " ".join(offer.search_words for offer in offers if offer.is_set_up(state))
