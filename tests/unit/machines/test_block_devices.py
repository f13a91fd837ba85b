"""Which disks count as blank, and the plans that prepare and wipe them."""

import json
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.machines.block_devices.model import BrickDiskSpec, DeviceState
from nasclustergui.machines.block_devices.plans import plan_prepare_disks, plan_wipe_disk
from nasclustergui.machines.block_devices.read import parse_survey
from nasclustergui.machines.block_devices.steps import brick_disk_steps, missing_packages
from nasclustergui.machines.disks import DiskReader
from tests.support.disk_surveys import disk_output, survey_of

SPEC = BrickDiskSpec("sdb", "/bricks/sdb")
THIN = BrickDiskSpec("sdb", "/bricks/sdb", thin=True)
UUID = "0f0e0d0c-1111-5222-8333-444455556666"
RECORD = f"@record {UUID} /bricks/sdb"


@pytest.mark.parametrize(
    ("evidence", "state", "reason"),
    [
        ("data", DeviceState.HAS_DATA, "unrecognised data"),
        ("partition /dev/sdb1", DeviceState.HAS_DATA, "partition /dev/sdb1"),
        (f"signature xfs {UUID}", DeviceState.HAS_DATA, "xfs file system"),
        ("mounted /srv", DeviceState.IN_USE, "mounted at /srv"),
        ("swap", DeviceState.IN_USE, "active swap"),
        ("holder md0", DeviceState.IN_USE, "part of md0"),
        ("fstab /srv", DeviceState.IN_USE, "listed in /etc/fstab"),
        ("read-only", DeviceState.IN_USE, "read-only"),
        ("missing-tool wipefs", DeviceState.UNKNOWN, "wipefs is not installed"),
        ("unreadable /dev/sdb", DeviceState.UNKNOWN, "cannot be read"),
    ],
)
def test_any_finding_prevents_formatting(evidence: str, state: DeviceState, reason: str) -> None:
    survey = survey_of(disk_output("sdb", evidence))
    assert survey.require_device("sdb").state is state
    with pytest.raises(InvalidInput, match=reason):
        brick_disk_steps(survey, [SPEC])
    if state is DeviceState.HAS_DATA:
        plan = plan_wipe_disk(survey, "sdb", "lab")
        assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "node1:sdb")
    else:
        with pytest.raises(InvalidInput, match=reason):
            plan_wipe_disk(survey, "sdb", "lab")


def test_disk_whose_checks_did_not_finish_is_unknown() -> None:
    lines = disk_output("sdb").splitlines()
    for length in range(1, len(lines)):
        assert survey_of(*lines[:length]).require_device("sdb").state is DeviceState.UNKNOWN


@pytest.mark.parametrize("text", ["", disk_output("sdb"), "@device x\n@end", disk_output("sdb", "new") + "@end"])
def test_malformed_survey_raises(text: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_survey(Result(0, text), "node1")


def test_two_paths_to_one_disk_are_usable_only_as_a_multipath_device() -> None:
    survey = survey_of(disk_output("sdb", serial="A"), disk_output("sdc", serial="A"))
    assert {device.state for device in survey.devices} == {DeviceState.UNKNOWN}
    paths = (disk_output(name, "holder mpatha", serial="A") for name in ("sdb", "sdc"))
    assert [device.name for device in survey_of(*paths, disk_output("mapper/mpatha")).blank_devices] == ["mpatha"]


def test_wwn_tells_disks_with_the_same_serial_number_apart() -> None:
    survey = survey_of(disk_output("sdb", serial="A", wwn="0x1"), disk_output("sdc", serial="A", wwn="0x2"))
    assert len(survey.blank_devices) == 2
    assert [survey.require_device(device.stable_name) for device in survey.devices] == list(survey.devices)
    with pytest.raises(InvalidInput, match="matches several"):
        survey.require_device("a")


def test_disk_without_serial_number_is_identified_by_its_attachment() -> None:
    survey = survey_of(disk_output("sdb", serial=""), disk_output("sdc", serial=""))
    assert "boot/7" in brick_disk_steps(survey, [SPEC])[0].command.argv


def test_prepared_disk_needs_nothing_and_keeps_its_mount_point() -> None:
    disk = disk_output("sdb", "mounted /bricks/sdb", f"signature xfs {UUID}")
    survey = survey_of(disk, RECORD, f"@fstab /bricks/sdb UUID={UUID}", "@mount /bricks/sdb")
    assert survey.default_mount_point(survey.require_device("sdb")) == "/bricks/sdb"
    with pytest.raises(AlreadyInEffect):
        plan_prepare_disks(survey, [SPEC], "lab")
    with pytest.raises(NameTaken):
        plan_prepare_disks(survey, [BrickDiskSpec("sdb", "/bricks/other")], "lab")


@pytest.mark.parametrize("path", ["", "/", "bricks", "/a b", "/a\n", "/a/../etc", "/etc/x", "/var", "/" + "a" * 300])
def test_invalid_mount_point_is_refused(path: str) -> None:
    with pytest.raises(InvalidInput) as raised:
        brick_disk_steps(survey_of(disk_output("sdb")), [BrickDiskSpec("sdb", path)])
    assert raised.value.field == "mount_point"


@pytest.mark.parametrize("line", ["@mount /bricks/sdb", "@fstab /bricks/sdb/ UUID=old"])
def test_taken_mount_point_is_refused_and_not_suggested(line: str) -> None:
    survey = survey_of(disk_output("sdb"), line)
    assert survey.default_mount_point(survey.require_device("sdb")) == "/bricks/sdb-2"
    with pytest.raises(InvalidInput, match="already"):
        brick_disk_steps(survey, [SPEC])


@pytest.mark.parametrize("other", [BrickDiskSpec("zc1sdb", "/bricks/x"), BrickDiskSpec("sdc", "/bricks/sdb/x")])
def test_specs_must_not_share_a_disk_or_mount_point(other: BrickDiskSpec) -> None:
    with pytest.raises(InvalidInput, match=r"twice|share"):
        brick_disk_steps(survey_of(disk_output("sdb"), disk_output("sdc")), [SPEC, other])


def test_thin_lvm_needs_the_kernel_module_and_its_packages() -> None:
    with pytest.raises(InvalidInput, match="dm-thin-pool"):
        brick_disk_steps(survey_of(disk_output("sdb")), [THIN])
    assert missing_packages(survey_of(disk_output("sdb"), "@thin"), [THIN]) == ("lvm2", "thin-provisioning-tools")


def test_polling_repeats_the_survey_only_after_a_change() -> None:
    listing = [{"path": "/dev/sdb", "type": "disk"}]
    surveys = []

    def run(command: Command, _job: Job) -> Result:
        if command.argv[0] != "sh":
            return Result(0, json.dumps({"filesystems": [], "blockdevices": listing}))
        surveys.append(command)
        return Result(0, disk_output("sdb") + disk_output("sdc", "data") + "@end")

    node = SimpleNamespace(name="node1", run=run)
    reader = DiskReader()
    blank, used = reader.read(node, "", Job(""))
    assert (blank.is_blank, blank.usable, blank.kind) == (True, True, "HDD")
    assert (used.is_blank, used.unusable_reason) == (False, "it is not blank: unrecognised data")
    reader.read(node, "", Job(""))
    assert len(surveys) == 1
    listing.append({"path": "/dev/sdc", "type": "disk"})
    reader.read(node, "", Job(""))
    reader.clear_cache()
    reader.read(node, "", Job(""))
    assert len(surveys) == 3
