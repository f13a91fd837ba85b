"""The charts of the shares' space. Their history gives growth and forecasts."""

from collections.abc import Iterable
from math import nan

from nasclustergui.core.i18n import _
from nasclustergui.subsystem import Capacity, Chart
from nasclustergui.subsystems.share.config.parameters import size_limit
from nasclustergui.subsystems.share.config.subvolumes import share_subvolume
from nasclustergui.subsystems.share.failover.overview import VOLUME_CHART_ID, volume_capacities
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.size_limits.usage import USAGE_CHART_ID, limit_capacities, used_bytes

SIZE_CHART_ID = "share.size"
SIZE_CHART_UNIT = 2**20


def charts() -> dict[str, tuple[Chart, ...]]:
    limits = Chart(USAGE_CHART_ID, _("Size limit used"), "%", lambda state: _percentages(limit_capacities(state)))
    volumes = Chart(
        VOLUME_CHART_ID, _("Failover volume used"), "%", lambda state: _percentages(volume_capacities(state))
    )
    return {_("Shares"): (limits, Chart(SIZE_CHART_ID, _("Share size"), "MiB", _sizes), volumes)}


def polled_size(state: ShareState, share: SmbShare) -> int | None:
    """Return the bytes that the share's limit or its subvolume's quota counts, or None if neither is known."""
    if size_limit(share):
        return used_bytes(state, share)
    subvolume = share_subvolume(state, share)
    if subvolume is None or not share.directory or subvolume.name != share.directory:
        return None
    return subvolume.quota.used if subvolume.quota and subvolume.quota.is_enforced else None


def _percentages(capacities: Iterable[Capacity]) -> dict[str, float]:
    return {item.name: nan if item.used_fraction is None else 100 * item.used_fraction for item in capacities}


def _sizes(state: ShareState) -> dict[str, float]:
    sizes = ((share, polled_size(state, share)) for share in state.shares)
    return {
        share.name: nan if size is None else size / SIZE_CHART_UNIT
        for share, size in sizes
        if size is not None or size_limit(share)
    }
