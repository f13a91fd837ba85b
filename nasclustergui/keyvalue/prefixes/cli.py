"""Handlers for `export`, `import` and the deletion of a prefix."""

import os
from argparse import Namespace
from dataclasses import replace
from pathlib import Path

from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.command import KeyCommandContext
from nasclustergui.keyvalue.keyspace import hidden_keys_warning
from nasclustergui.keyvalue.prefixes import archive as archive_files
from nasclustergui.keyvalue.prefixes import read as prefix_queries
from nasclustergui.keyvalue.prefixes.model import DifferenceKind, read_import_preview
from nasclustergui.keyvalue.prefixes.plans import plan_delete_prefix, plan_import
from nasclustergui.remote.keyvalue.types import printable


def export(command: KeyCommandContext, options: Namespace) -> Exit:
    """Export a prefix. An existing file is replaced."""
    path = Path(options.file)
    arguments = (command.location.full_key(options.prefix), command.cluster_name, options.revision)
    archive = command.run_query(_("Export"), prefix_queries.export_prefix, *arguments)
    written = archive_files.save_archive(path, archive)
    n = len(archive.unleased_keys)
    leased = len(archive.leased_keys)
    if archive.may_be_filtered:
        print_stderr(hidden_keys_warning())
    if options.json:
        result = {"file": str(path), "keys": n, "leased": leased, "revision": archive.revision, "bytes": written}
        print_json(result | {"may_be_incomplete": True} if archive.may_be_filtered else result)
        return Exit.OK
    text = ngettext("{n} key, {size}, in {file}", "{n} keys, {size}, in {file}", n)
    print_line(text.format(n=format_count(n), size=format_size(written), file=path))
    if leased:
        text = ngettext(
            "{n} key with a lease is listed in the file but will not be imported.",
            "{n} keys with leases are listed in the file but will not be imported.",
            leased,
        )
        text = command.location.choose_text(
            etcd=text,
            consul=ngettext(
                "{n} locked key is listed but cannot be imported.",
                "{n} locked keys are listed but cannot be imported.",
                leased,
            ),
        )
        print_stderr(text.format(n=format_count(leased)))
    return Exit.OK


def import_file(command: KeyCommandContext, options: Namespace) -> Exit:
    archive = archive_files.load_archive(Path(options.file))
    preview = command.run_query(
        _("Compare the file with {store}").format(store=command.location.label), read_import_preview, archive
    )
    if not any(preview.edits(options.delete_extra)) and not preview.invalid_values:
        # Not an error, so that an interrupted import can be repeated until it is complete.
        n = preview.unchanged_count
        extra = len(preview.differences_of_kind(DifferenceKind.REMOVED))
        text = ngettext(
            "{store} already contains the key in the file.", "{store} already contains all {n} keys in the file.", n
        )
        reason = preview.leased_keys_text() or text.format(n=format_count(n), store=command.location.label)
        return print_unchanged(options, reason, same=n, only_in_store=extra)
    name = Path(options.file).name
    backup = _backup_path(command, options, archive.prefix)
    plan = plan_import(preview, name, command.cluster_name, delete_extra=options.delete_extra, backup=backup)
    return command.run(plan)


def _backup_path(command: KeyCommandContext, options: Namespace, prefix: bytes) -> Path:
    if not options.backup:
        return archive_files.backup_folder() / archive_files.suggest_file_name(command.cluster_name, prefix)
    path = Path(os.path.abspath(options.backup))
    if path.exists():
        hint = _("A backup never overwrites a file. Choose another name.")
        raise InvalidInput(_("{file} already exists.").format(file=path), field="backup", hint=hint)
    return path


def delete(command: KeyCommandContext, options: Namespace) -> Exit:
    """Back up and delete a prefix, or delete the keys of an existing backup."""
    prefix = command.location.full_key(options.prefix)
    if options.backed_up:
        return _delete_as_backed_up(command, options, prefix)
    stats = command.run_query(_("Count the keys"), prefix_queries.read_prefix_stats, prefix)
    plan = plan_delete_prefix(stats, _backup_path(command, options, prefix), command.cluster_name)
    return command.run(plan)


def _delete_as_backed_up(command: KeyCommandContext, options: Namespace, prefix: bytes) -> Exit:
    path = Path(os.path.abspath(options.backed_up))
    archive = archive_files.load_archive(path)
    if archive.prefix != prefix:
        text = _("The backup {file} is for {other}, not for {prefix}.")
        text = text.format(file=path, other=printable(archive.prefix), prefix=options.prefix)
        raise InvalidInput(text, field="backup")
    plan = plan_delete_prefix(
        prefix_queries.prefix_stats(prefix, archive.all_keys, archive.revision, command.location),
        path,
        command.cluster_name,
    )
    without_backup_step = replace(plan, steps=plan.steps[1:])
    return command.run(without_backup_step)
