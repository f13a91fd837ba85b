"""Parsers for heal commands: launches, backlogs, entry lists, crawls and split-brain resolutions."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    PLAIN_FAILURE_PATTERN,
    GlusterResponse,
    plain_text_or_raise,
    raise_if_glusterd_down,
    rejection_error,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import find_all, optional_integer, optional_text, required_text

SPLIT_BRAIN_MARK = " - Is in split-brain"
HEALING_MARK = " - Possibly undergoing heal"
HEALED = re.compile(r"^Healed (.+?)\.?$|^GFID split-brain resolved for file (.+)$", re.MULTILINE)
NOT_HEALED = re.compile(r"^Healing (.+?) failed: ?(.+)$", re.MULTILINE)


@stored_as(entry_count="entries", pending_count="pending", split_brain_count="split_brain", healing_count="healing")
@dataclass(frozen=True)
class BrickHealInfo:
    """One brick in `heal VOLUME info [summary|split-brain]`. The counts are None if the brick is offline.

    Attributes:
        brick: Its name, such as "node1:/bricks/d1".
        connected: Whether its entries could be read.
        entry_count: The total. The other counts come from the summary or are counted in plain output.
        files: The (GFID, path) of each entry. The GFID is "" in plain output, and an unresolved path is "<gfid:…>".
    """

    brick: str
    connected: bool
    entry_count: int | None = None
    pending_count: int | None = None
    split_brain_count: int | None = None
    healing_count: int | None = None
    files: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True)
class HealCrawl:
    """One crawl of a self-heal daemon. `kind` is "INDEX" or "FULL"."""

    kind: str
    running: bool
    healed: int
    split_brain: int
    failed: int


def parse_launch(response: GlusterResponse) -> str:
    """Parse `heal VOLUME [full|enable|disable|granular-entry-heal …]` and return its message, which must report
    success.
    """
    output = plain_text_or_raise(response)
    if PLAIN_FAILURE_PATTERN.search(output):
        raise rejection_error(response)
    if "successful" not in output:
        raise unexpected_output_error(response, _("it reports neither success nor failure"))
    return output.strip()


def parse_heal_info(response: GlusterResponse) -> tuple[BrickHealInfo, ...]:
    """Parse the XML of `heal VOLUME info [summary|split-brain]`.

    The CLI prints nothing if a file name is not UTF-8. In that case, query without `--xml` and use
    `parse_heal_info_plain`.
    """
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return tuple(_parse_brick(element) for element in find_all(root, "healInfo/bricks/brick"))


def parse_heal_info_plain(response: GlusterResponse) -> tuple[BrickHealInfo, ...]:
    """Parse plain `heal VOLUME info` output. File names may contain any bytes, preserved by surrogateescape."""
    output = plain_text_or_raise(response)
    blocks = re.split(r"^Brick (?=\S+:/)", output, flags=re.MULTILINE)
    if len(blocks) < 2:
        raise (
            rejection_error(response)
            if PLAIN_FAILURE_PATTERN.search(output)
            else unexpected_output_error(response, _("it lists no bricks"))
        )
    with translate_parse_errors(response):
        return tuple(_parse_plain_brick(block.splitlines()) for block in blocks[1:])


def parse_heal_count(response: GlusterResponse) -> Mapping[str, int | None]:
    """Parse `heal VOLUME statistics heal-count [replica BRICK]` into a count per brick; None for an offline brick."""
    output = plain_text_or_raise(response)
    if "unsuccessful" in output:
        raise rejection_error(response)
    counts: dict[str, int | None] = {}
    brick = ""
    for line in output.splitlines():
        if line.startswith("Brick ") and ":/" in line:
            brick = line.removeprefix("Brick ").strip()
            counts[brick] = None
        elif brick and (match := re.match(r"Number of entries: (\d{1,15})\s*$", line)):
            counts[brick] = int(match[1])
    if not counts and "successful" not in output:
        raise unexpected_output_error(response, _("it lists no bricks"))
    return counts


class HealIndex(NamedTuple):
    """A brick's index of entries pending heal.

    Attributes:
        entry_count: None if the index is missing, for example because the disk is not mounted.
        xattr_markers: The entries' extended attributes, as printed by `commands.INDEX_SCRIPT`. Empty if getfattr is
            not installed. On a replica, "client-2:data:names" means that this brick holds changes that the volume's
            brick with ID client-2 lacks: "data" for contents or metadata, "names" for directory entries. Either field
            may be empty. On a disperse brick, "GFID=VERSION" gives the hexadecimal version of a file's fragment.
    """

    entry_count: int | None
    xattr_markers: frozenset[str] = frozenset()


def parse_indices(response: GlusterResponse, brick_count: int) -> tuple[HealIndex, ...]:
    """Parse the output of `heal_indices` for `brick_count` bricks."""
    lines = response.result.stdout.splitlines()
    if response.result.status:
        raise rejection_error(response)
    if len(lines) != brick_count or not all(re.fullmatch(r"(\d{1,15}|-)( [-\w:=]+)*", line) for line in lines):
        text = ngettext("expected {n} line", "expected {n} lines", brick_count)
        raise unexpected_output_error(response, text.format(n=brick_count))
    rows = (line.split(" ") for line in lines)
    return tuple(HealIndex(None if first == "-" else int(first), frozenset(marks)) for first, *marks in rows)


def parse_crawls(response: GlusterResponse) -> tuple[HealCrawl, ...]:
    """Parse `heal VOLUME statistics` into the recent crawls of each brick, oldest first."""
    output = plain_text_or_raise(response)
    if "unsuccessful" in output:
        raise rejection_error(response)
    return tuple(map(_parse_crawl, re.split(r"^Starting time of crawl", output, flags=re.MULTILINE)[1:]))


def require_split_brain_resolved(response: GlusterResponse) -> None:
    """Check the response to `heal VOLUME split-brain …`.

    If something failed and nothing was healed, the command counts as rejected whatever its exit status.
    """
    failure = NOT_HEALED.search(response.result.stdout)
    if response.result.status and failure:  # the preceding lines only list the attempts
        raise_if_glusterd_down(response)
        raise rejection_error(response, failure[0])
    output = plain_text_or_raise(response)
    if HEALED.search(output):
        return
    if failure or PLAIN_FAILURE_PATTERN.search(output):
        raise rejection_error(response)
    if "Number of healed entries" not in output:
        raise unexpected_output_error(response, _("it does not report what was healed"))


def _parse_brick(element: Element) -> BrickHealInfo:
    status = optional_text(element, "status")
    files = tuple((file.get("gfid", ""), file.text or "") for file in element.findall("file"))
    pending = optional_integer(element, "numberOfEntriesInHealPending")
    entries = optional_integer(element, "numberOfEntries")
    return BrickHealInfo(
        brick=required_text(element, "name"),
        connected=status == "Connected",
        entry_count=optional_integer(element, "totalNumberOfEntries") if entries is None else entries,
        pending_count=pending,
        split_brain_count=optional_integer(element, "numberOfEntriesInSplitBrain"),
        healing_count=optional_integer(element, "numberOfEntriesPossiblyHealing"),
        files=files,
    )


def _parse_plain_brick(lines: list[str]) -> BrickHealInfo:
    values = {key: value.strip() for key, colon, value in (line.partition(": ") for line in lines[1:]) if colon}
    total = values.get("Number of entries", values.get("Total Number of entries", "-"))
    rows = [
        line for line in lines[1:] if line.strip() and not re.match(r"(Status|(Total )?Number of entries.*): ", line)
    ]
    names = [row.removesuffix(SPLIT_BRAIN_MARK).removesuffix(HEALING_MARK).removesuffix(" ") for row in rows]
    known = total.isascii() and total.isdigit()
    return BrickHealInfo(
        brick=lines[0].strip(),
        connected=values.get("Status") == "Connected",
        entry_count=int(total) if known else None,
        split_brain_count=sum(row.endswith(SPLIT_BRAIN_MARK) for row in rows) if known else None,
        healing_count=sum(row.endswith(HEALING_MARK) for row in rows) if known else None,
        files=tuple(("", name) for name in names),
    )


def _parse_crawl(block: str) -> HealCrawl:
    def number(label: str) -> int:
        match = re.search(rf"{label}: (\d{{1,15}})", block)
        return int(match[1]) if match else 0

    kind = re.search(r"Type of crawl: (\S+)", block)
    return HealCrawl(
        kind=kind[1] if kind else "",
        running="Ending time of crawl" not in block,
        healed=number("entries healed"),
        split_brain=number("entries in split-brain"),
        failed=number("heal failed entries"),
    )
