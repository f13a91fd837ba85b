"""Option changes that the user has staged but not yet applied."""

import time
from collections.abc import Mapping
from dataclasses import dataclass

ROLLBACK_WINDOW_SECONDS = 120.0  # how long after a change was applied a failing plan may still roll it back


@dataclass(frozen=True)
class StagedChange:
    """A staged change of one option.

    Attributes:
        new_value: None to reset the option.
        old_value: The explicit value when the change was staged, None if there was none.
    """

    name: str
    new_value: str | None
    old_value: str | None


class StagedChanges(dict[str, StagedChange]):
    """Staged changes by option name, in the order in which they were entered."""

    def __init__(self) -> None:
        super().__init__()
        self._applied: dict[str, tuple[StagedChange, float]] = {}  # with the time at which each was seen as applied

    def stage(self, name: str, value: str | None, current: str | None) -> None:
        """Stage a change. `current` is the option's explicit value; setting the same value removes the change."""
        self.pop(name, None)
        self._applied.pop(name, None)
        if value != current:
            self[name] = StagedChange(name, value, current)

    def clear(self) -> None:
        self._applied.clear()
        super().clear()

    def reconcile(self, explicit: Mapping[str, str]) -> None:
        """Drop changes that have been applied, and stage again those that a failed plan rolled back."""
        now = time.monotonic()
        for edit in list(self.values()):
            if explicit.get(edit.name) == edit.new_value:
                self._applied[edit.name] = self.pop(edit.name), now
        for edit, applied_at in list(self._applied.values()):
            if now - applied_at > ROLLBACK_WINDOW_SECONDS:
                del self._applied[edit.name]
            elif explicit.get(edit.name) == edit.old_value:
                self.stage(edit.name, edit.new_value, edit.old_value)

    def conflicts(self, explicit: Mapping[str, str]) -> tuple[StagedChange, ...]:
        """Return the changes whose option someone else has modified since they were staged."""
        return tuple(edit for edit in self.values() if explicit.get(edit.name) != edit.old_value)

    def new_values(self) -> Mapping[str, str | None]:
        return {edit.name: edit.new_value for edit in self.values()}
