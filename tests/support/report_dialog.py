"""The dialog of the weekly report, with the report of a small office."""

from dataclasses import replace
from unittest.mock import Mock

from PySide6.QtWidgets import QWidget

from nasclustergui.subsystems.monitoring.dialogs.report import ReportDialog
from nasclustergui.subsystems.monitoring.model import Receivers
from nasclustergui.subsystems.monitoring.report.model import Report
from nasclustergui.subsystems.monitoring.report.outline import report_outline
from nasclustergui.subsystems.monitoring.report.read import Sample, fill_in
from nasclustergui.ui.dialogs.form import DialogContext
from tests.support.cluster_scenes import PROFILE
from tests.support.monitoring_states import with_standby

TIB = 1 << 40
SUNDAY = 1_798_938_000


def office_report() -> Report:
    outline = report_outline(PROFILE.name)
    lines = {line.id: line for line in outline.lines}
    volume = {"volume": "data"}
    job = {"backup": "nightly"}
    samples = {
        "checks-passed": Sample({}, 14),
        "nodes-up": Sample({}, 4),
        "volume-space": Sample(volume, 2.6 * TIB),
        "backup-done": Sample(job, SUNDAY + 86400),
        "drill-done": Sample(job, SUNDAY + 7200),
        "verified": Sample(volume, SUNDAY),
        "disks-checked": Sample({}, 4),
    }
    results = {lines[name].query: [sample] for name, sample in samples.items()}
    for figure, value in zip(lines["volume-space"].figures, (8 * TIB, 0.04 * TIB), strict=True):
        results[figure.query] = [Sample(volume, value)]
    return fill_in(outline, lambda query: [Sample({}, 0)] if query.startswith("vector(") else results.get(query, []))


def report_dialog(parent: QWidget) -> ReportDialog:
    receivers = Receivers(("admin@example.org",), "mail.example.org:587", "nas@example.org", weekly_report=True)
    reader = Mock()
    dialog = ReportDialog(DialogContext(replace(with_standby(), receivers=receivers), PROFILE, parent, reader))
    _owner, _work, on_done, _on_failed = reader.read.call_args.args
    on_done(office_report())
    return dialog
