"""Decide which copies of an entry are right. In doubt, none is."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping

from nascluster_verify.clock import is_in_future
from nascluster_verify.model import (
    CONTENT,
    FILE,
    METADATA,
    NAME,
    UNREADABLE,
    Copy,
    Difference,
    Mark,
    Verdict,
    has_unreadable_copy,
    suspect_since,
)
from nascluster_verify.volumes import BrickSet

Values = Mapping[int, object]  # By the position of the brick


def explaining_marks(copies: list[Copy], marks: list[Mark], known: Difference | None = None) -> list[int]:
    """Return the positions of the bricks whose marks can explain a difference. `known` is an earlier finding of it.

    A mark explains neither what was found before it, nor an entry that has not changed since.
    What has once been left to the administrator stays so, whatever clients do in the meantime.
    """
    times = [copy.changed if copy.exists else copy.moved for copy in copies]
    return [
        position
        for position, mark in enumerate(marks)
        if any(_is_within(mark, time) for time in times)
        and (known is None or (known.is_decided and position in known.explained))
    ]


def judge(
    brick_set: BrickSet,
    copies: list[Copy],
    marks: list[Mark],
    source: int | None = None,
    known: Difference | None = None,
) -> Verdict:
    """Return the right bricks for each aspect that differs. `source` is the administrator's choice."""
    suspects = {position for position, mark in enumerate(marks) if mark}
    explained = explaining_marks(copies, marks, known)
    verdict: Verdict = {}

    def decide(aspect: str, values: Values, blank: Collection[int] = (), damaged: Collection[int] = ()) -> None:
        if len(set(values.values())) < 2:
            return
        if source is None:
            verdict[aspect] = _vote(values, suspects, blank, damaged, explained)
        else:
            verdict[aspect] = [position for position in values if values[position] == values.get(source)]

    everyone = dict(enumerate(copies))
    absent = [position for position, copy in everyone.items() if not copy.exists]
    unreadable = [position for position, copy in everyone.items() if copy.kind == UNREADABLE]
    decide(NAME, {position: copy.identity for position, copy in everyone.items()}, blank=absent, damaged=unreadable)
    if NAME in verdict and source is None and _has_lost_removal(copies, marks, explained):
        verdict[NAME] = absent
    holders = {position: copies[position] for position in verdict.get(NAME, everyone)}
    decide(METADATA, {position: copy.metadata for position, copy in holders.items()})
    if any(copy.kind == FILE for copy in holders.values()):
        files = {position: copy for position, copy in holders.items() if position in brick_set.data_positions}
        decide(
            CONTENT,
            {position: copy.content for position, copy in files.items()},
            blank=[position for position, copy in files.items() if copy.is_blank],
            damaged=[position for position, copy in files.items() if copy.is_damaged],
        )
        if all(copies[position].checksum == UNREADABLE for position in verdict.get(CONTENT, files)):
            verdict[CONTENT] = []  # Also if only the arbiter has the file
    if (NAME in verdict or unreadable) and any(copy.exists and not copy.gfid for copy in holders.values()):
        verdict[NAME] = []  # GlusterFS cannot heal from an entry that it does not know.
    return {aspect: [] for aspect in verdict} if brick_set.is_dispersed else verdict


def _is_within(mark: Mark, time: float) -> bool:
    """Return whether the brick may have lost a change of that time. A time that is unknown proves nothing."""
    return 0 < suspect_since([mark]) <= time and not is_in_future(time)


def _is_newer(copy: Copy, mark: Mark) -> bool:
    """Return whether a suspect brick's own entry is from the time of its mark. One clock needs no margin."""
    return _is_within(mark, copy.oldest_time) and copy.oldest_time >= float(mark["since"])


def _has_lost_removal(copies: list[Copy], marks: list[Mark], explained: Collection[int]) -> bool:
    """Return whether only suspect bricks have a name, and it must have left a trusted majority since their marks.

    A changed directory is not enough, since any other name may have changed it. The entry must also be newer than
    the marks, or have been given another name since.
    """
    trusted = [copy for position, copy in enumerate(copies) if not marks[position]]
    if 2 * len(trusted) <= len(copies) or any(copy.exists for copy in trusted) or has_unreadable_copy(copies):
        return False
    return all(
        position in explained
        and _is_within(marks[position], other.changed)
        and (_is_newer(copy, marks[position]) or _is_within(marks[position], other.moved))
        for position, copy in enumerate(copies)
        if copy.exists
        for other in trusted
    )


def withhold_partial_removals(differences: Mapping[str, Difference]) -> None:
    """Leave all of a directory to the administrator if some of it is: it was then not deleted as a whole."""
    names = {path: item for path, item in differences.items() if NAME in item.verdict}

    def top_of(path: str) -> str:
        parent = path.rpartition("/")[0]
        while parent in names:
            path = parent
            parent = path.rpartition("/")[0]
        return path

    undecided = {top_of(path) for path, item in names.items() if not item.is_decided}
    for path, item in names.items():
        is_removal = any(not item.copies[position].exists for position in item.verdict[NAME])
        if is_removal and top_of(path) in undecided:
            item.verdict = {NAME: []}


def is_repaired_automatically(brick_set: BrickSet, difference: Difference, marks: list[Mark]) -> bool:
    """Return whether every wrong copy can be saved, and is explained by the mark of its own brick."""
    return difference.is_decided and all(
        marks[position] and position in difference.explained and difference.copies[position].checksum != UNREADABLE
        for position in replaced_positions(brick_set, difference.verdict)
    )


def wrong_positions(brick_set: BrickSet, verdict: Verdict, aspect: str) -> set[int]:
    voters = brick_set.data_positions if aspect == CONTENT else range(len(brick_set.bricks))
    return set(voters).difference(verdict.get(aspect, voters))


def replaced_positions(brick_set: BrickSet, verdict: Verdict) -> set[int]:
    return {position for aspect in verdict for position in wrong_positions(brick_set, verdict, aspect)}


def _vote(
    values: Values, suspects: set[int], blank: Collection[int], damaged: Collection[int], explained: Collection[int]
) -> list[int]:
    """Return the winners. `blank` copies are missing, empty or all zeros, and marks account for `explained`."""
    intact = {position: value for position, value in values.items() if position not in damaged}
    trusted = [value for position, value in intact.items() if position not in suspects]
    substantial = Counter(value for position, value in values.items() if position not in blank)
    if trusted:
        winner, votes = Counter(trusted).most_common(1)[0]
        if 2 * votes <= len(trusted):
            return []
    elif len(substantial) == 1:
        # Bricks that lose the same write agree with each other, so their majority proves nothing.
        (winner,) = substantial
    else:
        return []
    winners = [position for position, value in intact.items() if value == winner]
    # This also keeps any number of blank copies from replacing one that has data.
    is_outnumbered = substantial[winner] < max(substantial.values(), default=0)
    has_majority = 2 * len(winners) > len(intact)
    is_explained = all(position in winners or position in explained for position in intact)
    return winners if (has_majority or is_explained) and not is_outnumbered else []
