"""Decide which copy wins. This is done here, from the displayed copies, so that the result matches the preview."""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind

# kinds in which the content of the losing copies is overwritten
CONTENT_KINDS = frozenset({SplitBrainKind.DATA, SplitBrainKind.DATA_AND_METADATA, SplitBrainKind.GFID})
METADATA_KINDS = frozenset({SplitBrainKind.METADATA, SplitBrainKind.ENTRY_AND_METADATA})


class ResolutionPolicy(StrEnum):
    """How the winning copy is selected. The values are GlusterFS's policy names."""

    BIGGER_FILE = "bigger-file"
    LATEST_MTIME = "latest-mtime"
    SOURCE_BRICK = "source-brick"


@dataclass(frozen=True)
class Resolution:
    """The result of applying a policy to one entry.

    Attributes:
        winner: The copy that replaces all others; None if the policy can't decide.
        losers: The copies that are replaced.
        merges_entries: Whether the entries of all copies of a directory are merged, so that nothing is lost.
        unresolved_reason: Why there is no winner, as a sentence.
    """

    entry: SplitBrainEntry
    winner: BrickCopy | None = None
    losers: tuple[BrickCopy, ...] = ()
    merges_entries: bool = False
    unresolved_reason: str = ""

    @property
    def loses_content(self) -> bool:
        return self.winner is not None and not self.merges_entries and self.entry.kind in CONTENT_KINDS


def decide(entry: SplitBrainEntry, policy: ResolutionPolicy, brick: str = "") -> Resolution:
    """Select the winner by this policy. `brick` names the source for the source-brick policy."""
    if reason := _blocker(entry):
        return Resolution(entry, unresolved_reason=reason)
    if entry.kind is SplitBrainKind.ENTRY:
        existing = [copy for copy in entry.copies if copy.exists]
        return Resolution(entry, existing[0], tuple(existing[1:]), merges_entries=True)
    if policy is ResolutionPolicy.SOURCE_BRICK:
        return _decide_by_brick(entry, brick)
    if entry.kind in METADATA_KINDS:
        return Resolution(
            entry, unresolved_reason=_("Only the owner, permissions or attributes differ. Select a source brick.")
        )
    candidates = [copy for copy in entry.copies if copy.exists and not copy.arbiter]
    if policy is ResolutionPolicy.BIGGER_FILE:
        if entry.type is not FileType.FILE:
            return Resolution(entry, unresolved_reason=_("Only files can be compared by size. Select a source brick."))
        return _decide_by_largest(entry, candidates, lambda copy: copy.size, _("The copies have the same size."))
    return _decide_by_largest(
        entry, candidates, lambda copy: copy.mtime_ns, _("The copies have the same modification time.")
    )


def decide_all(entries: Sequence[SplitBrainEntry], policy: ResolutionPolicy, brick: str = "") -> tuple[Resolution, ...]:
    """Decide for entries that are resolved together. A directory can be merged once its name conflicts are decided."""
    decisions = [decide(entry, policy, brick) for entry in entries]
    names = (
        decision.entry.path for decision in decisions if decision.winner and decision.entry.kind is SplitBrainKind.GFID
    )
    decided = Counter(path.rsplit("/", 1)[0] or "/" for path in names)
    return tuple(_require_conflicts_decided(decision, decided[decision.entry.path]) for decision in decisions)


def losers_by_node(decisions: Sequence[Resolution]) -> dict[str, list[BrickCopy]]:
    """Return the copies whose content would be overwritten, by node."""
    overwritten = (copy for decision in decisions if decision.loses_content for copy in decision.losers)
    return group_by_key((copy.node, copy) for copy in overwritten if not copy.arbiter)


def _require_conflicts_decided(decision: Resolution, decided: int) -> Resolution:
    """Withdraw a directory's decision while it has undecided name conflicts. GlusterFS would say "not permitted"."""
    undecided = decision.entry.name_conflict_count - decided
    if (
        decision.winner is None
        or decision.entry.kind not in (SplitBrainKind.ENTRY, SplitBrainKind.ENTRY_AND_METADATA)
        or undecided <= 0
    ):
        return decision
    text = ngettext(
        "{n} entry in this directory has a GFID or file type mismatch. Resolve it first.",
        "{n} entries in this directory have a GFID or file type mismatch. Resolve them first.",
        undecided,
    )
    return Resolution(decision.entry, unresolved_reason=text.format(n=undecided))


def _blocker(entry: SplitBrainEntry) -> str:
    if unread := next((copy for copy in entry.copies if copy.read_error), None):
        text = _("The copy on {brick} cannot be read: {reason}")
        return text.format(brick=unread.brick, reason=unread.read_error)
    if down := next((copy.brick for copy in entry.copies if copy.brick_offline), ""):
        return _("{brick} is offline, so its copies cannot be replaced now.").format(brick=down)
    if entry.kind is SplitBrainKind.TYPE:
        return _("The copies have different file types. GlusterFS cannot resolve this; move one of them away manually.")
    if entry.kind is SplitBrainKind.UNCLEAR:
        return _("The copies do not mark each other as outdated. Refresh the list.")
    if entry.kind is not SplitBrainKind.GFID and any(not copy.exists for copy in entry.copies):
        return _("A brick has no copy of this entry. A heal may still be in progress.")
    return ""


def _decide_by_brick(entry: SplitBrainEntry, brick: str) -> Resolution:
    winner = entry.copy_on(brick)
    if not brick:
        return Resolution(entry, unresolved_reason=_("Select the source brick."))
    if winner is None:
        return Resolution(entry, unresolved_reason=_("{brick} is not in this entry's set.").format(brick=brick))
    if not winner.exists:
        return Resolution(entry, unresolved_reason=_("{brick} has no copy of this entry.").format(brick=brick))
    if winner.arbiter and entry.kind in CONTENT_KINDS:
        return Resolution(
            entry, unresolved_reason=_("{brick} is an arbiter and stores no file contents.").format(brick=brick)
        )
    return _resolution_with(entry, winner)


def _decide_by_largest(
    entry: SplitBrainEntry, copies: Sequence[BrickCopy], key: Callable[[BrickCopy], int], tie_reason: str
) -> Resolution:
    ordered = sorted(copies, key=key, reverse=True)
    if not ordered:
        return Resolution(entry, unresolved_reason=_("No brick has a copy with content."))
    if len(ordered) > 1 and key(ordered[0]) == key(ordered[1]):
        return Resolution(entry, unresolved_reason=_("{reason} Select a source brick.").format(reason=tie_reason))
    return _resolution_with(entry, ordered[0])


def _resolution_with(entry: SplitBrainEntry, winner: BrickCopy) -> Resolution:
    return Resolution(entry, winner, tuple(copy for copy in entry.copies if copy is not winner and copy.exists))
