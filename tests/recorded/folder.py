"""Reads a folder of recorded commands.

NAME.xml or NAME.out holds a command's output, INDEX.tsv lists the commands, and NAME.txt describes each one:

    command: gluster --mode=script --xml volume info
    node: node1
    exit: 0
    seconds: 0.02
    stderr:
    … the rest of the file
"""

import csv
import shlex
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core.command import Command, Result

OUTPUTS = (".xml", ".out", ".stdout", ".json")


@dataclass(frozen=True)
class Recording:
    """A recorded command and its result. `listed` is its row in INDEX.tsv, or {}."""

    name: str
    command: Command
    result: Result
    node: str
    listed: dict[str, str]


def recordings(folder: Path) -> Iterator[Recording]:
    """Yield the folder's recordings in the order of INDEX.tsv, then the unlisted ones by name."""
    index = _index(folder)
    found = {path.stem for path in folder.iterdir() if path.suffix in (".txt", *OUTPUTS)}
    for name in (*(name for name in index if name in found), *sorted(found - index.keys())):
        yield _recording(folder, name, index.get(name, {}))


def recording(folder: Path, name: str) -> Recording:
    """Return the recording with that name. Raises FileNotFoundError."""
    if not any((folder / f"{name}{suffix}").exists() for suffix in (".txt", *OUTPUTS)):
        raise FileNotFoundError(folder / name)
    return _recording(folder, name, {})


def _index(folder: Path) -> dict[str, dict[str, str]]:
    path = folder / "INDEX.tsv"
    if not path.exists():
        return {}
    lines = _read(path).splitlines()
    rows = csv.DictReader(lines, delimiter="\t", quoting=csv.QUOTE_NONE)
    return {row["name"]: {k: v or "" for k, v in row.items() if k} for row in rows if row.get("name")}


def _recording(folder: Path, name: str, listed: dict[str, str]) -> Recording:
    header, stderr = _facts(folder / f"{name}.txt")
    line = header.get("command") or listed.get("command", "")
    status = header.get("exit") or listed.get("exit") or "0"
    output = next((p for p in (folder / f"{name}{suffix}" for suffix in OUTPUTS) if p.exists()), None)
    result = Result(
        status=int(status) if status.lstrip("-").isdigit() else 1,
        stdout=_read(output) if output else "",
        stderr=stderr,
    )
    return Recording(name, Command(words(line)), result, header.get("node", "gluster"), listed)


def _facts(path: Path) -> tuple[dict[str, str], str]:
    """Parse a NAME.txt file into its header values and the stderr after them."""
    if not path.exists():
        return {}, ""
    head, __, stderr = _read(path).partition("\nstderr:")
    pairs = (line.partition(":") for line in head.splitlines())
    return {key.strip(): value.strip() for key, colon, value in pairs if colon}, stderr.removeprefix("\n")


def words(line: str) -> tuple[str, ...]:
    """Split a command line into arguments. For a sentence that quotes a gluster command, return that command's."""
    try:
        found = shlex.split(line)
    except ValueError:
        found = line.split()
    quoted = next((word for word in found if word.startswith("gluster ")), "")
    if quoted and "gluster" not in found:
        found = quoted.split()
    if "gluster" in found:
        found = found[found.index("gluster") :]
    return tuple(found) or ("",)


def _read(path: Path) -> str:
    return path.read_bytes().decode("utf-8", "surrogateescape")
