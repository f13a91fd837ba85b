"""A failover volume instead of GlusterFS: the description, the checks and the plan."""

import re
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.setup.checks.model import CheckReport, OsdUnit
from nasclustergui.cluster.setup.description import FailoverVolumeDescription
from nasclustergui.cluster.setup.description_file import example_description, format_description, parse_description
from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.profile import profile_from_description
from nasclustergui.cluster.setup.used_disks import reject_used_disks
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.joining.model import PortStatus
from nasclustergui.machines.packages import required_packages
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.setup.model import CtdbFacts
from tests.support.setup_facts import BLANK_DISK, FAILOVER_VOLUME, completed_facts, failover_facts, fresh_facts
from tests.support.setup_surveys import DESCRIPTION, report_with, survey

_UNCOMMENTED = re.sub(
    r'^# (\[failover_volume|name = "fast|address = "10.0.0.210|size)', r"\1", example_description(), flags=re.M
)
EXAMPLE = re.sub(r"^(client_networks|volume) = .*", "", _UNCOMMENTED, flags=re.M)
WITH_DISKS = replace(
    DESCRIPTION,
    machines=tuple(replace(machine, disks=("/dev/sdb",)) for machine in DESCRIPTION.machines),
    failover_volume=FAILOVER_VOLUME,
)
BLUESTORE = (DiskFinding(DiskFindingKind.SIGNATURE, "ceph_bluestore"),)
GIB = 1 << 30


def nodes_of(plan: Plan, title: str) -> list[str]:
    return [step.node for step in plan.steps if step.title.startswith(title)]


def image_size(plan: Plan) -> int:
    return int(str(next(step for step in plan.steps if step.title.startswith("Create the image")).command.argv[-1]))


def with_first_disk(facts: SetupFacts, osd: OsdUnit | None = None, **changes: Any) -> SetupFacts:
    first, *others = facts.machines
    first = replace(first, disk_survey=DiskSurvey(first.name, (replace(BLANK_DISK, **changes),)))
    checked = replace(facts.report.machines[first.name], osds_by_disk={BLANK_DISK.path: osd} if osd else {})
    report = CheckReport(machines={**facts.report.machines, first.name: checked})
    return replace(facts, machines=(first, *others), report=report)


def completed(facts: SetupFacts) -> SetupFacts:
    machines = tuple(
        replace(
            machine,
            system=replace(machine.system, completed_entries=frozenset({*machine.chosen_parts, "disk /dev/sdb"})),
        )
        for machine in facts.machines
    )
    return SetupFacts(facts.description, facts.report, machines, profile_from_description(facts.description, None))


def test_first_share_is_protected_on_a_known_holder() -> None:
    facts = failover_facts()
    services = replace(facts.description.services, share="files", log_changes=True)
    plan = plan_setup(replace(facts, description=replace(facts.description, services=services)))
    titles = [step.title for step in plan.steps]
    volume = FAILOVER_VOLUME.name
    expected = (
        f"Move failover volume {volume} to nas1",
        f"Create the subvolume /srv/failover/{volume}/files",
        "Store files in Samba's registry",
        "Take the first snapshot of files",
    )
    positions = list(map(titles.index, expected))
    assert positions == sorted(positions)
    assert positions[0] > max(index for index, title in enumerate(titles) if "CTDB" in title)
    assert {plan.steps[position].node for position in positions} == {"nas1"}
    section = plan.steps[positions[2]].file_change.new.decode()
    assert all(word in section for word in ("shadow_copy2", "recycle", "hourly,24"))
    assert parse_description(EXAMPLE.replace("# share =", "share ="), "example").services.share == "files"


def test_section_is_saved_and_read_again() -> None:
    saved = format_description(parse_description(EXAMPLE, "example"))
    assert parse_description(saved, "saved").failover_volume == FailoverVolumeDescription("fast", "10.0.0.210", "2TB")
    assert parse_description(example_description(), "example").uses_gluster


@pytest.mark.parametrize(
    ("section", "setting"),
    [
        ("storage", 'network = "10.1.0.0/24"'),
        ("storage", "client_networks = []"),
        ("storage", "thin_lvm = true"),
        ("storage", "snapshots = true"),
        ("storage", "tls = true"),
        ("services", 'volume = "data"'),
        ("services", 'smb_addresses = ["10.0.0.201"]'),
    ],
)
def test_options_of_glusterfs_are_refused_at_their_line(section: str, setting: str) -> None:
    text = EXAMPLE.replace(f"[{section}]\n", f"[{section}]\n{setting}\n")
    line = text.splitlines().index(setting) + 1
    with pytest.raises(InvalidInput, match=f"line {line}: {setting.split()[0]} needs GlusterFS"):
        parse_description(text, "example")


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('name = "fast"', "", "Enter a name"),
        ('"fast"', '"a/b"', "cannot be the name"),
        ('address = "10.0.0.210"', "", "needs a floating address"),
        ("10.0.0.210", "10.0.0.11", "listed twice"),
        ("10.0.0.210", "nas", "not an IPv4 address"),
        ("2TB", "much", "not a valid size"),
        ('disks = ["/dev/sdb"]', "", "a disk in each of 3 machines"),
    ],
)
def test_unusable_settings_are_refused(old: str, new: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        parse_description(EXAMPLE.replace(old, new), "example")


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"inspection": replace(survey(1).inspection, os_version="12")}, "Debian 13 or later"),
        ({"missing_drivers": ("rbd",)}, "lacks the module rbd"),
        ({"has_ceph_configuration": True}, "data of a Ceph cluster"),
        ({"programs_by_port": {3300: "web"}}, "Port 3300"),
    ],
)
def test_checks_block_only_a_failover_volume(changes: dict[str, Any], text: str) -> None:
    (finding,) = report_with(survey(1, **changes), description=WITH_DISKS).blocking_findings
    assert text in finding.text
    assert not report_with(survey(1, **changes)).blocking_findings


@pytest.mark.parametrize(("has_filter", "ports"), [(True, "2380"), (False, "2380, 3300, 7568")])
def test_filter_of_ceph_does_not_block_a_machine_that_the_setup_will_admit(has_filter: bool, ports: str) -> None:
    node = survey(2, has_ceph_filter=has_filter)
    machine = survey(1, outbound_ports={(node.address, port): PortStatus.TIMED_OUT for port in (2380, 3300, 7568)})
    (finding,) = report_with(machine, node, description=WITH_DISKS).blocking_findings
    assert finding.text == f"The machine cannot reach port {ports} on node2"


def test_checks_refuse_too_little_memory_for_the_osds() -> None:
    first, *others = WITH_DISKS.machines
    description = replace(WITH_DISKS, machines=(replace(first, disks=("/dev/sdb", "/dev/sdc", "/dev/sdd")), *others))
    (finding,) = report_with(description=description).blocking_findings
    assert finding.text == "node1 has 7.6\xa0GiB of memory, but needs 9.8\xa0GiB for 3 disks in Ceph"


def test_plan_leads_to_a_mounted_volume_without_glusterfs() -> None:
    facts = failover_facts()
    plan = plan_setup(facts)
    storage = ["nas1", "nas2", "nas3", "nas4"]
    assert b"gluster = false" in plan.steps[0].command.stdin
    assert nodes_of(plan, "Create and start the monitor") == storage[:3]
    assert nodes_of(plan, "Create an OSD") == nodes_of(plan, "Start and enable ctdb") == storage
    assert not nodes_of(plan, "Format")
    packages = required_packages(plan)
    assert packages["nas4"] >= {"ceph-osd", "ceph-volume", "btrfs-progs", "ctdb"}
    assert not [name for names in packages.values() for name in names if "gluster" in name]
    assert not [name for name in packages["nas5"] if "ceph" in name]
    assert not [item.title for item in plan.consequences if "GlusterFS" in item.title + item.text]
    assert "A failover volume needs a backup" in [item.title for item in plan.consequences]
    assert image_size(plan) == 1160 * GIB  # 85 % of the four disks, in three copies


def test_firewall_is_opened_for_ceph_instead_of_glusterfs() -> None:
    facts = failover_facts()
    machines = tuple(replace(machine, firewall=FirewallFacts(FirewallKind.UFW)) for machine in facts.machines)
    steps = plan_setup(replace(facts, machines=machines)).steps
    commands = " ".join(str(word) for step in steps if "ufw" in str(step.command.argv) for word in step.command.argv)
    assert "3300" in commands
    assert "24007" not in commands


def test_size_is_limited_to_the_capacity() -> None:
    assert image_size(plan_setup(failover_facts(replace(FAILOVER_VOLUME, size="100GB")))) == 100 * GIB
    with pytest.raises(InvalidInput, match=r"at most 1\.1"):
        plan_setup(failover_facts(replace(FAILOVER_VOLUME, size="2TB")))


@pytest.mark.parametrize(("changes", "message"), [({"findings": BLUESTORE}, "not blank"), ({"size": GIB}, "smaller")])
def test_unusable_disk_is_refused(changes: dict[str, Any], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        plan_setup(with_first_disk(failover_facts(), **changes))


def test_continued_setup_keeps_its_osds_and_its_image() -> None:
    facts = with_first_disk(failover_facts(), OsdUnit("ceph-osd@0", is_active=True), findings=BLUESTORE)
    facts = replace(facts, ceph_pool=PoolFacts((OsdDisk("nas1", BLANK_DISK.size),), image_sizes={"fast": 5 * GIB}))
    reject_used_disks(facts, "cluster.toml")
    plan = plan_setup(facts)
    assert nodes_of(plan, "Create an OSD") == ["nas2", "nas3", "nas4"]
    assert image_size(plan) == 5 * GIB


def test_stopped_osd_is_not_taken_for_finished() -> None:
    facts = with_first_disk(failover_facts(), OsdUnit("ceph-osd@0", is_active=False), findings=BLUESTORE)
    with pytest.raises(InvalidInput, match="is not running"):
        plan_setup(facts)


def test_foreign_clustered_smb_is_refused() -> None:
    facts = failover_facts()
    assert facts.smb is not None
    member = replace(facts.smb.nodes["nas1"], ctdb=CtdbFacts(nodes_file_lines=("10.0.0.1",)))
    with pytest.raises(InvalidInput, match="already has clustered SMB"):
        plan_setup(replace(facts, smb=replace(facts.smb, nodes={**facts.smb.nodes, "nas1": member})))


def test_completed_setup_changes_nothing() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_setup(completed(failover_facts()))


def test_kind_of_storage_cannot_change() -> None:
    with pytest.raises(InvalidInput, match="was set up with GlusterFS"):
        plan_setup(replace(completed_facts(), description=failover_facts().description))
    with pytest.raises(InvalidInput, match="instead of GlusterFS"):
        plan_setup(replace(completed(failover_facts()), description=fresh_facts().description))
