"""How the topology is arranged and collapsed, and how its nodes are described."""

from dataclasses import replace

from nasclustergui.core.topology import Layer, Topology, TopologyMember, TopologyNode, TopologyRow
from nasclustergui.core.topology_grid import TopologyGrid


def nodes(count: int, racks: str, unhealthy: int = -1) -> tuple[TopologyNode, ...]:
    """Return nodes "0", "1" and so on, dealt out to the racks in turn."""
    return tuple(
        TopologyNode(
            str(n), str(n), failure_domain=racks[n % len(racks)].strip(), state="warn" if n == unhealthy else "ok"
        )
        for n in range(count)
    )


def volume_row(name: str, state: str = "ok", part: str = "") -> TopologyRow:
    return TopologyRow(
        name + part, Layer.STORAGE, name, (TopologyMember("0"),), "replica 3", state=state, part_label=part
    )


def column_names(topology: Topology, max_columns: int, expanded: dict[str, bool] | None = None) -> list[str]:
    return [column.node.name for column in TopologyGrid(topology, max_columns, 100, expanded or {}).columns]


def row_names(rows: list[TopologyRow], expanded: dict[str, bool] | None = None, max_rows: int = 100) -> list[str]:
    grid = TopologyGrid(Topology(nodes(1, "A"), rows=tuple(rows)), 10, max_rows, expanded or {})
    return [row.content.full_name for row in grid.rows]


def test_columns_are_grouped_by_rack_with_the_rest_last() -> None:
    outside = TopologyNode("far", "far", in_profile=False)
    grid = TopologyGrid(Topology((outside, *nodes(6, " BA"))), 10, 100, {})
    assert [column.node.name for column in grid.columns] == ["1", "4", "2", "5", "0", "3", "far"]
    assert [rack.title for rack in grid.racks] == ["B", "A", "No rack", "Not in profile"]


def test_healthy_racks_collapse_if_the_nodes_do_not_fit() -> None:
    assert len(column_names(Topology(nodes(12, "ABC")), 12)) == 12
    assert column_names(Topology(nodes(12, "ABC")), 11) == ["4 nodes"] * 3
    assert column_names(Topology(nodes(12, "ABC", unhealthy=4)), 11) == ["4 nodes", "1", "4", "7", "10", "4 nodes"]
    assert column_names(Topology(nodes(12, "ABC", unhealthy=4)), 5) == ["4 nodes", "4", "3 more", "4 nodes"]


def test_nodes_without_racks_collapse_only_around_a_fault() -> None:
    assert len(column_names(Topology(nodes(50, " ")), 20)) == 50
    assert column_names(Topology(nodes(50, " ", unhealthy=44)), 20) == ["44", "49 more"]


def test_user_choice_wins_but_never_hides_a_fault() -> None:
    row = replace(volume_row("data"), members=(TopologyMember("3", "critical", "offline"),))
    topology = Topology(nodes(6, "AB"), rows=(row,))
    assert column_names(topology, 10, {"rack/B": False}) == ["0", "2", "4", "3", "2 more"]
    assert column_names(topology, 1, {"rack/A": True}) == ["0", "2", "4", "3", "2 more"]
    assert row_names([row, volume_row("logs")], {"layer/storage": False}) == ["Storage", "data", "1 without problems"]


def test_large_layer_shows_its_faults_and_a_summary() -> None:
    rows = [volume_row(f"v{n}") for n in range(20)]
    rows += [volume_row("old", "stale"), volume_row("down", "critical"), volume_row("off", "stopped")]
    assert row_names(rows) == ["Storage", "down", "old", "21 without problems"]
    assert TopologyGrid(Topology(rows=tuple(rows)), 1, 100, {}).rows[-1].content.type_label == "20 healthy, 1 stopped"
    assert len(row_names(rows, {"layer/storage": True})) == 24


def test_healthy_rows_collapse_to_bring_a_fault_into_view() -> None:
    rows = [volume_row(f"v{n}") for n in range(6)]
    assert len(row_names(rows, max_rows=4)) == 7
    rows.append(volume_row("down", "critical"))
    assert row_names(rows, max_rows=4) == ["Storage", "down", "6 without problems"]
    assert len(row_names(rows, {"layer/storage": True}, max_rows=4)) == 8


def test_many_sets_of_a_volume_collapse_into_one_row() -> None:
    rows = [volume_row("data", "warn" if n == 7 else "ok", f"set {n}") for n in range(10)]
    assert row_names(rows[:2]) == ["Storage", "data, set 0", "data, set 1"]
    assert row_names(rows) == ["Storage", "data", "data, set 7"]
    summary = TopologyGrid(Topology(rows=tuple(rows)), 1, 100, {}).rows[1]
    assert (summary.content.type_label, summary.content.state) == ("10 × replica 3", "warn")
    assert len(row_names(rows, {summary.toggle_key: True})) == 12


def test_node_description() -> None:
    leader = TopologyNode(
        key="n1",
        name="node1",
        address="10.20.0.11",
        role="manager",
        failure_domain="Rack A",
        state="ok",
        status_text="Online",
        cpu_percent=34.0,
        is_leader=True,
    )
    failed = TopologyNode(
        key="n3",
        name="node3",
        address="",
        role="",
        failure_domain="",
        state="critical",
        status_text="Disk failed",
        holds_virtual_ip=True,
    )
    assert leader.description() == "node1, manager, 10.20.0.11, Rack A, Online, Leader, CPU 34\u00a0%"
    assert failed.description() == "node3, Disk failed, holds the virtual IP"
    assert Topology((leader, failed)).failure_domains() == ("Rack A", "")
