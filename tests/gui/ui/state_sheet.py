"""Placeholders, banners and toasts on one page, for visual review and for test_component_sheet.py."""

from PySide6.QtWidgets import QGridLayout, QLineEdit, QWidget

from nasclustergui.core.errors import ServiceDown
from nasclustergui.ui.widgets.parts import (
    BackgroundWidget,
    Banner,
    EmptyPlaceholder,
    Field,
    Panel,
    button,
    col,
    stretched,
)
from nasclustergui.ui.widgets.placeholders import ErrorPlaceholder, LoadingPlaceholder
from nasclustergui.ui.widgets.toast import ToastManager


def failure() -> ServiceDown:
    return ServiceDown(
        "Cannot read the volumes",
        hint="glusterd does not run on node1, and node2 and node3 do not answer. Values below are from 03:02:17.",
        details="node1$ gluster volume info\nConnection failed. Please check if gluster daemon is operational.",
    )


def states() -> QWidget:
    """Build the sheet: placeholders in cards, two banners and two toasts."""
    empty = EmptyPlaceholder(
        "database",
        "No volumes yet",
        "A volume combines disks on several nodes into one shared file system. 9 disks are free.",
        [button("Create volume…", "primary", "plus"), button("Import…")],
    )
    loading = LoadingPlaceholder("Reading volumes from 7 nodes…")
    loading.set_waiting_text("Waits for node5 since 4 s")
    loading._skeleton_timer.timeout.emit()
    loading._waiting_timer.stop()
    loading._waiting_timer.timeout.emit()
    grid = QGridLayout()
    grid.setSpacing(12)
    for n, part in enumerate((empty, loading, ErrorPlaceholder(failure()))):
        grid.addWidget(Panel(col(part, gap=0)), 0, n)
        grid.setColumnStretch(n, 1)
    lost = Banner(
        "critical",
        "Connection to node3 is lost since 03:02:17",
        "Its values are frozen and marked. The app tries again in 8 s.",
        [button("Try now", small=True)],
    )
    two = Banner(
        "warn",
        "2 of 3 etcd members online",
        "One more failure would block all configuration changes.",
        [button("Show members", small=True)],
    )
    name = Field("Name", QLineEdit("My Volume"), "Lower case letters, digits, - and _")
    name.set_error_text("Only a–z, 0–9, - and _; no blank")
    page = BackgroundWidget("canvas", col(stretched(grid), lost, two, name, gap=14, margins=(24, 20, 24, 20)))
    toasts = ToastManager(page)
    page.layout().addWidget(toasts.area)
    toasts.show("ok", "Volume projects was created in 3.1 s", ("Show", lambda: None))
    toasts.show("critical", "Draining node6 failed: 1 task cannot be placed", ("Details", lambda: None))
    return page
