"""Machine details: parsing lab recordings and published smartctl output, comparing machines, and alerts."""

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cluster.nodes.machine import status_text
from nasclustergui.cluster.nodes.machine.health import machine_problems
from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Action, Severity
from nasclustergui.core.units import NBSP
from nasclustergui.machines.details import network, parse, scripts
from nasclustergui.machines.details.compare import (
    WORKSTATION,
    clock_skews,
    compare_versions,
    largest_clock_difference,
    newer_kernel,
)
from nasclustergui.machines.details.model import (
    AvailableUpdates,
    BlockDevice,
    MachineDetails,
    MachineFacts,
    MountedFileSystem,
    NetworkInterface,
    RaidArray,
    Software,
)
from nasclustergui.machines.details.smart import DiskHealth, SmartData, SmartUnavailableReason, parse_smart
from nasclustergui.machines.joining.model import ClockOffset
from nasclustergui.session.state import ClusterState
from tests.support import cluster_scenes
from tests.support.platforms import needs_linux

RECORDED = Path(__file__).parents[3] / "recorded" / "machine"


def recorded(name: str) -> str:
    return (RECORDED / name).read_text()


def smart(name: str, device: str = "/dev/sda") -> SmartData:
    return parse_smart(device, recorded(f"smart/{name}.json"))


# ---- Output recorded on a lab node


def test_recorded_facts_are_parsed() -> None:
    facts = parse.parse_facts("node1", Result(0, recorded("facts-lab-node1.txt")))
    assert facts.unreadable_sections == ()
    assert (facts.hardware.cpu, facts.hardware.cores, facts.hardware.virtualization) == (
        "AMD EPYC",
        2,
        "container-other",
    )
    assert facts.hardware.ecc_corrected is None
    assert [device.path for device in facts.devices or ()] == ["/dev/vda"]  # loop devices are not disks
    bricks = {each.mount: each for each in facts.filesystems or ()}["/bricks/d1"]
    assert (bricks.type, bricks.read_only, bricks.inodes) == ("xfs", False, 153600)
    assert bricks.size == 247463936
    (interface,) = facts.interfaces or ()
    assert (interface.name, interface.mtu, interface.addresses) == ("eth0", 1500, ("10.77.0.11/24",))
    assert facts.gateways == ()  # "unreachable default" is not a gateway
    assert facts.software.packages["glusterfs-server"] == "10.3-5"
    assert facts.software.failed_units == ()
    assert facts.time_sync.synchronised is False


@pytest.mark.parametrize("share", range(0, 100, 7))
def test_facts_truncated_anywhere_raise(share: int) -> None:
    text = recorded("facts-lab-node1.txt")
    with pytest.raises(UnexpectedOutput):
        parse.parse_facts("node1", Result(0, text[: len(text) * share // 100]))


def test_malformed_sections_are_marked_missing_and_others_kept() -> None:
    text = (
        recorded("facts-lab-node1.txt").replace('"blockdevices"', '"bl\x00ck').replace("@@address\n[", "@@address\n(")
    )
    facts = parse.parse_facts("node1", Result(0, text))
    assert set(facts.unreadable_sections) == {"lsblk", "address"}
    assert facts.devices is None
    assert facts.interfaces is None
    assert facts.filesystems
    empty = parse.parse_facts("node1", Result(0, "@@end\n"))
    assert empty.software.failed_units is None
    assert status_text.reboot_text_and_state(empty) == ("—", "unknown")


def test_recorded_updates_are_parsed() -> None:
    updates = parse.parse_updates("node1", Result(0, recorded("updates-lab-node1.txt")))
    assert updates.updates is not None
    assert len(updates.updates) == 117
    assert updates.security_count == 76
    assert status_text.updates_text_and_state(updates) == ("117 updates, including 76 security updates", "warn")


def test_unknown_updates_are_never_reported_as_none() -> None:
    nothing = "0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded."

    def told(lists: str, upgrade: str = nothing) -> tuple[str, str]:
        text = f"@@lists\nnow=2000000\n{lists}\n@@upgrade\n{upgrade}\n@@end\n"
        return status_text.updates_text_and_state(parse.parse_updates("node1", Result(0, text)))

    assert told("at=1990000") == ("None pending", "ok")
    assert told("at=1000000")[1] == "unknown"  # the package lists are eleven days old
    assert told("")[1] == "unknown"  # no lists at all
    assert told("at=1990000", "E: dpkg was interrupted, you must manually run 'dpkg --configure -a'")[0].endswith("-a'")
    assert told("at=1990000", "3 upgraded, 0 newly installed, 0 to remove and 0 not upgraded.")[1] == "unknown"
    old = AvailableUpdates((), 0, 1000000.0, 2000000.0)
    assert status_text.updates_text_and_state(old)[1] == "unknown"
    one = parse.parse_updates(
        "node1",
        Result(
            0,
            "@@lists\nnow=2000000\nat=1000000\n@@upgrade\n"
            "Inst linux-image-amd64 [6.1.1] (6.1.2 Debian-Security:12/stable-security [amd64]) []\n"
            "1 upgraded, 0 newly installed, 0 to remove and 2 not upgraded.\n@@end\n",
        ),
    )
    assert (one.security_count, one.held_back_count) == (1, 2)
    assert status_text.updates_text_and_state(one)[0].startswith("At least 1 update")


# ---- SMART: modelled on published output of real drives, not recorded by this project


@pytest.mark.parametrize(
    ("name", "health"),
    [
        ("sata-good", DiskHealth.GOOD),
        ("sata-pending", DiskHealth.WARNING),
        ("sata-failed", DiskHealth.FAILING),
        ("sata-ssd-worn", DiskHealth.WARNING),
        ("nvme-good", DiskHealth.GOOD),
        ("nvme-failing", DiskHealth.FAILING),
        ("nvme-only-hot", DiskHealth.WARNING),
        ("nvme-saturated-counter", DiskHealth.GOOD),
        ("sas-good", DiskHealth.GOOD),
        ("sas-uncorrected", DiskHealth.WARNING),
    ],
)
def test_health_from_published_smartctl_output(name: str, health: DiskHealth) -> None:
    assert smart(name).health is health


@pytest.mark.parametrize(
    ("name", "unavailable_reason"),
    [
        ("usb-bridge", SmartUnavailableReason.USB_BRIDGE),
        ("standby", SmartUnavailableReason.ASLEEP),
        ("no-permission", SmartUnavailableReason.NO_PERMISSION),
        ("virtual-qemu", SmartUnavailableReason.VIRTUAL),
        ("smart-off", SmartUnavailableReason.OFF),
    ],
)
def test_unavailable_reason_from_published_smartctl_output(
    name: str, unavailable_reason: SmartUnavailableReason
) -> None:
    found = smart(name)
    assert found.unavailable_reason is unavailable_reason
    assert found.health is DiskHealth.UNKNOWN
    assert status_text.smart_unavailable_text(found.unavailable_reason)


def test_counters_from_published_smartctl_output() -> None:
    pending = smart("sata-pending")
    assert (pending.reallocated, pending.pending, pending.uncorrectable, pending.hours) == (16, 24, 24, 41877)
    assert (pending.celsius, pending.logged_errors) == (38, 12)
    assert status_text.warning_signs(pending)[0] == "24 unreadable sectors"
    assert smart("sata-ssd-worn").wear == 96
    worn = smart("nvme-failing")
    assert (worn.wear, worn.spare, worn.media_errors) == (104, 3, 318)
    sas = smart("sas-uncorrected")
    assert (sas.reallocated, sas.uncorrectable, sas.hours, sas.model) == (12, 3, 64579, "TOSHIBA AL13SXB60EN")
    assert smart("nvme-saturated-counter").media_errors is None


@pytest.mark.parametrize("name", sorted(path.stem for path in (RECORDED / "smart").glob("*.json")))
def test_truncated_smart_never_crashes_and_is_never_healthy(name: str) -> None:
    text = recorded(f"smart/{name}.json").rstrip()
    for end in range(0, len(text) - 1, 37):
        assert parse_smart("/dev/sda", text[:end]).health is DiskHealth.UNKNOWN


@pytest.mark.parametrize(
    ("text", "unavailable_reason"),
    [
        ("", SmartUnavailableReason.NO_ANSWER),
        ("smartctl 6.6\n=======> INVALID ARGUMENT TO -j: c\n", SmartUnavailableReason.TOO_OLD),
        ("smartctl: unrecognized option '--json=c'", SmartUnavailableReason.TOO_OLD),
        ("[]", SmartUnavailableReason.UNREADABLE),
        ('{"smartctl": 7, "smart_status": {"passed": true}}', SmartUnavailableReason.UNREADABLE),
        ('{"smartctl": {}, "smart_status": {"passed": "yes"}}', SmartUnavailableReason.UNSUPPORTED),
        (
            '{"smartctl": {}, "smart_status": [true], "ata_smart_attributes": {"table": 5}}',
            SmartUnavailableReason.UNSUPPORTED,
        ),
        ('{"smartctl": {"messages": 1}, "nvme_smart_health_information_log": []}', SmartUnavailableReason.UNSUPPORTED),
        ("[" * 5000, SmartUnavailableReason.UNREADABLE),
    ],
)
def test_malformed_smartctl_output_is_unknown(text: str, unavailable_reason: SmartUnavailableReason) -> None:
    found = parse_smart("/dev/sda", text)
    assert found.unavailable_reason is unavailable_reason
    assert found.health is DiskHealth.UNKNOWN


def test_smart_report_lists_all_disks_or_missing_smartctl() -> None:
    text = f"@@smart /dev/sda\n{recorded('smart/sata-good.json')}\n@@smart /dev/sdb\n\n@@end\n"
    first, second = parse.parse_smart_report("node1", Result(0, text))
    assert (first.device, first.health) == ("/dev/sda", DiskHealth.GOOD)
    assert second.unavailable_reason is SmartUnavailableReason.NO_ANSWER
    (none,) = parse.parse_smart_report("node1", Result(0, "@@not-installed\n\n@@end\n"))
    assert none.unavailable_reason is SmartUnavailableReason.NOT_INSTALLED
    with pytest.raises(UnexpectedOutput):
        parse.parse_smart_report("node1", Result(0, text.replace("@@end\n", "")))


# ---- Storage, network and kernels


@needs_linux("the tools of a node")
@pytest.mark.parametrize("column", ["MOUNTPOINT", "MOUNTPOINTS"])
def test_disks_are_read_with_either_lsblk_mount_column(column: str, tmp_path: Path) -> None:
    """MOUNTPOINTS was added in util-linux 2.37, and since 2.40 `lsblk --help` no longer lists the columns."""
    fake = tmp_path / "lsblk"
    disk = f'{{"blockdevices": [{{"path": "/dev/sda", "type": "disk", "{column.lower()}": null}}]}}'
    fake.write_text(f"""#!/bin/sh
case "$* " in *",{column} "*) echo '{disk}' ;; *--help*) echo Usage ;; *) echo "unknown column" >&2; exit 1 ;; esac
""")
    fake.chmod(0o755)
    script = scripts.FACTS_SCRIPT.partition("\ns df;")[0].replace("\nPATH=", f"\nPATH={tmp_path}:", 1) + "\ns end\n"
    done = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False, timeout=60)
    facts = parse.parse_facts("node1", Result(0, done.stdout))
    assert [device.path for device in facts.devices or ()] == ["/dev/sda"]


def test_devices_with_partitions_lvm_and_both_mount_formats() -> None:
    text = """{"blockdevices": [
      {"path": "/dev/sda", "type": "disk", "size": 4000787030016, "model": "X", "rota": true, "tran": "sata", "ro": "0",
       "mountpoint": null, "children": [{"path": "/dev/sda1", "type": "part", "mountpoint": "/boot", "children": [
         {"path": "/dev/mapper/a", "type": "lvm", "mountpoints": ["/bricks/a", null]}]}]},
      {"path": "/dev/loop3", "type": "loop", "size": "5"}, {"path": "/dev/zram0", "type": "disk"}, 7]}"""
    (disk,) = parse.parse_devices(text)
    assert (disk.mounts, disk.stacked_device_types) == (("/boot", "/bricks/a"), ("part", "lvm"))
    assert (disk.rotating, disk.read_only) == (True, False)
    for garbage in ("", "null", '{"blockdevices": 5}', "[" * 5000):
        with pytest.raises(ValueError, match=r"^|null|block"):
            parse.parse_devices(garbage)


def test_degraded_array_as_in_kernel_documentation() -> None:
    text = """Personalities : [raid1] [raid6] [raid5] [raid4]
md1 : active raid5 sdb1[0] sdc1[1](F) sdd1[3]
      7813772288 blocks super 1.2 level 5, 512k chunk, algorithm 2 [3/2] [U_U]
      [=>...................]  recovery =  8.3% (324561920/3906886144) finish=312.5min speed=191018K/sec

md0 : active raid1 sda1[0] sdb2[1]
      523264 blocks super 1.2 [2/2] [UU]
md9 : inactive sdx[0](S)
unused devices: <none>
"""
    first, second, third = parse.parse_mdstat(text)
    assert (first.name, first.level, first.missing_members, first.members[1]) == ("md1", "raid5", 1, "sdc1 (F)")
    assert first.progress == "recovery 8.3% 312.5min"
    assert (second.missing_members, second.progress) == (0, "")
    assert (third.state, third.missing_members) == ("inactive", None)
    assert parse.parse_mdstat("garbage\x00\nmd : \n") == ()


def test_bond_as_in_kernel_documentation() -> None:
    text = """@bond bond0
Ethernet Channel Bonding Driver: v6.1
Bonding Mode: fault-tolerance (active-backup)
Currently Active Slave: eno1
MII Status: up

Slave Interface: eno1
MII Status: up
Speed: 10000 Mbps

Slave Interface: eno2
MII Status: down
"""
    (bond,) = network.parse_bonds(text)
    assert (bond.active_slave, dict(bond.slaves)) == ("eno1", {"eno1": "up", "eno2": "down"})
    assert network.parse_bonds("nonsense") == ()


def test_mtu_mismatch_within_network_is_reported() -> None:
    def one(name: str, mtu: int, address: str) -> NetworkInterface:
        return NetworkInterface(name=name, kind="", up=True, carrier=True, mtu=mtu, mac="", addresses=(address,))

    nodes = {
        "node1": (
            one("eth0", 9000, "10.0.0.1/24"),
            one("eth1", 1500, "192.168.1.1/24"),
            one("docker0", 1400, "172.17.0.1/16"),
        ),
        "node2": (
            one("eth0", 1500, "10.0.0.2/24"),
            one("eth1", 1500, "192.168.1.2/24"),
            one("docker0", 1500, "172.17.0.1/16"),
        ),
        "node3": (replace(one("eth0", 1400, "10.0.0.3/24"), up=False), one("eth9", 1234, "nonsense")),
    }
    found = network.mtu_differences(nodes)
    assert found == {"10.0.0.0/24": {9000: ("node1 eth0",), 1500: ("node2 eth0",)}}


@pytest.mark.parametrize(
    ("running", "package", "installed", "packages", "newer"),
    [
        ("6.1.0-18-amd64", "", ("6.1.0-9-amd64", "6.1.0-18-amd64"), {}, ""),
        ("6.1.0-9-amd64", "", ("6.1.0-9-amd64", "6.1.0-18-amd64"), {}, "6.1.0-18-amd64"),
        ("6.1.0-18-amd64", "", ("6.1.0-18-amd64", "6.1.0-20-cloud-amd64"), {}, ""),
        ("6.1.0-18-amd64", "6.1.76-1", ("6.1.0-18-amd64",), {"6.1.0-18-amd64": "6.1.76-1"}, ""),
        (
            "6.1.0-18-amd64",
            "6.1.76-1",
            ("6.1.0-18-amd64",),
            {"6.1.0-18-amd64": "6.1.77-1"},
            "6.1.0-18-amd64 (6.1.77-1)",
        ),
        ("6.18.44-fc-v669", "", (), {}, ""),
        ("6.12.9+deb13-arm64", "", ("6.12.9+deb13-arm64", "6.12.9+deb13-arm64-16k"), {}, ""),
        ("6.8.0-40-generic", "", ("6.8.0-40-generic-64k",), {}, ""),
        ("6.12.9+deb13-amd64", "", ("6.12.9+deb13+1-amd64",), {}, "6.12.9+deb13+1-amd64"),
        ("6.8.12-9-pve", "", ("6.8.12-10-pve", "6.12.9+deb13-amd64"), {}, "6.8.12-10-pve"),
        ("6.1.0-rpi7-rpi-v8", "", ("6.6.20+rpt-rpi-v8", "6.6.20+rpt-rpi-2712"), {}, "6.6.20+rpt-rpi-v8"),
        ("6.1.0-9-amd64", "6.1.27-1", (), {"6.1.0-9-amd64-unsigned": "6.1.27-2"}, "6.1.0-9-amd64 (6.1.27-2)"),
    ],
)
def test_newer_installed_kernel_is_detected(
    running: str, package: str, installed: tuple[str, ...], packages: dict[str, str], newer: str
) -> None:
    software = Software(kernel=running, kernel_version=package, kernels=installed, kernel_packages=packages)
    assert newer_kernel(software) == newer


def test_versions_are_compared_across_nodes() -> None:
    def one(**packages: str) -> MachineFacts:
        return MachineFacts(software=Software("Debian", "", "6.1", packages=packages))

    found = {each.name: each for each in compare_versions({"a": one(etcd="3.4"), "b": one(etcd="3.5"), "c": one()})}
    assert found["etcd"].differs
    assert found["etcd"].nodes_by_version == {"3.4": ("a",), "3.5": ("b",), "": ("c",)}
    assert not found["kernel"].differs


# ---- Clocks


def test_only_the_wrong_clock_is_reported() -> None:
    clocks = {"a": ClockOffset(0.01, 0.02), "b": ClockOffset(-2.1, 0.02), "c": ClockOffset(0.0, 0.02)}
    assert [each.name for each in clock_skews(clocks) if each.is_excessive] == ["b"]
    here = {name: ClockOffset(30.0 + n / 100, 0.02) for n, name in enumerate("abc")}
    assert [each.name for each in clock_skews(here) if each.is_excessive] == [WORKSTATION]
    assert largest_clock_difference(clocks) == (2.11, 0.04, "a", "b")
    assert largest_clock_difference({"a": ClockOffset(1.0, 0.1)}) is None


def test_offset_within_measurement_error_is_not_reported() -> None:
    assert not any(each.is_excessive for each in clock_skews({"a": ClockOffset(0.9, 0.5)}))
    assert any(each.is_excessive for each in clock_skews({"a": ClockOffset(0.9, 0.1)}))


@pytest.mark.parametrize(
    ("value", "error", "text"),
    [
        (2.1234, 0.02, f"+2.12{NBSP}s ± 0.02{NBSP}s"),
        (-2.1234, 0.2, f"\N{MINUS SIGN}2.1{NBSP}s ± 0.2{NBSP}s"),
        (12.4, 3.0, f"+12{NBSP}s ± 3.0{NBSP}s"),
        (0.0001, 0.02, f"0.00{NBSP}s ± 0.02{NBSP}s"),
    ],
)
def test_offset_is_not_shown_more_precisely_than_its_error(value: float, error: float, text: str) -> None:
    assert status_text.offset_text(value, error) == text


# ---- Alerts


def state(**readings: MachineDetails) -> ClusterState:
    return replace(cluster_scenes.healthy(), machine_details=readings)


def disk_of(mount: str) -> MachineFacts:
    mounted = MountedFileSystem(
        source="/dev/sda1", type="xfs", mount=mount, size=100, used=10, free=90, inodes=None, inodes_used=None
    )
    return MachineFacts(devices=(BlockDevice("/dev/sda", mounts=(mount,)),), filesystems=(mounted,))


def test_failing_disk_alert_names_bricks_and_opens_wizard() -> None:
    healthy = cluster_scenes.healthy()
    brick = next(part for node in healthy.nodes.nodes for part in healthy.components_on(node.name) if part.path)
    node = brick.node
    reading = MachineDetails(disk_of(brick.path.rpartition("/")[0]), 1.0, (smart("sata-failed"),), 1.0)
    (problem,) = machine_problems(state(**{node: reading}))
    assert problem.severity is Severity.CRITICAL
    assert f"sda in {node} is failing" in problem.title
    assert brick.path in problem.text
    assert "Z30YYYYY" in problem.text
    assert problem.action == Action("gluster.replace-brick", brick.belongs_to, "Replace brick…")
    (elsewhere,) = machine_problems(state(**{node: replace(reading, facts=disk_of("/elsewhere"))}))
    assert elsewhere.action == Action("nodes.disks", node, "Show disks")


def test_alerts_by_kind() -> None:
    def told(**parts: object) -> list[tuple[Severity, str]]:
        reading = replace(MachineDetails(MachineFacts(), 1.0), **parts)  # type: ignore[arg-type]
        return [(problem.severity, problem.key) for problem in machine_problems(state(node1=reading))]

    warn = Severity.WARN
    assert told(smart=(smart("sata-pending"),)) == [(warn, "nodes/node1/smart//dev/sda")]
    assert told(smart=(SmartData("/dev/sda", SmartUnavailableReason.NO_ANSWER),)) == [
        (warn, "nodes/node1/smart//dev/sda")
    ]
    assert told(smart=(smart("sata-good"), smart("virtual-qemu"), smart("sata-ssd-worn"))) == []
    assert told(facts=MachineFacts(raid_arrays=(RaidArray("md0", "raid1", "active", (), 1),))) == [
        (warn, "nodes/node1/array/md0")
    ]
    assert told(facts=MachineFacts(raid_arrays=(RaidArray("tank", "zfs", "DEGRADED"),))) == [
        (warn, "nodes/node1/array/tank")
    ]
    assert (
        told(
            facts=MachineFacts(
                raid_arrays=(RaidArray("md0", "raid1", "active", (), 0), RaidArray("t", "zfs", "ONLINE"))
            )
        )
        == []
    )
    assert told(clock=ClockOffset(3.0, 0.1)) == [(warn, "nodes/node1/clock")]
    assert told(clock=ClockOffset(0.1, 0.1)) == []


@pytest.mark.parametrize(
    ("level", "array_state", "severity"),
    [("zfs", "FAULTED", Severity.CRITICAL), ("zfs", "SUSPENDED", Severity.CRITICAL), ("", "inactive", Severity.WARN)],
)
def test_array_that_serves_no_data_is_unavailable(level: str, array_state: str, severity: Severity) -> None:
    facts = MachineFacts(raid_arrays=(RaidArray("tank", level, array_state),))
    (problem,) = machine_problems(state(node1=MachineDetails(facts, 1.0)))
    assert (problem.severity, problem.title) == (severity, "Array tank on node1 is unavailable")


def test_inactive_array_has_members_but_no_level() -> None:
    (array,) = parse.parse_mdstat("md127 : inactive sdb1[1](S) sda1[0](S)\n      2093056 blocks super 1.2\n")
    assert (array.state, array.level, array.members) == ("inactive", "", ("sdb1", "sda1"))
