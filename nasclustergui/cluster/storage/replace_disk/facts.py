"""What the replacement of a disk is planned from."""

from dataclasses import dataclass

from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.machines.block_devices.data_disks import DiskReplacementRecord
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from nasclustergui.subsystems.share.holders.facts import PoolFacts


@dataclass(frozen=True)
class OsdFacts:
    """`pool` is None unless Ceph carries failover volumes."""

    ceph: CephState
    pool: PoolFacts | None = None
    is_encrypted: bool = False


@dataclass(frozen=True)
class BrickFacts:
    """One of the bricks on the disk. `findings` covers its whole volume."""

    findings: VolumeDiagnosis
    diagnosis: BrickDiagnosis


@dataclass(frozen=True)
class DiskReplacementFacts:
    """A disk that is to be replaced, what runs on it, and the other disks of its node.

    `has_smart_fault` can also be set for a disk that no longer works.
    """

    disk: DataDisk
    survey: DiskSurvey
    has_smart_fault: bool = False
    osd: OsdFacts | None = None
    bricks: tuple[BrickFacts, ...] = ()

    @property
    def candidates(self) -> tuple[SurveyedDevice, ...]:
        """The disks that could take over, including one whose preparation for that was interrupted."""
        unfinished = (
            device
            for device in self.survey.devices
            if device.state is DeviceState.UNFINISHED
            and device.preparation is not None
            and device.preparation.mount_point == self.disk.usage.use
            and self.disk.record is not None
            and device.serial == self.disk.record.new_serial
        )
        return (*unfinished, *self.survey.blank_devices)

    @property
    def has_new_disk(self) -> bool:
        """Whether an interrupted replacement has already put its new disk to use."""
        disk = self.disk
        if disk.record is None:
            return False
        if self.osd is None:
            return disk.has_successor and disk.usage.use in self.survey.mount_points
        return self.successor_disk is not None

    @property
    def successor_disk(self) -> SurveyedDevice | None:
        """The new disk of an interrupted replacement, if an OSD runs on it."""
        record = self.disk.record
        if self.osd is None or record is None or (record.is_taken_out and not self.disk.has_successor):
            return None
        running = (osd for osd in self.osd.ceph.osds if osd.is_up and osd.node == self.disk.node)
        # It has the old ID, unless it was added beside the old disk.
        paths = {path for osd in running if (osd.id == self.disk.osd_id) == record.is_taken_out for path in osd.devices}
        for device in self.survey.devices:
            is_chosen = device.serial == record.new_serial if record.new_serial else device.path == record.new_path
            if device.path in paths and (is_chosen or record.is_taken_out):
                return device
        return None

    @property
    def is_in_service(self) -> bool:
        """Whether the old disk must be taken out before it can be pulled."""
        if self.osd is None:
            return self.disk.usage.use in self.survey.mount_points
        return self.disk.osd_id in self.osd.ceph.running_osd_ids

    def record(self, new: SurveyedDevice | None, *, is_taken_out: bool) -> DiskReplacementRecord:
        """Return what the node is to keep during the replacement."""
        disk = self.disk
        earlier = disk.record
        has_fault = self.has_smart_fault or disk.status is DataDiskStatus.DEAD
        return DiskReplacementRecord(
            serial=disk.identity.serial,
            model=disk.identity.model,
            size=disk.identity.size,
            content=earlier.content if earlier else disk.usage.content,
            has_fault=has_fault or bool(earlier and earlier.has_fault),
            is_taken_out=is_taken_out,
            new_serial=new.serial if new else "",
            new_path=new.path if new else "",
        )
