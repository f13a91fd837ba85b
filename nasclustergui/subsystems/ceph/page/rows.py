"""The rows of the Ceph page's tables. Those of OSDs and images are reused while they are unchanged."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.subsystems.ceph import columns
from nasclustergui.subsystems.ceph.model import CephState, ImageSnapshot, Osd, RbdImage
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup, PoolOrGroup, grouped_pools
from nasclustergui.subsystems.ceph.summary import osds_up_text
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme.states import DisplayState


def health_check_rows(state: CephState, stale: bool) -> list[Row]:
    return build_rows(columns.health_check_columns(), state.checks, lambda check: check.code, stale)


def pool_rows(state: CephState, stale: bool) -> list[Row]:
    """Return a row for each pool. Those of a file system or of the object store are folded below one row."""
    items = sorted(grouped_pools(state), key=lambda item: natural_sort_key(item.name))
    items += [pool for pool in state.pools if pool.is_internal]
    rows = build_rows(columns.pool_columns(state), items, _pool_key, stale, children=_group_members)
    return [row._replace(initially_expanded=False) for row in rows]


def _pool_key(item: PoolOrGroup) -> str:
    return item.key if isinstance(item, PoolGroup) else item.name


def _group_members(item: PoolOrGroup) -> Sequence[PoolOrGroup]:
    return sorted(item.pools, key=lambda pool: natural_sort_key(pool.name)) if isinstance(item, PoolGroup) else ()


def trash_rows(state: CephState, stale: bool) -> list[Row]:
    return build_rows(columns.trash_columns(), state.trash, lambda image: f"{image.pool}/{image.id}", stale)


def daemon_rows(state: CephState, stale: bool) -> list[Row]:
    daemons = columns.daemon_entries(state)
    return build_rows(columns.daemon_columns(), daemons, lambda daemon: f"{daemon.name}/{daemon.node}", stale)


class OsdRowBuilder:
    """Builds the tree of racks, hosts and OSDs. A level that the CRUSH map lacks is left out."""

    def __init__(self) -> None:
        self._columns = columns.osd_columns()
        self._stale = False
        self._previous: dict[int, tuple[Row, list[object]]] = {}  # By OSD: its row, and the value of each column

    def __call__(self, state: CephState, stale: bool) -> list[Row]:
        if stale != self._stale:
            self._stale = stale
            self._previous.clear()
        return self._nest(state, state.osds, bucket_types=("rack", "host"))

    def _nest(self, state: CephState, osds: Sequence[Osd], bucket_types: Sequence[str]) -> list[Row]:
        if not bucket_types:
            return [self._osd_row(osd) for osd in osds]
        bucket_type, *lower_types = bucket_types
        buckets: dict[str, list[Osd]] = {}
        for osd in osds:
            buckets.setdefault(getattr(osd, bucket_type), []).append(osd)
        rows = self._nest(state, buckets.pop("", []), lower_types)
        for name in sorted(buckets, key=natural_sort_key):
            children = tuple(self._nest(state, buckets[name], lower_types))
            title = Cell(name, CellKind.NAME, icon="layers" if bucket_type == "rack" else "server", bold=True)
            totals = _bucket_cells(buckets[name], state.bucket_flags.get(name, frozenset()), self._stale)
            rows.append(Row(f"{bucket_type}/{name}", (title, *totals), children, initially_expanded=True))
        return rows

    def _osd_row(self, osd: Osd) -> Row:
        """Format only the cells that have changed. In a busy cluster, a few do for every OSD in every poll."""
        row, previous_values = self._previous.get(osd.id, (None, []))
        if row is not None and row.data == osd:
            return row
        values = [column.value(osd) for column in self._columns]
        cells = []
        sort_values = []
        for index, column in enumerate(self._columns):
            if row is not None and values[index] == previous_values[index]:
                cells.append(row.cells[index])
                sort_values.append(row.sort_values[index])
            else:
                cells.append(column.cell(osd, self._stale))
                sort_values.append(column.sort_value(osd))
        row = Row(str(osd.id), tuple(cells), sort_values=tuple(sort_values), data=osd)
        self._previous[osd.id] = (row, values)
        return row


def _bucket_cells(osds: Sequence[Osd], flags: frozenset[str], stale: bool) -> tuple[Cell, ...]:
    """Return the status, usage and size of a rack or host."""
    up = sum(osd.is_up for osd in osds)
    state = DisplayState.OK
    if up < len(osds):
        state = DisplayState.WARNING if up else DisplayState.CRITICAL
    status = Cell(
        osds_up_text(up, len(osds)), CellKind.STATE, secondary_text=", ".join(sorted(flags)), state=state, stale=stale
    )
    if not (total := sum(osd.size or 0 for osd in osds)):
        return (status,)
    fraction = sum(osd.used or 0 for osd in osds) / total
    usage = Cell(format_percent(100 * fraction), CellKind.METER, bar_fraction=fraction, state="accent", stale=stale)
    return status, usage, Cell(format_size(total), CellKind.NUMBER, stale=stale)


class ImageRowBuilder:
    """Builds a row for each image, with its snapshots below it. `used_bytes` has the measured usage by image."""

    def __init__(self) -> None:
        self.used_bytes: dict[str, int] = {}
        self._last_rows = LastResultCache[list[Row]]()
        self._previous: dict[object, Row] = {}

    def __call__(self, state: CephState, stale: bool) -> list[Row]:
        inputs = (state.images, state.hosts, state.image_errors, dict(self.used_bytes), stale)
        return self._last_rows.get_or_compute(inputs, lambda: self._build(state, stale))

    def _build(self, state: CephState, stale: bool) -> list[Row]:
        image_columns = columns.image_columns(state, self.used_bytes)
        rows: dict[object, Row] = {}
        for image in state.images:
            spec = image.spec
            error = state.image_stale_reason(image)
            inputs = (image, state.mappings_of(spec), self.used_bytes.get(spec), error, stale)
            if (row := self._previous.get(inputs)) is None:
                is_stale = stale or bool(error)
                snapshots = tuple(_snapshot_row(image, snapshot, is_stale) for snapshot in image.snapshots)
                row = build_rows(image_columns, [image], lambda item: item.spec, is_stale)[0]
                row = row._replace(children=snapshots, initially_expanded=False)
            rows[inputs] = row
        self._previous = rows
        return list(rows.values())


def _snapshot_row(image: RbdImage, snapshot: ImageSnapshot, stale: bool) -> Row:
    name = Cell(
        printable(snapshot.name),
        CellKind.NAME,
        icon="camera",
        secondary_text=_("protected") if snapshot.protected else "",
    )
    cells = (name, EMPTY_CELL, Cell(format_size(snapshot.size), CellKind.NUMBER, stale=stale))
    return Row(f"{image.spec}@{snapshot.name}", cells, data=snapshot)
