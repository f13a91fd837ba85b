"""Read the scrub status of a volume, and build `volume bitrot` commands.

All `volume bitrot` commands are run in plain text mode: with `--xml`, the status and all errors print nothing.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.bitrot.model import (
    OPTION_AND_DEFAULT_BY_SETTING,
    CorruptedFile,
    NodeScrubStatus,
    ScrubStatus,
)
from nasclustergui.subsystems.gluster.commands import CHANGE_TIMEOUT, STATUS_TIMEOUT, gluster
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    plain_text_or_raise,
    unexpected_output_error,
)
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, is_bitrot_enabled
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, parse_timestamp, query_in_parallel
from nasclustergui.subsystems.gluster.split_brain.gfid_paths import resolve_gfids

_CORRUPTED_OBJECT = re.compile(
    r"^\s*([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\s+==>\s+BRICK: (/.*?)\s*$", re.MULTILINE
)


def bitrot_command(volume: str, *words: str) -> Command:
    """Build a `volume bitrot VOLUME …` command. `words` are single arguments, such as "scrub", "pause"."""
    return gluster("volume", "bitrot", volume, *words, timeout=CHANGE_TIMEOUT, locks_glusterd=True, xml=False)


def parse_scrub(answer: GlusterResponse) -> ScrubStatus:
    """Parse the scrub status, rejecting output with missing lines.

    The result still has gluster's names: a file's `brick` is only a path, and `node` is a host name.
    """
    text = plain_text_or_raise(answer)
    head, *parts = re.split(r"^=+\s*$", text, flags=re.MULTILINE)
    fields = _parse_fields(head)
    state = fields.get("State of scrub", "")
    if "Volume name" not in fields or not state:
        raise unexpected_output_error(answer, _("the scrubber state is missing"))
    nodes = tuple(_parse_node(answer, part) for part in parts if part.strip())
    return ScrubStatus(
        running="progress" in state.lower(),
        paused=state.lower().startswith("pause"),
        throttle=fields.get("Scrub impact", ""),
        frequency=fields.get("Scrub frequency", ""),
        nodes=nodes,
    )


def _parse_fields(part: str) -> dict[str, str]:
    lines = (line.partition(": ") for line in part.splitlines())
    return {name.strip(): value.strip() for name, colon, value in lines if colon}


def _parse_node(answer: GlusterResponse, part: str) -> NodeScrubStatus:
    head, _mark, listed = part.partition("Corrupted object's [GFID]:")
    fields = _parse_fields(head)
    try:
        node = fields["Node"]
        errors = int(fields["Error count"])
        scrubbed = int(fields["Number of Scrubbed files"])
        skipped = int(fields["Number of Skipped files"])
        last = fields.get("Last completed scrub time", "")
        duration = fields.get("Duration of last scrub (D:M:H:M:S)", "")
    except (KeyError, ValueError) as error:
        raise unexpected_output_error(
            answer, _("a node's section is incomplete ({reason})").format(reason=error)
        ) from error
    # Ignore the paths that gluster 10 prints below: it joins the hard links of a file with a colon, which is ambiguous.
    corrupted = tuple(CorruptedFile(gfid, brick) for gfid, brick in _CORRUPTED_OBJECT.findall(listed))
    return NodeScrubStatus(
        node=node,
        scrubbed_count=scrubbed,
        skipped_count=skipped,
        error_count=errors,
        last_run_at=parse_timestamp(last),
        last_run_seconds=_parse_duration(duration),
        corrupted_files=corrupted,
    )


def _parse_duration(text: str) -> float:
    """Parse a duration such as "0:0:0:2": days, hours, minutes and seconds, regardless of what gluster's
    label says.
    """
    numbers = [int(part) for part in text.split(":") if part.isdigit()]
    if len(numbers) != 4:
        return 0.0
    days, hours, minutes, seconds = numbers
    return ((days * 24.0 + hours) * 60 + minutes) * 60 + seconds


def is_paused(volume: Volume) -> bool:
    """Return whether the scrubber is paused."""
    return volume.options.get("features.scrub") == "pause"


def current_settings(volume: Volume) -> dict[str, str]:
    """Return the current bitrot settings, or their defaults. Uses `volume info`, which needs no lock."""
    return {
        name: volume.options.get(option, default) for name, (option, default) in OPTION_AND_DEFAULT_BY_SETTING.items()
    }


def read_scrub_status(
    pool: Pool, volume: Volume, job: Job, known_paths: Mapping[str, str] | None = None
) -> ScrubStatus | None:
    """Read the scrub status, with profile node names and file paths. Return None if bitrot detection is disabled.

    Takes the volume lock. `known_paths` holds paths resolved earlier, by `CorruptedFile.key`. Raises the same errors as
    `Pool.query`.
    """
    if not is_bitrot_enabled(volume):
        return None
    words = ("volume", "bitrot", volume.name, "scrub", "status")
    command = gluster(*words, timeout=STATUS_TIMEOUT, locks_glusterd=True, xml=False)
    scrub, queried_node = pool.client.query(command, parse_scrub, job)
    state = pool.read_volumes_and_peers(job)
    nodes = [_with_profile_names(volume, node, state, queried_node) for node in scrub.nodes]
    paths = _resolve_paths(
        pool,
        volume,
        corrupted=[file for node in nodes for file in node.corrupted_files],
        known=known_paths or {},
        job=job,
    )
    corrupted = [tuple(replace(file, path=paths.get(file.key, "")) for file in node.corrupted_files) for node in nodes]
    return replace(
        scrub, nodes=tuple(replace(n, corrupted_files=files) for n, files in zip(nodes, corrupted, strict=True))
    )


def _with_profile_names(
    volume: Volume, status: NodeScrubStatus, state: GlusterState, queried_node: str
) -> NodeScrubStatus:
    """Replace gluster's host names and brick paths by the names in the profile and in `volume info`."""
    peer = next((peer for peer in state.peers if status.node in peer.hostnames), None)
    peer_node = peer.node if peer is not None else ""
    node = queried_node if status.node == "localhost" else peer_node
    bricks = {brick.path: brick.name for brick in volume.bricks if brick.node_or_host == (node or status.node)}
    corrupted = tuple(
        replace(file, brick=bricks.get(file.brick, f"{status.node}:{file.brick}")) for file in status.corrupted_files
    )
    return replace(status, node=node or status.node, corrupted_files=corrupted)


def _resolve_paths(
    pool: Pool, volume: Volume, corrupted: Sequence[CorruptedFile], known: Mapping[str, str], job: Job
) -> Mapping[str, str]:
    """Resolve file paths on the bricks, because gluster prints the hard links of a file joined by a colon."""
    gfids_by_brick = group_by_key((file.brick, file.gfid) for file in corrupted if file.key not in known)
    # If a brick does not respond, its files are shown by GFID.
    resolved, _errors = query_in_parallel(
        gfids_by_brick, lambda brick: resolve_gfids(pool, volume, brick, gfids=gfids_by_brick[brick], job=job)
    )
    paths = {
        f"{gfid}@{brick}": path for brick, brick_paths in resolved.items() for gfid, path in brick_paths.items() if path
    }
    return {**known, **paths}
