"""Read pending heal entries, crawl statistics and node probes. Call from worker threads."""

import re
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import Script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.heal import HEALING_MARK, SPLIT_BRAIN_MARK, parse_heal_info
from nasclustergui.subsystems.gluster.commands.response import (
    PLAIN_FAILURE_PATTERN,
    GlusterResponse,
    plain_text_or_raise,
    rejection_error,
    unexpected_output_error,
)
from nasclustergui.subsystems.gluster.heal.model import (
    CrawlStatistics,
    EntryKind,
    EntryState,
    HealEntry,
    HealEntryList,
    HealProbeResult,
)
from nasclustergui.subsystems.gluster.heal.probing import parse_probe, probe_command
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel
from nasclustergui.subsystems.gluster.split_brain.gfid_paths import resolve_gfids

ListedEntry = tuple[str, EntryState]  # (name as reported by GlusterFS, state)
# brick → (status as reported by GlusterFS, entries or None if not reported)
Listing = dict[str, tuple[str, list[ListedEntry] | None]]

BRICK_HEADER = re.compile(r"^Brick (?=\S+:/)", re.MULTILINE)
BRICK_FOOTER = re.compile(r"^Status: (?P<status>.*)\nNumber of entries: (?P<count>\d{1,15}|-)\s*\Z", re.MULTILINE)
CRAWL_HEADER = re.compile(r"(?=^Crawl statistics for brick no|^Starting time of crawl)", re.MULTILINE)

# `find` prints each name again, NUL-terminated, so that parsing doesn't depend on the order or the characters of the
# names.
KIND_SCRIPT = Script(
    """cd -- "$1" || exit 1
xargs -0 -r -n 500 sh -c 'find "$@" -maxdepth 0 -printf "%y %s %p\\\\0" 2>/dev/null; :' sh
exit 0""",
    name="gluster/file_types",
)
MAX_KIND_LOOKUPS = 5000  # entries per brick whose file type is looked up
GFID_NAME = re.compile(r"<gfid:(?P<gfid>[0-9a-f-]{36})>(?P<subpath>/.*)?", re.DOTALL)
STATES_BY_SEVERITY = (EntryState.SPLIT_BRAIN, EntryState.HEALING, EntryState.PENDING, EntryState.UNKNOWN)
KINDS = {"f": EntryKind.FILE, "d": EntryKind.DIRECTORY, "l": EntryKind.LINK}


def parse_listing(response: GlusterResponse) -> Listing | None:
    """Parse plain-text `heal V info`, in which names can be any bytes. None if line breaks in names are ambiguous."""
    text = plain_text_or_raise(response)
    blocks = BRICK_HEADER.split(text)
    if len(blocks) < 2:
        raise (
            rejection_error(response)
            if PLAIN_FAILURE_PATTERN.search(text)
            else unexpected_output_error(response, _("it lists no bricks"))
        )
    listing: Listing = {}
    for block in blocks[1:]:
        name, _break, rest = block.partition("\n")
        tail = BRICK_FOOTER.search(rest.rstrip("\n") + "\n")
        if tail is None:
            raise unexpected_output_error(
                response, _("the section for {brick} is incomplete").format(brick=name.strip())
            )
        if tail["count"] == "-":
            listing[name.strip()] = (tail["status"].strip(), None)
            continue
        rows = _split_entries(rest[: tail.start()])
        if len(rows) != int(tail["count"]):
            return None
        listing[name.strip()] = (tail["status"].strip(), [_parse_entry(row) for row in rows])
    return listing


def _split_entries(text: str) -> list[str]:
    """Split the text into entries. A line that doesn't start like an entry continues a name that has a line break."""
    return re.split(r"\n(?=/|<gfid:)", text.removesuffix("\n")) if text else []


def _parse_entry(row: str) -> ListedEntry:
    """Parse one entry. GlusterFS prints a space after every name, followed by the status mark if there is one."""
    if row.endswith(SPLIT_BRAIN_MARK):
        return row.removesuffix(SPLIT_BRAIN_MARK), EntryState.SPLIT_BRAIN
    if row.endswith(HEALING_MARK):
        return row.removesuffix(HEALING_MARK), EntryState.HEALING
    return row.removesuffix(" "), EntryState.PENDING


def entry_kinds_command(brick: str, names: Sequence[str]) -> Command:
    """Return the command that reads the type of these entries, given relative to the brick ("./d/f")."""
    data = "".join(f"{name}\0" for name in names).encode("utf-8", "surrogateescape")
    return shell(KIND_SCRIPT, brick, timeout=60.0, stdin=data)


def parse_kinds(response: GlusterResponse) -> dict[str, tuple[EntryKind, int]]:
    """Return the type and size in bytes of each name. Names that don't exist on the brick are omitted."""
    kinds_by_name = {}
    for record in checked_script_output(response).split("\0")[:-1]:
        match = re.fullmatch(r"(\S) (\d{1,19}) (\./.*)", record, re.DOTALL)
        if match is None:
            raise unexpected_output_error(response, _("a line has an unexpected format"))
        type_letter, size, name = match.groups()
        kinds_by_name[name] = (KINDS.get(type_letter, EntryKind.OTHER), int(size))
    return kinds_by_name


def parse_crawl_statistics(response: GlusterResponse, bricks: Sequence[str]) -> tuple[CrawlStatistics, ...]:
    """Parse `heal V statistics`. `bricks` are the names in `volume info` order, to which its brick numbers refer."""
    text = plain_text_or_raise(response)
    if "unsuccessful" in text or "successful" not in text:
        raise (
            rejection_error(response)
            if "unsuccessful" in text
            else unexpected_output_error(response, _("it reports neither success nor failure"))
        )
    crawls = []
    brick = ""
    for block in CRAWL_HEADER.split(text):
        if match := re.match(r"Crawl statistics for brick no (\d{1,9})", block):
            number = int(match[1])
            brick = bricks[number] if number < len(bricks) else match[1]
        elif block.startswith("Starting time"):
            crawls.append(_parse_crawl(brick, block))
    return tuple(crawls)


def _parse_crawl(brick: str, block: str) -> CrawlStatistics:
    lines = (line.partition(":") for line in block.splitlines())
    fields = defaultdict(str, {label: value.strip() for label, _colon, value in lines})
    numbers = (
        fields[f"No. of {counter}"] for counter in ("entries healed", "entries in split-brain", "heal failed entries")
    )
    healed, split_brain, failed = (int(number) if number.isascii() and number.isdigit() else 0 for number in numbers)
    started = fields["Starting time of crawl"]
    ended = fields["Ending time of crawl"]
    return CrawlStatistics(
        brick=brick,
        kind=fields["Type of crawl"],
        started=started,
        ended=ended,
        healed=healed,
        split_brain=split_brain,
        failed=failed,
    )


def read_entries(pool: Pool, volume: Volume, job: Job) -> HealEntryList:
    """Read all entries pending heal. Takes no glusterd lock, but is slow: each one is examined on every brick.

    Raises NasError or Cancelled.
    """
    started_at = time.monotonic()
    listing = pool.query(commands.volume_heal_info(volume.name, xml=False), parse_listing, job)
    gfids: dict[tuple[str, str], str] = {}
    has_entry_states = listing is not None
    if listing is None:
        listing, gfids = _read_xml_listing(pool, volume, job)
    entries = _merge_listings(volume, listing, gfids)
    entries = _with_kinds(pool, volume, _with_paths(pool, volume, entries, job), job)
    counts = {brick: None if rows is None else len(rows) for brick, (_status, rows) in listing.items()}
    reasons = {brick: status for brick, (status, rows) in listing.items() if rows is None}
    return HealEntryList(
        read_at=wall_time(),
        read_duration_seconds=time.monotonic() - started_at,
        entries=entries,
        counts_by_brick=counts,
        brick_errors=reasons,
        has_entry_states=has_entry_states,
    )


def _read_xml_listing(pool: Pool, volume: Volume, job: Job) -> tuple[Listing, dict[tuple[str, str], str]]:
    """Read the listing as XML, which handles line breaks but has no status marks.

    Also return GFIDs by (brick, name).
    """
    bricks = pool.query(commands.volume_heal_info(volume.name), parse_heal_info, job)
    listing: Listing = {}
    gfids = {}
    for brick in bricks:
        rows = [(name, EntryState.UNKNOWN) for _gfid, name in brick.files] if brick.entry_count is not None else None
        listing[brick.brick] = ("", rows)
        gfids.update({(brick.brick, name): gfid for gfid, name in brick.files})
    return listing, gfids


def _merge_listings(volume: Volume, listing: Listing, gfids: Mapping[tuple[str, str], str]) -> tuple[HealEntry, ...]:
    """Merge the listings into one entry per set, with all bricks that list it and its most severe state."""
    merged: dict[tuple[int, str], HealEntry] = {}
    for number, brick_set in enumerate(volume.brick_sets, 1):
        for brick in brick_set:
            _status, listed = listing.get(brick.name, ("", None))
            for name, state in listed or ():
                gfid = gfids.get((brick.name, name)) or _gfid_in(name)
                entry = merged.get((number, name)) or HealEntry(name, number, (), EntryState.UNKNOWN, gfid=gfid)
                worst = min(entry.state, state, key=STATES_BY_SEVERITY.index)
                merged[number, name] = replace(entry, bricks=(*entry.bricks, brick.name), state=worst)
    return tuple(merged.values())


def _gfid_in(name: str) -> str:
    """Return the GFID in "<gfid:…>", or "" for a path, even one that starts with its directory's GFID."""
    return name.removeprefix("<gfid:").removesuffix(">") if name.startswith("<gfid:") and name.endswith(">") else ""


def _with_queryable_brick(volume: Volume, entries: Iterable[HealEntry]) -> Iterator[tuple[str, HealEntry]]:
    """Yield each entry with a brick that lists it and is on a node of the profile."""
    known = {brick.name for brick in volume.bricks if brick.node}
    for entry in entries:
        if brick := next((name for name in entry.bricks if name in known), ""):
            yield brick, entry


def _with_paths(pool: Pool, volume: Volume, entries: tuple[HealEntry, ...], job: Job) -> tuple[HealEntry, ...]:
    """Resolve the paths of entries that GlusterFS listed only by GFID. Unresolved entries keep their GFID."""
    unnamed = ((brick, GFID_NAME.fullmatch(entry.name)) for brick, entry in _with_queryable_brick(volume, entries))
    gfids_by_brick = group_by_key((brick, match["gfid"]) for brick, match in unnamed if match)
    resolved_by_brick, _errors = query_in_parallel(
        gfids_by_brick, lambda brick: resolve_gfids(pool, volume, brick, gfids=gfids_by_brick[brick], job=job)
    )
    paths = {gfid: path for resolved in resolved_by_brick.values() for gfid, path in resolved.items()}
    return tuple(_with_path(entry, paths) for entry in entries) if paths else entries


def _with_path(entry: HealEntry, paths: Mapping[str, str | None]) -> HealEntry:
    """Replace the GFID in the entry's name with its path. The GFID may be that of a parent: "<gfid:…>/file"."""
    match = GFID_NAME.fullmatch(entry.name)
    path = paths.get(match["gfid"]) if match else None
    if match is None or path is None:
        return entry
    return replace(
        entry, name=path.rstrip("/") + match["subpath"] if match["subpath"] else path, resolved_from_gfid=True
    )


def _with_kinds(pool: Pool, volume: Volume, entries: tuple[HealEntry, ...], job: Job) -> tuple[HealEntry, ...]:
    """Look up each entry's type and size on one brick. They stay unknown if the lookup fails."""
    bricks = {brick.name: brick for brick in volume.bricks}
    names_by_brick = group_by_key(
        (b, f".{entry.name}") for b, entry in _with_queryable_brick(volume, entries) if entry.name.startswith("/")
    )

    def query_brick(name: str) -> dict[str, tuple[EntryKind, int]]:
        return pool.query_node(
            bricks[name].node,
            entry_kinds_command(bricks[name].path, names_by_brick[name][:MAX_KIND_LOOKUPS]),
            parse_kinds,
            job,
        )

    known, _errors = query_in_parallel(names_by_brick, query_brick)
    return tuple(_with_kind(entry, known) for entry in entries)


def _with_kind(entry: HealEntry, known: Mapping[str, Mapping[str, tuple[EntryKind, int]]]) -> HealEntry:
    candidates = (known.get(brick, {}).get(f".{entry.name}") for brick in entry.bricks)
    kind, size = next(filter(None, candidates), (entry.kind, entry.size))
    return replace(entry, kind=kind, size=size)


def read_crawl_statistics(pool: Pool, volume: Volume, job: Job) -> tuple[CrawlStatistics, ...]:
    """Read the daemons' recent crawls. Takes the volume's lock, and works for replicated volumes only."""
    names = [brick.name for brick in volume.bricks]
    return pool.query(commands.volume_heal_statistics(volume.name), partial(parse_crawl_statistics, bricks=names), job)


def read_probe(pool: Pool, volume: Volume, job: Job) -> HealProbeResult:
    """Probe the bricks' nodes in parallel, without a lock. Unreachable nodes are listed in `node_errors`."""
    nodes = dict.fromkeys(brick.node for brick in volume.bricks if brick.node)
    parse = partial(parse_probe, volume)
    results, errors = query_in_parallel(
        nodes, lambda node: pool.query_node(node, probe_command(volume, node), parse, job)
    )
    bricks = {name: facts for node_bricks, _daemon in results.values() for name, facts in node_bricks.items()}
    return HealProbeResult(wall_time(), bricks, {node: daemon for node, (_bricks, daemon) in results.items()}, errors)
