"""Decide which copies of an entry are right. In doubt, none is."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping

from nascluster_verify.model import CONTENT, FILE, METADATA, NAME, UNREADABLE, Copy, Mark, Verdict, suspect_since
from nascluster_verify.volumes import BrickSet

Values = Mapping[int, object]  # By the position of the brick


def judge(brick_set: BrickSet, copies: list[Copy], marks: list[Mark], source: int | None = None) -> Verdict:
    """Return the right bricks for each aspect that differs. `source` is the administrator's choice."""
    suspects = {position for position, mark in enumerate(marks) if mark}
    is_recent = any(copy.exists and copy.changed >= suspect_since(marks) for copy in copies)
    verdict: Verdict = {}

    def decide(aspect: str, values: Values, blank: Collection[int] = (), damaged: Collection[int] = ()) -> None:
        if len(set(values.values())) < 2:
            return
        if source is None:
            verdict[aspect] = _vote(values, suspects, blank, damaged, is_recent=is_recent)
        else:
            verdict[aspect] = [position for position in values if values[position] == values.get(source)]

    everyone = dict(enumerate(copies))
    absent = [position for position, copy in everyone.items() if not copy.exists]
    decide(NAME, {position: copy.identity for position, copy in everyone.items()}, blank=absent)
    if NAME in verdict and source is None and _has_lost_removal(copies, marks):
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
    if NAME in verdict and any(copy.exists and not copy.gfid for copy in holders.values()):
        verdict[NAME] = []  # GlusterFS cannot heal from an entry that it does not know.
    return {aspect: [] for aspect in verdict} if brick_set.is_dispersed else verdict


def _has_lost_removal(copies: list[Copy], marks: list[Mark]) -> bool:
    """Return whether only suspect bricks have a name, and a trusted majority changed its directory since the marks."""
    trusted = [copy for position, copy in enumerate(copies) if not marks[position]]
    return 2 * len(trusted) > len(copies) and all(
        not copy.exists and copy.changed >= suspect_since(marks) for copy in trusted
    )


def wrong_positions(brick_set: BrickSet, verdict: Verdict, aspect: str) -> set[int]:
    voters = brick_set.data_positions if aspect == CONTENT else range(len(brick_set.bricks))
    return set(voters).difference(verdict.get(aspect, voters))


def replaced_positions(brick_set: BrickSet, verdict: Verdict) -> set[int]:
    return {position for aspect in verdict for position in wrong_positions(brick_set, verdict, aspect)}


def _vote(
    values: Values, suspects: set[int], blank: Collection[int], damaged: Collection[int], *, is_recent: bool
) -> list[int]:
    """Return the winners. `blank` copies are missing, empty or all zeros; `is_recent` if the marks may explain it."""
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
    return winners if (has_majority or is_recent) and not is_outnumbered else []
