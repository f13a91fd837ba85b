"""The table of benchmark results, for the window and the command line."""

from collections.abc import Callable

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import format_percent
from nasclustergui.subsystems.gluster.benchmark.analysis import WorkloadResult
from nasclustergui.subsystems.gluster.benchmark.text import bottleneck_text, rate_text, workload_label
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


def workload_result_columns() -> list[Column[WorkloadResult]]:
    return [
        Column(_("Client"), lambda finding: finding.node),
        Column(pgettext("benchmark", "Workload"), lambda finding: workload_label(finding.workload), width=170),
        _rate_column(_("Volume"), lambda finding: finding.rate),
        Column(_("Difference"), _difference_text, ColumnKind.NUMBER, sort_by=_difference_percent),
        _rate_column(_("Disk limit"), lambda finding: finding.disk_limit),
        _rate_column(_("Network limit"), lambda finding: finding.network_limit),
        Column(_("Likely bottleneck"), bottleneck_text, width=STRETCH),
    ]


def _rate_column(title: str, rate_of: Callable[[WorkloadResult], float | None]) -> Column[WorkloadResult]:
    def text(finding: WorkloadResult) -> str | None:
        return rate_text(finding.workload, rate_of(finding))

    return Column(title, text, ColumnKind.NUMBER, width=130, sort_by=rate_of)


def _difference_percent(finding: WorkloadResult) -> float | None:
    return 100 * (finding.rate / finding.earlier_rate - 1) if finding.earlier_rate else None


def _difference_text(finding: WorkloadResult) -> str | None:
    difference = _difference_percent(finding)
    if difference is None:
        return None
    return ("+" if difference >= 0 else "-") + format_percent(abs(difference))
