"""Runs exports of a prefix, and deletions of the keys in a backup."""

import time
from collections.abc import Sequence
from dataclasses import replace
from itertools import dropwhile
from pathlib import Path

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError, PlanOutdated, StoreError
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.prefixes.archive import KeyArchive, load_archive, save_archive
from nasclustergui.keyvalue.prefixes.model import KeyEdit, delete_edit, split_into_batches
from nasclustergui.keyvalue.prefixes.read import export_prefix
from nasclustergui.remote.keyvalue.types import CompareTarget, Get, printable, to_bytes

_MAX_ATTEMPTS = 5  # per transaction, after a conflict or an unknown outcome
_RETRY_INTERVAL = 0.2  # seconds


def run_export(store: KeySpace, command: Command, job: Job) -> Result:
    """Run `nasclustergui … export --cluster C --revision N -- PREFIX FILE` and verify the file."""
    options, (prefix, file) = _parse_arguments(command, 2)
    archive = export_prefix(
        store, prefix=to_bytes(prefix), cluster=options["--cluster"], revision=int(options["--revision"]), job=job
    )
    path = Path(file)
    written = save_archive(path, archive)
    reloaded = load_archive(path)
    if (reloaded.unleased_keys, reloaded.leased_keys) != (archive.unleased_keys, archive.leased_keys):
        text = _("The contents of {file} differ from what was written.").format(file=path)
        raise InvalidInput(text, hint=_("Check the disk of this workstation."))
    n = len(archive.all_keys)
    text = ngettext("{n} key, {size}, in {file}", "{n} keys, {size}, in {file}", n)
    return Result(0, text.format(n=format_count(n), size=format_size(written), file=path) + "\n")


def run_delete(store: KeySpace, command: Command, job: Job) -> Result:
    """Run `nasclustergui … --backed-up FILE … -- PREFIX`, deleting only the keys in the backup."""
    options, (prefix,) = _parse_arguments(command, 1)
    archive = load_archive(Path(options["--backed-up"]))
    if archive.prefix != to_bytes(prefix):
        text = _("The backup {file} is for {other}, not for {prefix}.")
        raise InvalidInput(text.format(file=options["--backed-up"], other=printable(archive.prefix), prefix=prefix))
    deletion = PrefixDeletion(store, archive, job)
    deletion.run()
    return Result(0, deletion.summary() + "\n")


def verify_deleted(store: KeySpace, backup: Path, job: Job) -> str:
    """Check the backed-up keys only. Keys created after the backup are kept and listed in the job's output."""
    archive = load_archive(backup)
    backed_up = {(kv.key, kv.create_revision) for kv in archive.all_keys}
    current = store.client.get_prefix(archive.prefix, job=job).items
    remaining = [kv.key for kv in current if (kv.key, kv.create_revision) in backed_up]
    return _("Still present: {keys}.").format(keys=summarize_names(map(printable, remaining))) if remaining else ""


def _parse_arguments(command: Command, positional_count: int) -> tuple[dict[str, str], Sequence[str]]:
    """Return the command's options and its positional arguments after "--"."""
    words = [str(word) for word in dropwhile(lambda word: not word.startswith("--"), command.argv)]
    if "--" not in words or len(words) - words.index("--") - 1 != positional_count:
        raise InvalidInput(_("“{command}” is not supported.").format(command=command))
    separator = words.index("--")
    options = [word for word in words[:separator] if word != "--yes"]
    return dict(zip(options[::2], options[1::2], strict=True)), words[separator + 1 :]


class PrefixDeletion:
    """Deletes an archive's keys in small transactions.

    Keys changed since the backup are kept and listed in `skipped`.
    """

    def __init__(self, store: KeySpace, archive: KeyArchive, job: Job) -> None:
        self._client = store.client
        self._kind = store.location.kind
        self._archive = archive
        self._job = job
        self._keys = sorted(archive.all_keys, key=lambda kv: kv.key)
        self.deleted = 0
        self.skipped: list[bytes] = []

    def run(self) -> None:
        """Delete the keys and report how many were deleted.

        Raises PlanOutdated if some were skipped, Cancelled or StoreError.
        """
        started = time.monotonic()
        try:
            for batch in split_into_batches(map(delete_edit, self._keys), self._kind):
                self._job.raise_if_cancelled()
                self._delete(batch)
                self._report_progress(started)
        except Cancelled, NasError:
            self._job.write_output("", _("{summary} The other keys are unchanged.").format(summary=self.summary()))
            raise
        if self.skipped:
            names = ", ".join(map(printable, self.skipped[:5])) + (" …" if len(self.skipped) > 5 else "")
            text = ngettext(
                "{summary} {n} has changed since the backup and is kept: {keys}",
                "{summary} {n} have changed since the backup and are kept: {keys}",
                len(self.skipped),
            ).format(summary=self.summary(), n=format_count(len(self.skipped)), keys=names)
            raise PlanOutdated(text, hint=_("Run the deletion again to back up and delete the remaining keys."))
        if remaining := self._client.count_and_revision(self._archive.prefix, job=self._job)[0]:
            text = ngettext(
                "{n} key was written in the meantime and is kept.",
                "{n} keys were written in the meantime and are kept.",
                remaining,
            )
            self._job.write_output("", text.format(n=format_count(remaining)))

    def summary(self) -> str:
        n = len(self._keys)
        text = ngettext("{deleted} of {n} key deleted.", "{deleted} of {n} keys deleted.", n)
        return text.format(deleted=format_count(self.deleted), n=format_count(n))

    def _report_progress(self, started: float) -> None:
        done = self.deleted + len(self.skipped)
        self._job.report_progress(self._job.activity_text, done / len(self._keys))
        seconds_left = (time.monotonic() - started) / max(done, 1) * (len(self._keys) - done)
        # the shortest, the likely and the longest remaining time
        self._job.seconds_left_range = (0.7 * seconds_left, seconds_left, 2 * seconds_left)

    def _delete(self, batch: Sequence[KeyEdit]) -> None:
        """Delete one batch. After a failure or an unknown outcome, re-read the keys and retry the rest.

        Cancellation waits for the transaction, so that the reported count is accurate.
        """
        for attempt in range(_MAX_ATTEMPTS):
            try:
                result = self._client.txn([edit.condition for edit in batch], [edit.operation for edit in batch])
            except StoreError as error:
                if not error.outcome_unknown or attempt == _MAX_ATTEMPTS - 1:
                    raise
                time.sleep(_RETRY_INTERVAL)
            else:
                if result.succeeded:
                    self.deleted += len(batch)
                    return
            batch = self._remaining_edits(batch)
            if not batch:
                return
        self.skipped += [to_bytes(edit.operation.key) for edit in batch]

    def _remaining_edits(self, batch: Sequence[KeyEdit]) -> Sequence[KeyEdit]:
        """Return the edits that still apply, counting deleted keys and recording changed ones."""
        results = self._client.txn([], [Get(edit.operation.key) for edit in batch]).results
        rest: list[KeyEdit] = []
        for edit, kvs in zip(batch, results, strict=True):
            # `delete_edit` uses this condition for keys that had a lease when they were backed up
            leased = edit.condition.target is CompareTarget.CREATE_REVISION
            if not kvs:
                self.deleted += 1
            elif delete_edit(replace(kvs[0], lease=leased)).condition == edit.condition:
                rest.append(edit)
            else:
                self.skipped.append(kvs[0].key)
        return rest
