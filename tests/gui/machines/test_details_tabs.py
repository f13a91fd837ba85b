"""The tabs of a node's details with data from a fake machine: healthy, failing, unreachable and never read."""

import time
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.nodes.machine.software import _outdated_services_fact
from nasclustergui.cluster.nodes.page import NodesPage
from nasclustergui.core.command import Result
from nasclustergui.machines.details import parse
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MountedFileSystem, RaidArray
from nasclustergui.machines.details.smart import parse_smart
from nasclustergui.machines.joining.model import ClockOffset
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from tests.support import cluster_scenes

RECORDED = Path(__file__).parents[2] / "recorded" / "machine"
SMART_SAMPLES = ("sata-good", "sata-failed", "sata-pending", "nvme-good", "usb-bridge", "standby", "virtual-qemu")


def machine_details() -> MachineDetails:
    """Return the details of a machine with one disk for each sample of smartctl output."""
    facts = parse.parse_facts("node1", Result(0, (RECORDED / "facts-lab-node1.txt").read_text()))
    paths = [f"/dev/sd{letter}" for letter in "abcdefg"]
    devices = tuple(
        BlockDevice(path=path, size=4 << 40, model="", serial="", transport="sata", rotating=True) for path in paths
    )
    brick = MountedFileSystem(
        source="/dev/sdb1",
        type="xfs",
        mount="/bricks/sdb",
        size=4 << 40,
        used=3 << 40,
        free=1 << 40,
        inodes=1000,
        inodes_used=990,
        read_only=True,
    )
    devices = (devices[0], replace(devices[1], mounts=("/bricks/sdb",)), *devices[2:])
    arrays = (
        RaidArray(
            name="md0",
            level="raid1",
            state="active",
            members=("sdx1", "sdy1 (F)"),
            missing_members=1,
            progress="recovery 8.3%",
        ),
    )
    facts = replace(facts, devices=devices, filesystems=(*(facts.filesystems or ()), brick), raid_arrays=arrays)
    texts = ((RECORDED / "smart" / f"{name}.json").read_text() for name in SMART_SAMPLES)
    smart = tuple(parse_smart(path, text) for path, text in zip(paths, texts, strict=True))
    updates = parse.parse_updates("node1", Result(0, (RECORDED / "updates-lab-node1.txt").read_text()))
    now = time.time()
    return MachineDetails(
        facts=facts,
        facts_at=now,
        smart=smart,
        smart_at=now,
        updates=updates,
        updates_at=now,
        clock=ClockOffset(0.004, 0.012),
        clock_at=now,
    )


@pytest.fixture
def page(qapp: QApplication, qtbot: QtBot) -> NodesPage:
    style.install_style(qapp)
    theme.apply_theme("light")
    made = NodesPage(cluster_scenes.metrics_store())
    qtbot.addWidget(made)
    made.resize(1168, 780)
    made.show()
    return made


def show(page: NodesPage, state: ClusterState, node: str = "node1") -> None:
    page.set_state(state)
    if page.selected_node() != node:
        page.select_node(node)
    QApplication.processEvents()


@pytest.mark.parametrize("mode", ["light", "dark"])
def test_disks_show_their_health(page: NodesPage, output: Path, mode: str) -> None:
    theme.apply_theme(mode)
    show(page, replace(cluster_scenes.healthy(), machine_details={"node1": machine_details()}))
    assert page.run_action("nodes.disks:node1")
    tree = page.node_page.machine_tabs["disks"].view.tree
    found = {letter: tree.tree_model.row(tree.tree_model.find(f"disk//dev/sd{letter}")) for letter in "abcdefg"}
    words = {letter: row.cells[1].text for letter, row in found.items() if row is not None}
    assert words == {
        "a": "Healthy",
        "b": "Failing",
        "c": "Warning",
        "d": "Healthy",
        "e": "Unknown",
        "f": "Unknown",
        "g": "Unknown",
    }
    assert tree.select_key("disk//dev/sde")
    assert (
        page.node_page.machine_tabs["disks"].view.note.text()
        == "sde: The USB adapter does not pass SMART data through."
    )
    array = tree.tree_model.row(tree.tree_model.find("array/md0"))
    assert array is not None
    assert array.cells[1].text == "Degraded"
    QApplication.processEvents()
    assert page.grab().save(str(output / f"machine-disks-{mode}.png"))


def test_unreachable_node_shows_stale_values_with_time(page: NodesPage) -> None:
    state = replace(cluster_scenes.healthy(), machine_details={"node1": machine_details()})
    show(page, state)
    page.open_node("node1", "disks")
    lost = tuple(
        replace(node, connection_state=LinkState.LOST) if node.name == "node1" else node for node in state.nodes.nodes
    )
    nodes = replace(state.nodes, nodes=lost, by_name={node.name: node for node in lost})
    show(page, replace(state, nodes=nodes))
    tree = page.node_page.machine_tabs["disks"].view.tree
    row = tree.tree_model.row(tree.tree_model.find("disk//dev/sda"))
    assert row is not None
    assert row.cells[1].state == "stale"  # rather than a green "Healthy"
    assert row.cells[0].stale
    assert page.node_page.machine_tabs["disks"].read_at.text().startswith("Not responding · As of ")


def test_unread_tabs_show_placeholder_instead_of_empty_table(page: NodesPage) -> None:
    state = cluster_scenes.healthy()
    show(page, state)
    for tab_id, tab in page.node_page.machine_tabs.items():
        page.open_node("node1", tab_id)
        assert tab.stack.current_view_name() == "loading"
    refused = MachineDetails(error="node1: sudo asks for a password", hint="Give one.")
    show(page, replace(state, machine_details={"node1": refused}))
    assert tab.stack.current_view_name() == "failed"
    lost = tuple(replace(node, connection_state=LinkState.LOST) for node in state.nodes.nodes)
    show(page, replace(state, nodes=replace(state.nodes, nodes=lost, by_name={node.name: node for node in lost})))
    assert tab.stack.current_view_name() == "empty"


def test_software_and_hardware_summaries(page: NodesPage, output: Path) -> None:
    show(page, replace(cluster_scenes.healthy(), machine_details={"node1": machine_details()}))
    page.open_node("node1", "software")
    card = page.node_page.machine_tabs["software"].view.card.values_by_name()
    assert card["Updates"] == "117 updates, including 76 security updates"
    assert card["Between nodes"] == "—"  # only one node was read
    page.open_node("node1", "hardware")
    assert (
        page.node_page.machine_tabs["hardware"]
        .view.processor_card.values_by_name()["Memory errors"]
        .startswith("No counters")
    )
    assert page.node_page.machine_tabs["hardware"].view.temperature_card.values_by_name() == {
        "Sensors": "None available"
    }


def test_failed_needrestart_is_shown_as_unknown() -> None:
    facts = machine_details().facts
    assert facts is not None
    updates = parse.parse_updates("node1", Result(0, "@@needrestart\n@installed\n@@end\n"))
    assert _outdated_services_fact(facts, updates).state == "unknown"
