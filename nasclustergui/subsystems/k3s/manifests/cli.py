"""Handlers of `k3s diff` and `k3s apply`."""

from argparse import Namespace
from collections.abc import Iterator, Sequence

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.local.files import read_standard_input
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.manifests.files import read_manifest_files
from nasclustergui.subsystems.k3s.manifests.model import ApplyPreview, ApplyRequest, ManifestFile, ObjectChange
from nasclustergui.subsystems.k3s.manifests.parse import MAX_TOTAL_MANIFEST_BYTES, parse_manifests
from nasclustergui.subsystems.k3s.manifests.plans import no_changes_text, plan_apply
from nasclustergui.subsystems.k3s.manifests.read import preview_apply
from nasclustergui.subsystems.k3s.subsystem import K3S


def apply(session: Session, options: Namespace) -> Exit:
    preview = _preview(session, options, force_conflicts=options.force_conflicts)
    return run_plan_command(session, plan_apply(preview, session.profile.name), options)


def diff(session: Session, options: Namespace) -> Exit:
    """Print what would change. As with kubectl, the exit status is 1 if there are differences."""
    preview = _preview(session, options, force_conflicts=False)
    if options.json:
        print_json([_change_json(change) for change in preview.objects])
    elif not preview.changes:
        print_line(no_changes_text(preview))
    else:
        for change in preview.changes:
            for line in (f"{change.kind.label}: {change.ref.kind_and_name}", *change.diff):
                print_line(line, keep_nbsp=True)
            for remark in (*change.conflicts, *change.warnings):
                print_stderr(str(remark))
    return Exit.FAILED if preview.changes else Exit.OK


def _change_json(change: ObjectChange) -> dict[str, object]:
    return {
        **change.ref._asdict(),
        "change": change.kind.value,
        "diff": change.diff,
        "conflicts": [conflict._asdict() for conflict in change.conflicts],
        "warnings": change.warnings,
    }


def _preview(session: Session, options: Namespace, *, force_conflicts: bool) -> ApplyPreview:
    request = ApplyRequest(parse_manifests(_read_files(options.files)), options.namespace, force_conflicts)
    return run_query(
        session,
        _("Dry run"),
        lambda job: preview_apply(session.require_manager(K3S).find_ready_client(job), request, job),
    )


def _read_files(paths: Sequence[str]) -> Iterator[ManifestFile]:
    for path in paths:
        if path == "-":
            yield ManifestFile("<stdin>", read_standard_input(MAX_TOTAL_MANIFEST_BYTES))
        else:
            yield from read_manifest_files([path])
