"""Describes benchmark results in words and as JSON."""

from collections.abc import Iterator

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.core.units import (
    format_byte_rate,
    format_count,
    format_day_and_time,
    format_decimal,
    format_duration,
    format_size,
)
from nasclustergui.subsystems.gluster.benchmark.analysis import (
    Bottleneck,
    WorkloadResult,
    changed_options,
    is_comparable,
    workload_results,
)
from nasclustergui.subsystems.gluster.benchmark.history import BenchmarkHistory
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun, LinkMeasurement, Workload


def workload_label(workload: Workload) -> str:
    return {
        Workload.SEQUENTIAL_WRITE: _("Sequential write"),
        Workload.SEQUENTIAL_READ: _("Sequential read"),
        Workload.RANDOM_WRITE: _("Random write"),
        Workload.RANDOM_READ: _("Random read"),
        Workload.SMALL_FILES: _("Small files"),
    }[workload]


def rate_text(workload: Workload, value: float | None) -> str | None:
    if value is None:
        return None
    if workload.is_sequential:
        return format_byte_rate(value)
    template = _("{number} files/s") if workload is Workload.SMALL_FILES else _("{number} IOPS")
    return template.format(number=format_count(round(value)) if value >= 10 else format_decimal(value))


def bottleneck_text(finding: WorkloadResult) -> str:
    return {
        Bottleneck.DISK: _("Disk of {node}"),
        Bottleneck.NETWORK_THROUGHPUT: _("Network throughput ({node})"),
        Bottleneck.NETWORK_LATENCY: _("Network latency ({node})"),
        Bottleneck.GLUSTER: _("GlusterFS overhead or CPU"),
        Bottleneck.CACHED: _("Unknown: faster than the disk, probably cached"),
        Bottleneck.UNKNOWN: _("Unknown: the network was not measured"),
    }[finding.bottleneck].format(node=finding.bottleneck_location)


def summary(run: BenchmarkRun) -> str:
    writes = (finding for finding in workload_results(run) if finding.workload is Workload.SEQUENTIAL_WRITE)
    slowest = min(writes, key=lambda finding: finding.rate)
    text = _("Sequential write from {node}: {rate}. Likely bottleneck: {bottleneck}.")
    return text.format(node=slowest.node, rate=format_byte_rate(slowest.rate), bottleneck=bottleneck_text(slowest))


def run_label(run: BenchmarkRun) -> str:
    file_size = format_size(run.settings.file_size_mib * 2**20)
    duration = format_duration(run.settings.workload_seconds)
    return f"{format_day_and_time(run.finished_at)} · {file_size} · {duration}"


def notes(run: BenchmarkRun, earlier: BenchmarkRun | None) -> Iterator[str]:
    """Yield the lines below the table: differences from the earlier run, and what the limits are based on."""
    if earlier is not None:
        if not is_comparable(run, earlier):
            yield _("The two runs differ in file size, duration or nodes, so their results are not comparable.")
        changes = changed_options(earlier, run)
        for name, (old, new) in changes.items():
            yield f"{name}: {old or _('default')} → {new or _('default')}"
        if not changes:
            yield _("Both runs had the same volume options.")
    if run.set_count > 1:
        yield _(
            "The disk and network limits were measured for one set of bricks. "
            "The test files may have been stored on another set."
        )
    for disk in run.disk_measurements:
        text = _("Disk of {brick}: writes {write_rate}, reads {read_rate}")
        yield text.format(
            brick=f"{disk.node}:{disk.path}",
            write_rate=format_byte_rate(disk.rates.get(Workload.SEQUENTIAL_WRITE)),
            read_rate=format_byte_rate(disk.rates.get(Workload.SEQUENTIAL_READ)),
        )
    for link in run.link_measurements:
        yield _link_text(link, run.settings.port)


def _link_text(link: LinkMeasurement, port: int) -> str:
    if link.error:
        text = _("Network from {node} to {host}: not measured. Is port {port} open? {error}")
        return text.format(node=link.node, host=link.host, port=port, error=link.error)
    return _("Network from {node} to {host}: {rate}, round trip {milliseconds} ms").format(
        node=link.node,
        host=link.host,
        rate=format_byte_rate(link.bytes_per_second),
        milliseconds=format_decimal(link.round_trip_seconds * 1000, digits=2),
    )


def unreadable_file_notes(history: BenchmarkHistory) -> list[str]:
    return [_("The results in {file} cannot be read.").format(file=file) for file in history.unreadable_files]


def run_json(run: BenchmarkRun, earlier: BenchmarkRun | None) -> dict[str, object]:
    changes = changed_options(earlier, run) if earlier else {}
    return {
        **to_json_data(run),
        "findings": to_json_data(workload_results(run, earlier)),
        "compared_with": earlier.finished_at if earlier else None,
        "changed_options": {name: {"old": old, "new": new} for name, (old, new) in changes.items()},
    }
