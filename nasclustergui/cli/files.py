"""Commands that only use files on this workstation: `audit verify|list` and `profile …`."""

import os
from argparse import Namespace
from pathlib import Path
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core import profile_validation
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.local import profile_edit, profiles
from nasclustergui.local.audit_reader import read_latest_entries, verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profiles import selected_profile_file
from nasclustergui.session.profile_driver import parse_profile_edit


def audit(options: Namespace) -> Exit:
    path = Path(options.file) if options.file else audit_file()
    if options.file and not os.path.exists(path):
        raise InvalidInput(_("The file {file} does not exist.").format(file=path), field="file")
    if options.operation == "list":
        return _show_audit_entries(path, options)
    verification = verify_log(path)
    if options.json:
        data = {
            "file": str(path),
            "intact": verification.intact,
            "entries": verification.entry_count,
            "repaired": verification.repaired_count,
        }
        print_json(data | {"broken_line": verification.broken_line, "reason": verification.reason})
    elif verification.intact:
        n = verification.entry_count
        print_line(ngettext("{file}: {n} entry, intact.", "{file}: {n} entries, intact.", n).format(file=path, n=n))
        if verification.repaired_count:
            text = ngettext(
                "{n} line was truncated by a crash, which is noted in the log.",
                "{n} lines were truncated by a crash, which is noted in the log.",
                verification.repaired_count,
            )
            print_line(text.format(n=verification.repaired_count))
    else:
        print_line(
            _("{file}: line {line}: {reason}").format(
                file=path, line=verification.broken_line, reason=verification.reason
            )
        )
    return Exit.OK if verification.intact else Exit.FAILED


def _show_audit_entries(path: Path, options: Namespace) -> Exit:
    name = options.cluster
    if name.endswith(".toml") or os.sep in name:
        name = profiles.load_profile(profiles.find_profile(name)).name
    entries = read_latest_entries(path, max(options.number, 0), name)
    if options.json:
        print_json(list(entries))
    else:
        for entry in entries:
            print_line(_format_entry(entry), keep_nbsp=True)
    return Exit.OK


def _format_entry(entry: dict[str, Any]) -> str:
    author = entry.get("who")
    user = author.get("user", "") if isinstance(author, dict) else ""
    summary = f"$ {entry['command']}" if entry.get("command") else str(entry.get("title", ""))
    marks = [_("undo")] if entry.get("undo") else []
    outcome = str(entry.get("outcome", ""))
    parts = (entry.get("local", ""), user, entry.get("cluster", ""), entry.get("node", ""), entry.get("kind", ""))
    return "  ".join(str(part) for part in (*parts, *marks, outcome, summary) if part)


def profile(options: Namespace) -> Exit:
    if "words" in options:
        profile_edit.edit_profile_file(
            selected_profile_file(options.cluster), parse_profile_edit((options.operation, *options.words))
        )
        return Exit.OK
    return _list_profiles(options) if options.operation == "list" else _check_profile(Path(options.file), options)


def _check_profile(path: Path, options: Namespace) -> Exit:
    loaded = profiles.read_profile(path)
    errors = profile_validation.profile_errors(loaded)
    if options.json:
        problems = [{"field": error.field, "error": str(error), "hint": error.hint} for error in errors]
        print_json({"file": str(path), "cluster": loaded.name, "nodes": len(loaded.nodes), "problems": problems})
    elif not errors:
        n = len(loaded.nodes)
        text = ngettext("{file}: {cluster}, {n} node, no problems.", "{file}: {cluster}, {n} nodes, no problems.", n)
        print_line(text.format(file=path, cluster=loaded.name, n=n))
    else:
        for problem in errors:
            print_line(f"{path}: {problem.field}: {problem.message_with_hint}")
    return Exit.INVALID if errors else Exit.OK


def _list_profiles(options: Namespace) -> Exit:
    stored = profiles.list_profiles()
    rows = [
        (entry.profile.name if entry.profile else "", str(entry.path), str(entry.error) if entry.error else "")
        for entry in stored
    ]
    data = [{"file": file, "cluster": name or None, "error": error or None} for name, file, error in rows]
    return print_result(options, data, [(_("Cluster"), _("File"), _("Problem")), *rows])
