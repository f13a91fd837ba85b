"""Extracts the runtime requirements from requirements.lock, which also pins the development tools."""

from __future__ import annotations

import re
import tomllib

# `docker` requires pywin32 only for named pipes, which the application never opens. Some of its libraries need DLLs
# that Windows lacks.
UNUSED = frozenset({"pywin32"})
_NAME = re.compile(r"[A-Za-z0-9._-]+")


def runtime_requirements(lock: str, project: str, overrides: str = "") -> str:
    """Return the lock entries, with hashes, for the project's direct and indirect dependencies.

    Entries in `overrides` replace those of the same packages.
    """
    entries = _entries(lock)
    replacements = {_name(entry): entry for entry in _entries(overrides)}
    wanted = {_name(dependency) for dependency in tomllib.loads(project)["project"]["dependencies"]}
    if missing := wanted - {_name(entry) for entry in entries}:
        raise ValueError(f"requirements.lock lacks {', '.join(sorted(missing))}: renew it, see CONTRIBUTING.md")
    previous_count = -1
    while previous_count != len(wanted):
        previous_count = len(wanted)
        wanted |= {_name(entry) for entry in entries if _required_by(entry) & wanted} - UNUSED
    return "\n".join(replacements.get(_name(entry), entry) for entry in entries if _name(entry) in wanted) + "\n"


def _entries(lock: str) -> list[str]:
    return [entry.rstrip() for entry in re.split(r"\n(?=\S)", lock.replace("\r\n", "\n")) if _NAME.match(entry)]


def _required_by(entry: str) -> set[str]:
    """Return the packages listed after "# via"."""
    return {_name(line) for line in re.findall(r"^ +#(?: via)? +([\w.-]+)", entry, re.MULTILINE)}


def _name(text: str) -> str:
    match = _NAME.match(text)
    return re.sub(r"[-_.]+", "-", match[0]).lower() if match else ""
