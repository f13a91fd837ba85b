"""Ask systemd how it would load units at the next boot, with the dependencies that it adds by itself."""

import re
from collections.abc import Iterable, Mapping, Sequence

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node

UnitProperties = Mapping[str, Sequence[str]]  # by the tags of next_start_graph.sh

# Units that always exist, and helpers that need only the device of the mount that requires them.
_IGNORED_UNITS = re.compile(r"-\.mount|.*\.slice|systemd-(fsck|growfs|makefs|pcrfs|quotacheck)[-@.].*")
CRYPTSETUP_PREFIX = "systemd-cryptsetup@"


class UnitGraph:
    """A node's units, read on demand. Each command also reads all other units that are known to be required."""

    def __init__(self, node: Node, roots: Iterable[str], job: Job) -> None:
        self._node = node
        self._job = job
        self._known = set(roots)
        self._units: dict[str, UnitProperties] = {}

    def properties(self, unit: str) -> UnitProperties:
        """Return what systemd says about the unit. "Name" is absent if it did not load it. Raises NasError."""
        if unit not in self._units:
            self._read(sorted({unit, *self._known} - set(self._units)))
        return self._units[unit]

    def _read(self, names: Sequence[str]) -> None:
        script = load_compact_script("reboot", "analyze.sh", "next_start_graph.sh")
        units: dict[str, dict[str, list[str]]] = {}
        for tag, lines in run_tagged_script(self._node, self._job, script, *names).items():
            for line in dict.fromkeys(lines):
                unit, _space, value = line.partition(" ")
                units.setdefault(unit, {}).setdefault(tag, []).append(value)
        units |= {alias: properties for properties in units.values() for alias in properties.get("Name", ())}
        for name in names:
            self._units[name] = units.get(name, {})
            self._known.update(
                unit
                for unit in required_units(self._units[name])
                if not unit.endswith(".device") and not unit.startswith(CRYPTSETUP_PREFIX)
            )


def required_units(properties: UnitProperties) -> list[str]:
    units = {unit for key in ("Requires", "Requisite", "BindsTo") for unit in properties.get(key, ())}
    return sorted(unit for unit in units if not _IGNORED_UNITS.fullmatch(unit))


def unescape_unit_name(name: str) -> str:
    """Reverse systemd-escape."""
    escaped = name.replace("-", "/").encode()
    return re.sub(rb"\\x([0-9a-f]{2})", lambda match: bytes([int(match[1], 16)]), escaped).decode(errors="replace")
