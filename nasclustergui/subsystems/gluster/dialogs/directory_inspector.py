"""Inspect the brick directories on the nodes while the user is assigning disks."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.errors import NasError, NotRecorded
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPath, describe_path_problem, is_unusable
from nasclustergui.subsystems.gluster.dialogs.assessment import LayoutNote
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.ui.timers import single_shot_timer

DEBOUNCE_MS = 300  # wait until the user pauses typing
THEME_STATES = {Severity.CRITICAL: "critical", Severity.WARN: "warn"}

NodePath = tuple[str, str]  # node, path
BrickPathsByNode = Mapping[str, tuple[BrickPath, ...] | NasError]
InspectFunction = Callable[
    [Mapping[str, Sequence[str]], Callable[[BrickPathsByNode], object], Callable[[NasError], object]], object
]


class DirectoryInspector(QObject):
    """Inspects planned brick directories in the background and caches the results.

    Attributes:
        inspect_callback: Starts the query with `(paths, done, failed)` and returns at once. If it is None, nothing is
            checked.
        volumes: The pool's volumes, used to name the one that an old brick belongs to.

    Signals:
        changed: New results have arrived.
    """

    changed = Signal()

    def __init__(self, parent: QObject) -> None:
        super().__init__(parent)
        self.inspect_callback: InspectFunction | None = None
        self.volumes: tuple[Volume, ...] = ()
        self._wanted: tuple[NodePath, ...] = ()
        self._results: dict[NodePath, BrickPath] = {}
        self._node_errors: dict[str, NasError] = {}
        self._in_flight: frozenset[NodePath] = frozenset()
        self._timer = single_shot_timer(self, DEBOUNCE_MS, self._inspect_pending)

    def invalidate(self) -> None:
        """Discard the cached results and inspect the directories again."""
        self._results.clear()
        self._node_errors.clear()
        self._schedule()

    def set_paths(self, paths: Iterable[NodePath]) -> None:
        wanted = tuple(paths)
        if wanted != self._wanted:
            self._wanted = wanted
            self._schedule()

    def inspected_paths(self) -> list[BrickPath]:
        return [self._results[node_path] for node_path in self._wanted if node_path in self._results]

    def occupied_paths(self) -> list[BrickPath]:
        return [brick_path for brick_path in self.inspected_paths() if brick_path.has_old_content]

    def notes(self, set_aside: bool) -> list[LayoutNote]:
        """Return the notes about the directories. `set_aside` means that old directories will be renamed."""
        notes = [
            LayoutNote(
                "info", _("Could not inspect the directories on {node}: {reason}").format(node=node, reason=error)
            )
            for node, error in self._node_errors.items()
            if not isinstance(error, NotRecorded)
        ]
        if len(notes) < len(self._node_errors):
            notes.append(LayoutNote("info", _("On a live cluster, the directories are checked here.")))
        for brick_path in self.inspected_paths():
            issue = describe_path_problem(brick_path, self.volumes)
            if issue is not None and not (set_aside and brick_path.has_old_content):
                severity, description = issue
                notes.append(LayoutNote(THEME_STATES[severity], description))
        return notes

    def blocking_reason(self, force: bool, set_aside: bool) -> str:
        """Return what prevents creating the bricks in these directories, or ""."""
        if self._pending_paths():
            return _("Checking the directories on the nodes…")
        for brick_path in self.inspected_paths():
            issue = describe_path_problem(brick_path, self.volumes)
            if issue is None:
                continue
            if is_unusable(brick_path):
                _severity, description = issue
                return description
            if brick_path.needs_force and not force and not (set_aside and brick_path.has_old_content):
                text = _("{path} on {node} is itself a mount point; choose a subdirectory")
                if brick_path.has_old_content:
                    text = _("Old bricks found: rename them, reuse them or choose a different directory")
                return text.format(path=brick_path.path, node=brick_path.node)
        return ""

    def _pending_paths(self) -> list[NodePath]:
        if self.inspect_callback is None:
            return []
        return [
            (node, path)
            for node, path in self._wanted
            if (node, path) not in self._results and node not in self._node_errors
        ]

    def _schedule(self) -> None:
        if self._pending_paths():
            self._timer.start()

    def _inspect_pending(self) -> None:
        wanted = [node_path for node_path in self._pending_paths() if node_path not in self._in_flight]
        if self.inspect_callback is None or not wanted:
            return
        self._in_flight |= set(wanted)
        paths_by_node = group_by_key(wanted)
        on_result = partial(self._on_result, wanted)
        self.inspect_callback(paths_by_node, on_result, lambda error: on_result(dict.fromkeys(paths_by_node, error)))

    def _on_result(self, requested: Sequence[NodePath], paths_by_node: BrickPathsByNode) -> None:
        self._in_flight -= set(requested)
        for node, brick_paths in paths_by_node.items():
            if isinstance(brick_paths, NasError):
                self._node_errors[node] = brick_paths
            else:
                self._results.update({(brick_path.node, brick_path.path): brick_path for brick_path in brick_paths})
        self.changed.emit()
