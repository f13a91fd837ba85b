"""What the blank disks of a description offer to a failover volume."""

from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.subsystems.share.holders.facts import OsdDisk

# LVM and Ceph's own pool take a little. Without this, the largest volume would not fit when a setup is continued.
_OVERHEAD_BYTES = 64 << 20


def expected_osd(node: str, device: SurveyedDevice) -> OsdDisk:
    return OsdDisk(node, device.size - _OVERHEAD_BYTES, is_rotational=device.rotational)
