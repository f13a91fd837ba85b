"""Extracts the runtime requirements from requirements.lock, which also pins the development tools."""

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
    replacements = {package_name(entry): entry for entry in _entries(overrides)}
    wanted = direct_dependencies(project)
    if missing := wanted - {package_name(entry) for entry in entries}:
        raise ValueError(f"requirements.lock lacks {', '.join(sorted(missing))}: renew it, see CONTRIBUTING.md")
    previous_count = -1
    while previous_count != len(wanted):
        previous_count = len(wanted)
        wanted |= {package_name(entry) for entry in entries if _required_by(entry) & wanted} - UNUSED
    kept = (replacements.get(package_name(entry), entry) for entry in entries if package_name(entry) in wanted)
    return "\n".join(kept) + "\n"


def direct_dependencies(project: str) -> set[str]:
    """Return the names of the packages that the text of a pyproject.toml requires."""
    return {package_name(dependency) for dependency in tomllib.loads(project)["project"]["dependencies"]}


def _entries(lock: str) -> list[str]:
    return [entry.rstrip() for entry in re.split(r"\n(?=\S)", lock.replace("\r\n", "\n")) if _NAME.match(entry)]


def _required_by(entry: str) -> set[str]:
    """Return the packages listed after "# via"."""
    return {package_name(line) for line in re.findall(r"^ +#(?: via)? +([\w.-]+)", entry, re.MULTILINE)}


def package_name(text: str) -> str:
    """Return the normalised name with which a requirement begins."""
    match = _NAME.match(text)
    return re.sub(r"[-_.]+", "-", match[0]).lower() if match else ""
