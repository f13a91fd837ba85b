"""A sample window with the shell and one table page, for screenshots and layout tests."""

from PySide6.QtWidgets import QTabBar, QWidget

from nasclustergui.core.profile import Environment
from nasclustergui.core.units import NBSP
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.widgets.environment import EnvironmentStripe
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    Banner,
    Cell,
    Label,
    OutputView,
    OverflowButtonRow,
    Panel,
    Row,
    SearchField,
    Separator,
    Tag,
    Tree,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.sidebar import PageEntry, Sidebar
from nasclustergui.ui.widgets.status_bar import StatusBar
from nasclustergui.window.main_window import PageHeader

PAGES = [
    PageEntry("overview", "layout-dashboard", "Overview"),
    PageEntry("nodes", "server", "Nodes"),
    PageEntry("gluster", "database", "GlusterFS"),
    PageEntry("balancer", "scale", "Load balancer"),
    PageEntry("containers", "container", "Docker Swarm"),
    PageEntry("config", "sliders-horizontal", "etcd"),
    PageEntry("monitoring", "activity", "Monitoring"),
    PageEntry("logs", "scroll-text", "Logs"),
    PageEntry("scaling", "trending-up", "Scaling"),
    PageEntry(""),
    PageEntry("jobs", "list-checks", "Jobs"),
    PageEntry("alerts", "bell", "Alerts"),
    PageEntry("timeline", "history", "Timeline"),
]
TIB = NBSP + "TiB"
EMPTY_CELL = Cell()


def usage_cell(value: float | None, stale: bool = False) -> Cell:
    if value is None:
        return Cell("—", color_role="text_muted")
    state = "warn" if value >= 0.8 else "accent"
    return Cell(f"{value:.0%}".replace("%", NBSP + "%"), CellKind.METER, bar_fraction=value, state=state, stale=stale)


def brick_row(
    key: str, node: str, state: str, word: str, value: float, work: Cell = EMPTY_CELL, stale: bool = False
) -> Row:
    cells = (
        Cell(node, CellKind.NAME, "hard-drive", secondary_text="/bricks/sdd/data", stale=stale),
        EMPTY_CELL,
        Cell(word, CellKind.STATE, state=state),
        work,
        EMPTY_CELL,
        usage_cell(value, stale),
        Cell("12.0" + TIB, CellKind.NUMBER, stale=stale),
    )
    return Row(key, cells)


def storage_rows() -> list[Row]:
    """Return the rows of the sample volumes."""
    heal = Cell("source of the heal", color_role="text_muted")
    old = Cell("last read 02:58:03", stale=True)
    bricks = (
        brick_row(key="d1", node="node1", state="ok", word="Online", value=0.64, work=heal),
        brick_row(key="d2", node="node2", state="ok", word="Online", value=0.64, work=heal),
        brick_row(key="d3", node="node3", state="critical", word="Disk failed", value=0.64, work=old, stale=True),
    )

    def of_set(key: str, name: str, sub: str, state: Cell, work: str, up: str, *children: Row) -> Row:
        cells = (
            Cell(name, CellKind.NAME, "layers", secondary_text=sub),
            Cell("3 replicas"),
            state,
            Cell(work, color_role="text_secondary"),
            Cell(up),
            EMPTY_CELL,
            Cell("12.0" + TIB, CellKind.NUMBER),
        )
        return Row(key, cells, children, initially_expanded=True)

    def volume(
        name: str, kind: str, state: Cell, work: Cell, up: str, value: float | None, size: str, *kids: Row
    ) -> Row:
        head = Cell(name, CellKind.NAME, "database", bold=True)
        cells = (head, Cell(kind), state, work, Cell(up), usage_cell(value), Cell(size + TIB, CellKind.NUMBER))
        return Row(name, cells, kids, initially_expanded=True)

    sets = (
        of_set("s1", "Set 1", "tolerates 1 failure", Cell("Healthy", CellKind.STATE, state="ok"), "", "3 of 3 up"),
        of_set(
            "s2",
            "Set 2",
            "no redundancy left",
            Cell("2 of 3 replicas", CellKind.STATE, state="critical"),
            "1,284 files waiting for node3",
            "2 of 3 up",
            *bricks,
        ),
    )
    degraded = Cell("Degraded", CellKind.STATE, state="critical", secondary_text="set 2: 2 of 3")
    rebalance = Cell("62" + NBSP + "%, 1 h 24 min left", CellKind.PROGRESS, bar_fraction=0.62)
    heal_work = Cell("78" + NBSP + "%, 6 min left", CellKind.PROGRESS, bar_fraction=0.78)
    healthy = Cell("Healthy", CellKind.STATE, state="ok")
    stopped = Cell("Stopped", CellKind.STATE, state="stopped", secondary_text="since 21 Nov")
    return [
        volume("archive", "Dispersed 4 + 2", healthy, EMPTY_CELL, "6 of 6 up", 0.58, "28.0"),
        volume("scratch", "Distributed 3", stopped, EMPTY_CELL, "0 of 3 up", None, "6.0"),
        volume("data", "Distributed-replicated 2 × 3", degraded, EMPTY_CELL, "5 of 6 up", 0.66, "24.0", *sets),
        volume(
            "media",
            "Distributed 4",
            Cell("Rebalancing", CellKind.STATE, state="busy"),
            rebalance,
            "4 of 4 up",
            0.83,
            "36.0",
        ),
        volume(
            "vm-images",
            "Replicated 2 + arbiter",
            Cell("Healing", CellKind.STATE, state="busy", secondary_text="312 files"),
            heal_work,
            "3 of 3 up",
            0.44,
            "8.0",
        ),
    ]


def storage_tree() -> Tree:
    """Return the table of sample volumes."""
    heads = [
        ("Volume", -1),
        ("Type", 198),
        ("Status", 182),
        ("Activity", 240),
        ("Bricks", 84),
        ("Used", 112),
        ("Size", 84),
    ]
    tree = Tree(heads, right_aligned=(6,), hide_below_width={1: 1080, 4: 900}, accessible_name="Volumes")
    tree.update_rows(storage_rows())
    tree.select_key("data")
    return tree


def window(environment: Environment = Environment.PROD, width: int = 1440) -> QWidget:
    """Return a window with banner, sidebar, header, table, details, console and status bar."""
    side = Sidebar(PAGES)
    side.header.set_cluster("fra-storage", environment, "7 nodes · Frankfurt")
    side.set_connection("SSH 6 of 7 · etcd 3 of 3")
    for page, count, state in (
        ("nodes", 1, "stale"),
        ("gluster", 1, "critical"),
        ("jobs", 2, "busy"),
        ("alerts", 3, "critical"),
    ):
        side.set_badge(page, count, state)
    side.set_current("gluster")
    side.adapt_to_width(width)
    actions = [button("Import…", "quiet", "download"), button("Create volume…", "primary", "plus")]
    head = PageHeader("GlusterFS", f"5 volumes · 61.4 of 96.0{TIB} used · GlusterFS 10.3", actions)
    tabs = QTabBar()
    for name in ("Volumes", "Peers", "Snapshots", "Quotas"):
        tabs.addTab(name)
    tabs.setDrawBase(False)
    tabs.setExpanding(False)
    tools = row(tabs, FLEXIBLE_SPACE, SearchField("Filter volumes and bricks", 240), margins=(8, 8, 12, 6))
    table = Panel(col(tools, Separator(), stretched(storage_tree()), gap=0, margins=(1, 1, 1, 8)))
    flow = OverflowButtonRow(
        [
            button("Replace failed disk…", "primary", "disc", small=True),
            button("Heal", icon="heart-pulse", small=True),
            button("Rebalance…", icon="arrow-left-right", small=True),
            button("Bricks", icon="hard-drive", small=True, has_menu=True),
            button("Stop…", "caution", "circle-stop", small=True),
            button("Delete…", "danger-quiet", "trash-2", small=True),
        ]
    )
    output = OutputView()
    output.write(
        ["02:15:04 node1  $ gluster volume rebalance media start", "02:15:14 node1  volume rebalance: media: success"]
    )
    detail = Panel(
        col(row(Label("data", "heading"), Tag("Replicated"), stretched(flow)), output, margins=(16, 12, 16, 10))
    )
    detail.setFixedHeight(170)
    note = Banner(
        "wait", "New configuration runs on trial: 1 min 42 s left", "Without your confirmation the old file comes back."
    )
    note.set_buttons([button("Revert now"), button("Confirm the configuration")])
    status = StatusBar()
    status.set_freshness("ok", "Live", "read 03:12:08, every 5 s")
    status.set_jobs(f"2 jobs: rebalance media 62{NBSP}%, heal vm-images 78{NBSP}%")
    status.set_hints([("Ctrl+K", "Find or run"), ("Ctrl+J", "Jobs")])
    body = as_widget(col(note, stretched(table), detail, gap=12, margins=(24, 4, 24, 12)))
    page = BackgroundWidget("canvas", col(head, stretched(body), Separator(), status, gap=0))
    return as_widget(col(EnvironmentStripe(environment), stretched(row(side, stretched(page), gap=0)), gap=0))
