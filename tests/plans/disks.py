"""Example plans for preparing and wiping disks."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.disks.plans import plan_forget_disk
from nasclustergui.cluster.setup.used_disks import plan_wipe_for_setup
from nasclustergui.cluster.storage.replace_disk.plans import plan_replace_data_disk
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.data_disks import DiskCondition
from nasclustergui.machines.block_devices.model import BrickDiskSpec
from nasclustergui.machines.block_devices.plans import plan_prepare_disks, plan_wipe_disk, with_disk_preparation
from tests.support.data_disk_states import NEW, dead_osd, facts_of, office_ceph, with_brick, with_osd
from tests.support.disk_surveys import disk_output, survey_of


def examples() -> Iterator[Plan]:
    survey = survey_of(disk_output("sdb"), disk_output("sdc", "data"), "@thin")
    yield plan_prepare_disks(survey, [BrickDiskSpec("sdb", "/bricks/sdb")], "lab")
    yield plan_prepare_disks(survey, [BrickDiskSpec("sdb", "/bricks/sdb", thin=True)], "lab")
    wipe = plan_wipe_disk(survey, "sdc", "lab")
    yield wipe
    yield plan_forget_disk("node1", "WD-WCC4E1234567", "lab")
    yield plan_wipe_for_setup(survey, "sdc", "lab")
    yield with_disk_preparation(wipe, (survey,), {survey.node: [BrickDiskSpec("sdb", "/bricks/sdb")]})
    larger = replace(NEW, size=2 * NEW.size)
    for state in (dead_osd(flags=frozenset({"noout"})), with_osd(office_ceph(2)), with_brick(DiskCondition.MISSING)):
        yield plan_replace_data_disk(facts_of(state, larger), NEW.serial, "lab")
    for state in (with_osd(office_ceph()), with_brick()):
        yield plan_replace_data_disk(facts_of(state), "", "lab")
