"""Describes benchmark results in words and as JSON."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.codec import to_plain
from nasclustergui.core.i18n import _
from nasclustergui.core.units import count, day_time, decimal, duration, rate, size
from nasclustergui.subsystems.gluster.benchmark.analysis import (
    Bottleneck,
    Finding,
    changed_options,
    findings,
    is_comparable,
)
from nasclustergui.subsystems.gluster.benchmark.history import History
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun, Link, Workload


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
        return rate(value)
    template = _("{number} files/s") if workload is Workload.SMALL_FILES else _("{number} IOPS")
    return template.format(number=count(round(value)) if value >= 10 else decimal(value))


def bottleneck_text(finding: Finding) -> str:
    return {
        Bottleneck.DISK: _("Disk of {node}"),
        Bottleneck.NETWORK_THROUGHPUT: _("Network throughput ({node})"),
        Bottleneck.NETWORK_LATENCY: _("Network latency ({node})"),
        Bottleneck.GLUSTER: _("GlusterFS overhead or CPU"),
        Bottleneck.CACHED: _("Unknown: faster than the disk, probably cached"),
        Bottleneck.UNKNOWN: _("Unknown: the network was not measured"),
    }[finding.bottleneck].format(node=finding.location)


def summary(run: BenchmarkRun) -> str:
    writes = (finding for finding in findings(run) if finding.workload is Workload.SEQUENTIAL_WRITE)
    slowest = min(writes, key=lambda finding: finding.rate)
    text = _("Sequential write from {node}: {rate}. Likely bottleneck: {bottleneck}.")
    return text.format(node=slowest.node, rate=rate(slowest.rate), bottleneck=bottleneck_text(slowest))


def run_label(run: BenchmarkRun) -> str:
    return f"{day_time(run.finished_at)} · {size(run.settings.mebibytes * 2**20)} · {duration(run.settings.seconds)}"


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
        yield _("The limits are those of one set of bricks. The test files may have been stored on another set.")
    for disk in run.disks:
        text = _("Disk of {brick}: writes {write_rate}, reads {read_rate}")
        yield text.format(
            brick=f"{disk.node}:{disk.path}",
            write_rate=rate(disk.rates.get(Workload.SEQUENTIAL_WRITE)),
            read_rate=rate(disk.rates.get(Workload.SEQUENTIAL_READ)),
        )
    for link in run.links:
        yield _link_text(link, run.settings.port)


def _link_text(link: Link, port: int) -> str:
    if link.error:
        text = _("Network from {node} to {host}: not measured. Is port {port} open? {error}")
        return text.format(node=link.node, host=link.host, port=port, error=link.error)
    return _("Network from {node} to {host}: {rate}, round trip {milliseconds} ms").format(
        node=link.node,
        host=link.host,
        rate=rate(link.bytes_per_second),
        milliseconds=decimal(link.round_trip_seconds * 1000, digits=2),
    )


def unreadable_file_notes(history: History) -> list[str]:
    return [_("The results in {file} cannot be read.").format(file=file) for file in history.unreadable_files]


def run_json(run: BenchmarkRun, earlier: BenchmarkRun | None) -> dict[str, object]:
    changes = changed_options(earlier, run) if earlier else {}
    return {
        **to_plain(run),
        "findings": to_plain(findings(run, earlier)),
        "compared_with": earlier.finished_at if earlier else None,
        "changed_options": {name: {"old": old, "new": new} for name, (old, new) in changes.items()},
    }
