"""The command `storage show`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.disks.cli import health_data, read_state_with_disks
from nasclustergui.cluster.storage.columns import space_parts, space_summary, storage_disk_columns, volume_columns
from nasclustergui.cluster.storage.model import SpaceBreakdown, StorageDisk, StorageReport, StorageVolume
from nasclustergui.cluster.storage.read import storage_report
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.session.session import Session
from nasclustergui.ui.tables.columns import build_text_rows


def show(session: Session, options: Namespace) -> Exit:
    """Return FAILED if something could not be read."""
    report = storage_report(run_without_progress("disks", partial(read_state_with_disks, session)))
    if options.json:
        print_json(
            {
                "space": list(map(_space_data, report.spaces)),
                "volumes": list(map(_volume_data, report.volumes)),
                "disks": list(map(_disk_data, report.disks)),
                "gaps": report.gaps,
            }
        )
    else:
        _print_report(report)
    return Exit.FAILED if report.gaps else Exit.OK


def _print_report(report: StorageReport) -> None:
    for space in report.spaces:
        print_line(f"{space.kind.label}: {space_summary(space)}")
        if parts := space_parts(space):
            print_table([("", part.label, format_size(part.size)) for part in parts])
        print_line("")
    if report.volumes:
        print_table(build_text_rows(volume_columns(), report.volumes))
        print_line("")
    print_table(build_text_rows(storage_disk_columns(), report.disks))
    if report.gaps:
        print_stderr(_("This may be incomplete: {gaps}").format(gaps=report.gaps))


def _space_data(space: SpaceBreakdown) -> dict[str, object]:
    sizes = ("raw", "usable", "used", "free", "unassigned", "other", "reserve", "redundancy")
    return {"kind": space.kind.value, **{name: getattr(space, name) for name in sizes}}


def _volume_data(volume: StorageVolume) -> dict[str, object]:
    return {
        "name": volume.name,
        "kind": volume.kind.value,
        "status": volume.status[0],
        "size": volume.size,
        "used": volume.used,
        "shares": list(volume.shares),
    }


def _disk_data(item: StorageDisk) -> dict[str, object]:
    use = {"status": item.status[0], "volumes": list(item.volumes), "used_fraction": item.used_fraction}
    return health_data(item.disk) | use
