"""Decide whether new disks get thin LVM if the description does not say."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import MIN_THIN_BYTES, DiskSurvey, SurveyedDevice


def why_not_thin(disks: Sequence[tuple[DiskSurvey, SurveyedDevice]], *, cluster_exists: bool = False) -> str:
    """Return why these disks stay plain, or "". One plain brick rules out snapshots, so all are treated alike."""
    prepared = [device.preparation for _survey, device in disks if device.preparation]
    if (prepared or cluster_exists) and not any(preparation.thin for preparation in prepared):
        return _("The cluster's other disks do not use thin LVM.")
    if lacking := dict.fromkeys(survey.node for survey, _device in disks if not survey.supports_thin):
        return _("The kernel of {node} does not support thin LVM (module dm-thin-pool).").format(
            node=summarize_names(lacking)
        )
    if small := [f"{survey.node}:{device.path}" for survey, device in disks if device.size < MIN_THIN_BYTES]:
        return _("Thin LVM needs at least {size}: {disks}.").format(
            size=format_size(MIN_THIN_BYTES), disks=summarize_names(small)
        )
    return ""
