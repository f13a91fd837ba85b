"""Reuse what is derived from one share, since problems, tiles and tables ask for it after every poll."""

from collections.abc import Callable
from functools import wraps

from nasclustergui.core.i18n import language
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def cached_per_share[T](derive: Callable[[ShareState, SmbShare], T]) -> Callable[[ShareState, SmbShare], T]:
    """Wrap a pure function that uses only the share and the state's `nodes` and `ctdb`. Do not modify its result."""
    cache = LastResultCache[dict[str, tuple[SmbShare, T]]]()

    @wraps(derive)
    def wrapper(state: ShareState, share: SmbShare) -> T:
        results = cache.get_or_compute((state.nodes, state.ctdb, language()), dict)
        known = results.get(share.name)
        result = known[1] if known and (known[0] is share or known[0] == share) else derive(state, share)
        results[share.name] = (share, result)
        return result

    return wrapper
