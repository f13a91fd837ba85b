"""Show the one status of each object in the tables and the JSON data of commands."""

from argparse import Namespace
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.objects import ClusterObject
from nasclustergui.core.units import DASH


@dataclass(frozen=True)
class ObjectHealth:
    """The objects by path, with the status that the window would show, and the faults behind it."""

    objects: Mapping[str, ClusterObject] = field(default_factory=dict)
    statuses: ObjectStatuses = NO_FAULTS

    def with_parts(self, own_statuses: Mapping[str, Sequence[str]]) -> ObjectHealth:
        """Add rows that have no detail page, such as a service on one node, with their own state and label by path."""
        parts = {
            path: ClusterObject(
                path,
                name="",
                category="",
                icon="",
                open_action_id="",
                status=self.statuses.status_of(path, *own[:2])[:2],
            )
            for path, own in own_statuses.items()
        }
        return ObjectHealth({**self.objects, **parts}, self.statuses)

    def json_of(self, path: str) -> dict[str, Any]:
        """Return the value of the field "health"."""
        item = self.objects.get(path)
        if item is not None and item.json_state:
            item = item._replace(status=self.statuses.status_of(path, item.json_state))
        return {
            "state": str(item.display_state) if item and item.status else "unknown",
            "problems": [
                {"key": fault.problem_key, "title": fault.title} for fault in self.statuses.faults.get(path, ())
            ],
        }

    def add_to_json(self, items: Sequence[Mapping[str, Any]], paths: Sequence[str]) -> list[dict[str, Any]]:
        """Add "health" to each item that is an object."""
        return [
            {**item, "health": self.json_of(path)} if path in self.objects else dict(item)
            for item, path in zip(items, paths, strict=True)
        ]

    def add_to_table(self, table: Sequence[tuple[str, ...]], paths: Sequence[str]) -> list[tuple[str, ...]]:
        """If objects have problems, correct their Status column, and name the worst problem of each in a new column."""
        header, *rows = table
        if not any(path in self.statuses.faults for path in paths):
            return list(table)
        lines = [(*header, _("Problem"))]
        for row, path in zip(rows, paths, strict=True):
            cells = [*row, DASH]
            if faults := self.statuses.faults.get(path):
                cells[-1] = f"{faults[0].label}: {faults[0].title}"
                if _("Status") in header and path in self.objects:
                    cells[header.index(_("Status"))] = self.objects[path].status[1]
                    cells[-1] = faults[0].title
                elif _("Status") in header and cells[header.index(_("Status"))] == _("Healthy"):
                    cells[header.index(_("Status"))] = faults[0].label
            lines.append(tuple(cells))
        return lines


UNASSESSED = ObjectHealth()


def assess_health(options: Namespace, subsystem_id: str, state: object) -> ObjectHealth:
    """Probe the endpoints of a subsystem that has just been read, and return the status of its objects.

    That needs the layers above the subsystems, so `cli.session.run_handler` passes the function in the options.
    """
    health: ObjectHealth = options.assess_health(subsystem_id, state) if "assess_health" in options else UNASSESSED
    return health
