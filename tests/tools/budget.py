"""Choose and order the parts with which CI fills its time after `./run test`."""

from collections.abc import Iterator, Sequence
from hashlib import sha256

from tests.tools import selection
from tests.tools.history import History
from tests.tools.parts import PART_GOAL_MINUTES, Part
from tests.tools.tiers import Tier
from tests.tools.time_limit import MIN_PARALLEL

RECENT_HOURS = 6  # before the newest commit
SHARE_OF_CHANGED = 0.75  # of the budget at most, so that the rotation goes on during large changes too
PARTS_PER_HOUR = 2  # by which the rotation advances with the time of the newest commit
NEED_INSTALLER_TOOLS = ("release", "windows")


def further_parts() -> list[Part]:
    """Return the parts that have tests which `./run test` leaves out."""
    in_default = selection.select_parts([])
    return [part for part in selection.select_parts(["all"]) if part not in in_default]


def select_for_budget(changed_files: Sequence[str], commit_time: float, seconds: float, history: History) -> list[Part]:
    """Return the parts in the order in which they get their chance: those that the changes concern, then the rest."""
    rotation = _rotate(list(_candidates(history)), commit_time)
    closeness = {part: selection.closeness(part, changed_files) for part in rotation}
    concerned = sorted(filter(closeness.get, rotation), key=lambda part: (not _is_broad(part), -closeness[part]))
    seconds_left = seconds * MIN_PARALLEL * SHARE_OF_CHANGED
    first = []
    for part in concerned:
        expected = history.expected_seconds(part)
        if expected <= min(seconds, seconds_left):
            first.append(part)
            seconds_left -= expected
    return first + [part for part in rotation if part not in first]


def _is_broad(part: Part) -> bool:
    """The extended unit and GUI tests cover every folder, so they would never be the closest."""
    return part.tier is Tier.EXTENDED and not part.needs_privileges


def _candidates(history: History) -> Iterator[Part]:
    """Yield each part with its long tests, or without them if it would take too long or need the installers' tools."""
    for part in further_parts():
        needs_tools = part.long_arguments or any(selection.matches_name(part, name) for name in NEED_INSTALLER_TOOLS)
        if not needs_tools and history.typical_seconds(part) <= PART_GOAL_MINUTES * 60:
            yield part
        elif part.tier is Tier.EXTENDED:
            yield part.short_form()


def _rotate(parts: list[Part], commit_time: float) -> list[Part]:
    """The order mixes the subsystems, and is the same for a commit on every machine."""
    mixed = sorted(parts, key=lambda part: sha256(part.name.encode()).digest())
    start = int(commit_time // 3600) * PARTS_PER_HOUR % max(len(mixed), 1)
    return mixed[start:] + mixed[:start]
