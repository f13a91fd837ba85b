"""Configuration drift: differences between the desired state, the file on a node and the running service."""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable
from typing import NamedTuple

from nasclustergui.core.events import Action, Severity
from nasclustergui.core.plan import Plan
from nasclustergui.core.stored import stored_as

DriftPlanner = Callable[[str], Plan]  # Takes the cluster's name. Raises NasError if the change is not possible now.


class DriftIgnoreEntry(NamedTuple):
    """A decision to ignore a drift. The drift is reported again if its `values` change."""

    by: str  # The administrator who ignored it.
    at: float  # Unix time.
    reason: str
    values: tuple[str, ...] = ()


@stored_as(
    first_seen_at="since",
    adopt_plan_factory="adopt",
    enforce_plan_factory="enforce",
    ignore_entry="ignored",
    setting="what",
    desired_value="wanted",
    file_value="file",
    running_value="running",
    explanation="why",
)
class Drift(NamedTuple):
    """A setting on a node that differs from the desired state.

    Attributes:
        key: A stable identifier that starts with the subsystem's ID.
        setting: The setting or file, such as "haproxy.cfg".
        desired_value: A short form of the desired value, or "".
        file_value: A short form of the value on disk, or "".
        running_value: A short form of the running value, or "".
        explanation: Why the difference matters.
        enforce_plan_factory: Plans a change to the desired state, or None if that is not possible.
        adopt_plan_factory: Plans making this node's value the desired state, or None if that is not possible.
        repair_action: Opens another part of the application that can fix it.
        first_seen_at: The Unix time when it was first seen, or None if that is not tracked.
    """

    key: str
    setting: str
    node: str = ""
    desired_value: str = ""
    file_value: str = ""
    running_value: str = ""
    explanation: str = ""
    severity: Severity = Severity.WARN
    enforce_plan_factory: DriftPlanner | None = None
    adopt_plan_factory: DriftPlanner | None = None
    repair_action: Action | None = None
    first_seen_at: float | None = None
    ignore_entry: DriftIgnoreEntry | None = None

    @property
    def name(self) -> str:
        return ", ".join(filter(None, (self.setting, self.node)))

    @property
    def values(self) -> tuple[str, ...]:
        return self.desired_value, self.file_value, self.running_value


def most_common[H: Hashable](values: Iterable[H]) -> H:
    """Return the most common value, or the first one in a tie."""
    return Counter(values).most_common(1)[0][0]
