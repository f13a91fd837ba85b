"""The keyed tree model passes Qt's model tester and shows the right rows for any sequence of updates."""

from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from hypothesis.internal.conjecture import providers
from PySide6.QtCore import QItemSelectionModel, QModelIndex, QPersistentModelIndex
from PySide6.QtTest import QAbstractItemModelTester

from nasclustergui.ui.tables.cell import Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.model import TreeModel

# Hypothesis would scan the whole package for constants, which these tests do not use. It does so during collection,
# even if its test is deselected, so a fixture would come too late.
providers._get_local_constants = providers.Constants


def row(key: str, text: str = "", state: str = "ok", *children: Row, **more: Any) -> Row:
    return Row(
        key,
        (Cell(key, CellKind.NAME), Cell(state, CellKind.STATE, state=state), Cell(text, CellKind.NUMBER)),
        children,
        **more,
    )


def model(**more: Any) -> TreeModel:
    out = TreeModel(["Name", "State", "Value"], right_aligned=[2], **more)
    QAbstractItemModelTester(out, QAbstractItemModelTester.FailureReportingMode.Fatal, out)
    return out


def shown(tree_model: TreeModel, parent: QModelIndex | None = None) -> list[str]:
    """Return the keys from top to bottom, with ">" before children."""
    out = []
    parent = parent or QModelIndex()
    for n in range(tree_model.rowCount(parent)):
        index = tree_model.index(n, 0, parent)
        out.append(tree_model.key(index))
        out += [">" + key for key in shown(tree_model, index)]
    return out


def test_only_changed_cells_are_signalled(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("a", "1"), row("b", "1"), row("c", "1")])
    signalled: list[tuple[int, int, int]] = []
    tree_model.dataChanged.connect(lambda a, b: signalled.append((a.row(), a.column(), b.column())))
    tree_model.update([row("a", "1"), row("b", "2"), row("c", "1")])
    assert signalled == [(1, 2, 2)]


def test_unchanged_rows_emit_no_signals(qtbot: Any) -> None:
    tree_model = model()
    rows = [row("a", "1", "ok", row("a1"), row("a2")), row("b")]
    tree_model.update(rows)
    signals = (
        tree_model.dataChanged,
        tree_model.rowsInserted,
        tree_model.rowsRemoved,
        tree_model.layoutChanged,
        tree_model.modelReset,
    )
    signalled: list[object] = []
    for signal in signals:
        signal.connect(lambda *args: signalled.append(args))
    tree_model.update([row("a", "1", "ok", row("a1"), row("a2")), row("b")])
    assert signalled == []


def test_rows_are_inserted_and_removed_precisely(qtbot: Any) -> None:
    tree_model = model(sort_by_severity=False)
    tree_model.update([row("a"), row("b", "", "ok", row("b1"), row("b2")), row("c")])
    kept = QPersistentModelIndex(tree_model.find("b2"))
    moves: list[tuple[str, int, int]] = []
    tree_model.rowsInserted.connect(lambda p, a, b: moves.append(("in", a, b)))
    tree_model.rowsRemoved.connect(lambda p, a, b: moves.append(("out", a, b)))
    tree_model.update([row("x"), row("b", "", "ok", row("b0"), row("b2")), row("c"), row("d")])
    assert shown(tree_model) == ["x", "b", ">b0", ">b2", "c", "d"]
    assert kept.isValid()
    assert tree_model.key(kept) == "b2"
    assert sorted(moves) == [("in", 0, 0), ("in", 0, 0), ("in", 3, 3), ("out", 0, 0), ("out", 0, 0)]


def test_top_level_is_sorted_by_severity_and_children_are_not(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update(
        [row("fine"), row("bad", "", "critical", row("s1"), row("s2", "", "critical")), row("new", "", "warn")]
    )
    assert shown(tree_model) == ["bad", ">s1", ">s2", "new", "fine"]


def test_sorting_by_a_column_leaves_unmeasured_rows_at_the_end(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("n10", "3"), row("n9", "—"), row("n1", "20")])
    tree_model.sort_by(2)
    assert shown(tree_model) == ["n10", "n1", "n9"]
    tree_model.sort_by(2, descending=True)
    assert shown(tree_model) == ["n1", "n10", "n9"]
    tree_model.sort_by(0)
    assert shown(tree_model) == ["n1", "n9", "n10"]
    tree_model.restore_default_order()
    assert shown(tree_model) == ["n10", "n9", "n1"]


def test_explicit_sort_values_override_text(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update(
        [row("a", "1 TiB", sort_values=("a", None, 2**40)), row("b", "9 GiB", sort_values=("b", None, 9 * 2**30))]
    )
    tree_model.sort_by(2)
    assert shown(tree_model) == ["b", "a"]


def test_sorting_is_deferred_while_order_is_held(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("a", "1"), row("b", "2")])
    tree_model.sort_by(2)
    tree_model.set_sorting_suspended(True)
    tree_model.update([row("a", "3"), row("b", "2"), row("c", "2.5")])
    assert shown(tree_model) == ["a", "b", "c"]
    tree_model.set_sorting_suspended(False)
    assert shown(tree_model) == ["b", "c", "a"]


def test_reordering_keeps_the_selection_on_its_row(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("a", "1"), row("b", "2"), row("c", "3")])
    selection = QItemSelectionModel(tree_model)
    selection.select(
        tree_model.find("b"), QItemSelectionModel.SelectionFlag.Select | QItemSelectionModel.SelectionFlag.Rows
    )
    tree_model.sort_by(2, descending=True)
    tree_model.update([row("a", "9"), row("b", "0"), row("c", "3")])
    assert shown(tree_model) == ["a", "c", "b"]
    assert [tree_model.key(i) for i in selection.selectedRows()] == ["b"]


def test_filter_keeps_ancestors_and_descendants_of_match(qtbot: Any) -> None:
    tree_model = model()
    rows = [row("data", "", "ok", row("set1", "", "ok", row("node1")), row("set2")), row("media", "", "ok", row("m1"))]
    tree_model.update(rows)
    tree_model.set_filter("SET1")
    assert shown(tree_model) == ["data", ">set1", ">>node1"]
    tree_model.update([*rows, row("set1-copy")])
    assert shown(tree_model) == ["data", ">set1", ">>node1", "set1-copy"]
    tree_model.set_filter("data")
    assert shown(tree_model) == ["data", ">set1", ">>node1", ">set2"]
    tree_model.set_filter("")
    assert len(shown(tree_model)) == 7


def test_removed_hidden_row_is_discarded(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("a", "", "ok", row("a1")), row("b")])
    tree_model.set_filter("b")
    tree_model.update([row("b")])
    tree_model.set_filter("")
    assert shown(tree_model) == ["b"]
    assert not tree_model.find("a").isValid()


def test_removed_hidden_branch_leaks_no_items(qtbot: Any) -> None:
    tree_model = model()
    tree_model.update([row("a", "", "ok", row("a1")), row("b")])
    tree_model.set_filter("b")
    tree_model.update([row("a"), row("b")])
    tree_model.update([row("b")])
    assert len(tree_model._items) == 2


def test_duplicate_key_is_rejected(qtbot: Any) -> None:
    tree_model = model()
    with pytest.raises(ValueError, match="twice"):
        tree_model.update([row("a"), row("a")])


def test_screen_readers_get_a_sentence_per_row(qtbot: Any) -> None:
    tree_model = model()
    stale = Cell("29 %", CellKind.NUMBER, stale=True)
    tree_model.update(
        [
            Row(
                "node3",
                (
                    Cell("node3", CellKind.NAME, secondary_text="manager"),
                    Cell("Disk failed", CellKind.STATE, state="critical"),
                    stale,
                ),
            )
        ]
    )
    index = tree_model.index(0, 0)
    assert tree_model.data(index, 11) == "node3 manager, Disk failed, Value 29 %, stale"
    assert tree_model.data(tree_model.index(0, 1), 11) == "State: Disk failed"


def test_natural_order() -> None:
    assert sorted(["node10", "Node2", "node1"], key=natural_sort_key) == ["node1", "Node2", "node10"]


KEYS = st.lists(st.sampled_from("abcdefgh"), unique=True, max_size=8)


@st.composite
def tables(draw: Any) -> list[Row]:
    states = st.sampled_from(["ok", "warn", "critical"])
    texts = st.sampled_from(["1", "2", "30", "—"])
    return [
        row(key, draw(texts), draw(states), *(row(f"{key}/{k}", draw(texts), draw(states)) for k in draw(KEYS)))
        for key in draw(KEYS)
    ]


STEPS = st.lists(
    st.one_of(
        tables(),
        st.sampled_from(["a", "c", "", "30"]).map(lambda text: ("filter", text)),
        st.tuples(st.just("sort"), st.integers(-2, 2), st.booleans()),
        st.booleans().map(lambda hold: ("hold", hold)),
    ),
    max_size=12,
)


@pytest.mark.extended
@pytest.mark.filterwarnings("ignore:Generating overly large repr")  # As an error, it would hide the actual failure.
@settings(
    derandomize=True,
    max_examples=60,
    deadline=None,
    suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow],
)
@given(steps=STEPS)
def test_any_sequence_of_polls_filters_and_sorts_keeps_the_model_sound(qtbot: Any, steps: list[Any]) -> None:
    tree_model = model()
    rows: list[Row] = []
    for step in steps:
        if isinstance(step, list):
            rows = step
            tree_model.update(rows)
        elif step[0] == "filter":
            tree_model.set_filter(step[1])
        elif step[0] == "sort":
            tree_model.sort_by(step[1], step[2])
        else:
            tree_model.set_sorting_suspended(step[1])
    tree_model.set_sorting_suspended(False)
    tree_model.set_filter("")
    tree_model.sort_by(-2)
    expected = [key for r in rows for key in (r.key, *(">" + child.key for child in r.children))]
    assert shown(tree_model) == expected
    assert len(tree_model._items) == len(expected) + 1
