"""Describe imports, their runs and their findings."""

import re
from collections.abc import Iterator, Mapping

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, pgettext, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, format_size, short_time
from nasclustergui.subsystems.share.file_import.health import explain_cause, stuck_advice
from nasclustergui.subsystems.share.file_import.model import (
    FileImport,
    ImportPermissions,
    ImportRun,
    ImportRunKind,
    ImportRunState,
    ImportSourceKind,
    ImportSpec,
    SourceSurvey,
)
from nasclustergui.subsystems.share.file_import.validation import source_address

_TOOL_PREFIX = re.compile(r"^(<\d>)?(ERROR|NOTICE)[ :]+")  # In the runs of earlier releases
_SELF_EXPLANATORY_CAUSES = (
    "source-denied",
    "source-dialect",
    "source-not-found",
    "source-forbidden",
    "source-untrusted",
)


def permissions_label(permissions: ImportPermissions) -> str:
    is_mapped = permissions is ImportPermissions.SOURCE
    return _("The source's, mapped by name") if is_mapped else _("The share's own")


def run_label(kind: ImportRunKind) -> str:
    return {
        ImportRunKind.CHECK: _("Last check"),
        ImportRunKind.COPY: _("Last pass"),
        ImportRunKind.VERIFY: pgettext("import", "Last verification"),
    }[kind]


def finding_label(kind: str) -> str:
    labels = {
        "renamed": _("Gets another name"),
        "mangled-name": _("Copied under a mangled name"),
        "excluded": _("Excluded"),
        "special-file": _("Special file, left out"),
        "outside-link": _("Absolute link or link to the outside, left out"),
        "link-to-renamed": _("Link breaks, since its target gets another name"),
        "restricted": _("Keeps the source's restrictions"),
        "closed": _("Closed, since its ACL cannot be carried over"),
        "existing-folder": _("Existing folder keeps its permissions"),
        "existing-file": _("Existing file keeps its permissions"),
        "more-open-folder": _("Existing folder may be more open, left out"),
        "deleted": _("Deleted"),
        "deleted-at-source": _("Deleted at the source, kept"),
        "deletion-not-shown": _("Deleted at the source after the listing, kept"),
        "deletion-withheld": _("Kept, since the source looks incomplete"),
        "unreadable": _("Unreadable at the source"),
        "stream-left-out": _("Copied without a stream that is too large"),
        "unmapped-denial": _("Denies an unmapped account, left out"),
        "conflict": _("Conflict with a change on the cluster"),
        "in-use": _("Open on the cluster"),
        "no-folder": _("Its folder is missing or was replaced"),
        "failed": _("Failed"),
        "outdated": _("Changed at the source"),
        "missing": _("Missing on the cluster"),
        "different": _("Contents differ"),
    }
    return labels.get(kind, printable(kind))


def finding_detail(detail: str) -> str:
    explanations = {
        "NT_STATUS_SHARING_VIOLATION": _("Somebody has it open at the source"),
        "NT_STATUS_FILE_LOCK_CONFLICT": _("Somebody has it open at the source"),
        "NT_STATUS_ACCESS_DENIED": _("The import's user may not read it"),
    }
    return explanations.get(detail, printable(detail))


def findings_text(counts: Mapping[str, int]) -> str:
    return "; ".join(f"{finding_label(kind)}: {format_count(count)}" for kind, count in counts.items())


def failure_error(run: ImportRun) -> NasError:
    """Explain a run that was interrupted or has failed."""
    is_interrupted = run.state is ImportRunState.INTERRUPTED and not run.cause
    return cause_error("interrupted" if is_interrupted else run.cause, run.detail)


def cause_error(cause: str, detail: str) -> NasError:
    """The hint ends with the first line of the tool's own message, unless that would add nothing."""
    text, hint = explain_cause(cause)
    evidence = printable(_TOOL_PREFIX.sub("", detail.partition("\n")[0].strip("@\r")))
    if evidence and cause not in _SELF_EXPLANATORY_CAUSES:
        hint = f"{hint} ({evidence})".strip()
    return NasError(text, hint=hint, details=detail)


def unchecked_source_note(node: str) -> Consequence:
    text = _("{node} lacks the software for that. The plan installs it, and its last step checks the source.")
    return Consequence(Severity.UNKNOWN, _("The source could not be tried beforehand"), text.format(node=node))


def progress_text(run: ImportRun) -> str:
    phases = {
        "listing": _("Listing the source: {done} files and folders"),
        "copying": _("Copying: {done} of {total} files and folders"),
        "comparing": _("Comparing: {done} of {total} files and folders"),
    }
    text = phases.get(run.phase, _("Finishing the pass"))
    return text.format(done=format_count(run.done_entries), total=format_count(run.total_entries))


def run_text(run: ImportRun) -> str:
    if run.state is ImportRunState.RUNNING:
        if run.stuck_since:
            return join_sentences(_("Stuck since {time}.").format(time=short_time(run.stuck_since)), stuck_advice())
        if run.seconds_left is None:
            return progress_text(run)
        time_left = _("About {duration} left.").format(duration=format_duration(round(run.seconds_left)))
        return join_sentences(progress_text(run), time_left)
    if run.state is not ImportRunState.ENDED:
        return failure_error(run).message_with_hint
    results = {
        ImportRunKind.CHECK: _("The source was listed."),
        ImportRunKind.COPY: _("Files copied: {files} ({size})."),
        ImportRunKind.VERIFY: _("Files with equal sizes and checksums: {files} ({size})."),
    }
    result = results[run.kind].format(files=format_count(run.files), size=format_size(run.size))
    return join_sentences(result, findings_text(run.findings))


def status_label(item: FileImport) -> str:
    run = item.last_run
    if item.finished_at is not None:
        return _("Finished and verified") if item.is_verified else _("Finished, not verified")
    if run is None:
        return _("Not checked")
    has_copied = item.run_of(ImportRunKind.COPY) is not None
    if run.state is ImportRunState.RUNNING and run.stuck_since:
        return _("Stuck")
    if run.is_complete:
        return {
            ImportRunKind.CHECK: _("Source checked") if has_copied else _("Nothing copied yet"),
            ImportRunKind.COPY: _("Copied, not verified"),
            ImportRunKind.VERIFY: _("Verified"),
        }[run.kind]
    return {
        ImportRunState.RUNNING: _("Running"),
        ImportRunState.ENDED: _("Incomplete"),
        ImportRunState.FAILED: _("Failed"),
        ImportRunState.INTERRUPTED: _("Interrupted"),
    }[run.state]


def unfinished_text(item: FileImport) -> str:
    return _("{node} has an unfinished import into {name}").format(node=item.node, name=item.settings.share)


def summary_rows(item: FileImport) -> Iterator[tuple[str, str]]:
    spec = item.settings
    yield _("Status"), status_label(item)
    yield _("Source"), printable(source_address(spec.source))
    yield _("Folder"), printable(f"/{spec.folder}")
    yield _("Node"), item.node
    yield _("Permissions"), permissions_label(spec.permissions)
    if survey := item.survey:
        yield _("Files"), f"{format_count(survey.files)} ({format_size(survey.size)})"
        yield _("Space"), _space_text(survey)
        if mapped := [bool(account.target) for account in survey.accounts]:
            yield _("Users and groups"), _("All are mapped") if all(mapped) else _("Some are not mapped")


def run_notes(item: FileImport) -> Iterator[Consequence]:
    """Yield the result of each run, newest first."""
    for run in reversed(item.runs):
        severity = Severity.OK if run.is_complete else Severity.WARN
        is_advancing = run.state is ImportRunState.RUNNING and not run.stuck_since
        title = f"{run_label(run.kind)}: {short_time(run.started_at)}"
        yield Consequence(Severity.INFO if is_advancing else severity, title, run_text(run))


def finding_notes(run: ImportRun | None) -> Iterator[Consequence]:
    """Yield what to do about the findings that need a decision."""
    advice = {
        "mangled-name": _(
            "The server shows a substitute such as AB1CDE~F for a name that SMB cannot carry. "
            "To get the real names, import over SSH, or rename these entries at the source."
        ),
        "unreadable": _(
            "These entries are not copied, and nothing below them is deleted. "
            "The report has the reasons. Have an open file closed, and run another pass. "
            "Let the import's user read the others, or leave them out."
        ),
        "deletion-withheld": _(
            "Their folder may be unmounted at the source, or most files are gone there. "
            "If they were deleted on purpose, delete them on the cluster too."
        ),
        "deletion-not-shown": _("The plan did not show them. Check the source, and run the deleting pass again."),
        "conflict": _("The cluster's file stays. To get the source's too, rename the cluster's and run a pass."),
    }
    for kind, count in run.findings.items() if run else ():
        if kind in advice:
            yield Consequence(Severity.WARN, findings_text({kind: count}), advice[kind])


def held_up_switch_note() -> Consequence:
    text = _("Settle the entries of the report, and list the changes again. To go on without them, see Other steps.")
    return Consequence(Severity.WARN, _("The share does not match the source yet"), text)


def _space_text(survey: SourceSurvey) -> str:
    text = _("Up to {needed} to copy, {free} available")
    return text.format(needed=format_size(survey.needed_bytes), free=format_size(survey.free_bytes))


def survey_notes(spec: ImportSpec, survey: SourceSurvey | None) -> Iterator[Consequence]:
    """Yield what does not fit or cannot be carried over."""
    if spec.source.kind is ImportSourceKind.SMB:
        text = _("They are not reported either, so import as a user who can read everything.")
        yield Consequence(Severity.INFO, _("Files that the server hides from this user are not copied"), text)
        if spec.permissions is ImportPermissions.SHARE and spec.allows_wider_access:
            text = _(
                "Private files and folders become as open as the folder that receives them. "
                "To keep permissions, import them into a share that was created for Windows ACLs."
            )
            yield Consequence(Severity.WARN, _("The source's owners and permissions are not carried over"), text)
    if survey is None:
        return
    if survey.system_folders:
        title = _("The source has snapshots, recycle bins or indexes: {names}")
        text = _("Each snapshot is copied in full. Leave them out in the settings, or with --exclude-system-folders.")
        names = summarize_names(list(map(printable, survey.system_folders)))
        yield Consequence(Severity.WARN, title.format(names=names), text)
    if survey.needed_bytes > survey.free_bytes:
        yield Consequence(Severity.CRITICAL, _("The files may not fit into the share"), _space_text(survey))
    if survey.with_streams and not spec.destination.has_streams:
        text = _("They are copied, but clients see them only if the share has macOS support.")
        yield Consequence(Severity.WARN, _("Some files have alternate data streams"), text)
    yield from _permission_notes(spec, survey)


def _permission_notes(spec: ImportSpec, survey: SourceSurvey) -> Iterator[Consequence]:
    widening = _("To drop these restrictions, allow wider access in the settings, or with --allow-wider-access.")
    if survey.restricted:
        title = _("Files and folders that keep the source's restrictions: {n}").format(
            n=format_count(survey.restricted)
        )
        names = summarize_names(map(printable, survey.private_folders))
        folders = _("These folders stay private: {names}.").format(names=names) if survey.private_folders else ""
        yield Consequence(Severity.WARN, title, join_sentences(folders, _("The import's report lists them."), widening))
    if survey.closed:
        title = _("Files and folders whose ACLs cannot be read or stored: {n}").format(n=format_count(survey.closed))
        text = _("They may be open only to their owners. An import over SMB into a share with Windows ACLs keeps more.")
        yield Consequence(Severity.WARN, title, join_sentences(text, widening))
    if unmapped := sorted({printable(account.name or account.id) for account in survey.accounts if not account.target}):
        text = _("Their files go to root, and their ACL entries are dropped. Create these accounts, or map them.")
        yield Consequence(Severity.WARN, _("Not mapped: {names}").format(names=summarize_names(unmapped)), text)
    if not (spec.allows_wider_access and spec.permissions is ImportPermissions.SOURCE):
        return
    text = _("Only owners, modes and POSIX ACLs are carried over, and these may allow more.")
    if survey.with_windows_acls and not spec.destination.has_windows_acls:
        yield Consequence(Severity.CRITICAL, _("The source has Windows ACLs, which this share does not use"), text)
    if survey.with_other_acls:
        yield Consequence(Severity.CRITICAL, _("The source has ACLs of another kind, such as NFS 4"), text)
