"""Commands that inspect the copies of split-brain entries on the bricks.

Values are passed as arguments or input, never inlined. The shell functions `handle` (a GFID's link below .glusterfs)
and `path_of` (its path in the volume) come from `GFID_PATH_SHELL_FUNCTIONS`.
"""

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.pool import checked_script_output
from nasclustergui.subsystems.gluster.split_brain.gfid_paths import (
    GFID_PATH_SHELL_FUNCTIONS,
    GFID_PATTERN,
    split_records,
)

INSPECT_TIMEOUT = 120.0
INDEX_LIMIT = 10_000  # maximum number of pending entries whose attributes are read
MAX_NAMES_PER_DIRECTORY = 2000  # maximum number of names compared per directory

_REQUIRE_BRICK = """brick=$1; shift
[ -d "$brick/.glusterfs" ] || { echo "there is no brick at $brick" >&2; exit 2; }
command -v getfattr >/dev/null || { echo "getfattr is not installed (package attr)" >&2; exit 2; }
"""
_PREAMBLE = load_script("gluster", "split_brain_find_item.sh").with_prelude(_REQUIRE_BRICK, GFID_PATH_SHELL_FUNCTIONS)

INSPECT_SCRIPT = load_script("gluster", "split_brain_inspect.sh").with_prelude(_PREAMBLE)

NAMES_SCRIPT = (
    load_script("gluster", "split_brain_names.sh")
    .with_constants(NAME_LIMIT=MAX_NAMES_PER_DIRECTORY + 1)
    .with_prelude(_PREAMBLE)
)

BRICK_IDS_SCRIPT = load_script("gluster", "brick_ids.sh")

INDEX_SCRIPT = load_script("gluster", "split_brain_index.sh").with_constants(INDEX_LIMIT=INDEX_LIMIT)


def inspect_command(brick: str, items: Sequence[str]) -> Command:
    """Return the command that reads these items' metadata on the brick at path `brick`. See `parse_inspect`."""
    return _xargs_command(INSPECT_SCRIPT, brick, items)


def parse_inspect(response: GlusterResponse, items: Sequence[str]) -> tuple[tuple[str, ...], ...]:
    """Return (item, path, stat, link target, attributes) for each item. Raises CommandFailed or UnexpectedOutput."""
    rows = tuple(split_records(response, fields_per_record=5))
    if [row[0] for row in rows] != list(items):
        raise unexpected_output_error(response, _("the output does not match the request"))
    return rows


def list_directories_command(brick: str, items: Sequence[str]) -> Command:
    """Return the command that lists directories: the names recorded as changed, or else a limited number of names."""
    return _xargs_command(NAMES_SCRIPT, brick, items)


def parse_directory_listings(
    response: GlusterResponse, items: Sequence[str]
) -> Mapping[str, tuple[bool, frozenset[str]]]:
    """Return, for each item, whether only the names recorded as changed were listed, and the names.

    Raises CommandFailed or UnexpectedOutput.
    """
    *records, rest = checked_script_output(response).split("\0\0")
    rows = [record.split("\0") for record in records]
    if rest or any(len(row) < 2 or row[1] not in ("changes", "all") for row in rows):
        raise unexpected_output_error(response, _("the output is truncated"))
    if [row[0] for row in rows] != list(items):
        raise unexpected_output_error(response, _("the output does not match the request"))
    return {
        item: (kind == "changes", frozenset(name.removeprefix("/") for name in listed_names))
        for item, kind, *listed_names in rows
    }


def brick_ids_command(volume: str) -> Command:
    """Return the command that reads the brick IDs used in AFR attributes. See `parse_brick_ids`."""
    return shell(BRICK_IDS_SCRIPT, volume, timeout=10.0)


def parse_brick_ids(response: GlusterResponse) -> Mapping[str, str]:
    """Map brick IDs to names, e.g. "data-client-0" to "node1:/bricks/d1/data". Empty if glusterd stores no IDs."""
    names_by_id = {}
    for block in checked_script_output(response).split("brick\n")[1:]:
        values = dict(line.split("=", 1) for line in block.splitlines() if "=" in line)
        if values.get("brick-id"):
            names_by_id[values["brick-id"]] = f"{values.get('hostname', '')}:{values.get('path', '')}"
    return names_by_id


def index_command(brick: str) -> Command:
    """Return the command that reads the AFR attributes of the entries in the brick's heal index. See `parse_index`."""
    return shell(INDEX_SCRIPT, brick, timeout=60.0)


def parse_index(response: GlusterResponse) -> Mapping[str, Mapping[str, bytes]]:
    """Return the changelogs by GFID and blamed brick ID ("data-client-1"). Raises CommandFailed or
    UnexpectedOutput.
    """
    changelogs: dict[str, dict[str, bytes]] = {}
    for block in checked_script_output(response).split("# file: ")[1:]:
        name, *lines = block.splitlines()
        gfid = name.rsplit("/", 1)[-1]
        if not GFID_PATTERN.fullmatch(gfid):
            raise unexpected_output_error(response, _("the output does not match the request"))
        pairs = (line.partition("=0x") for line in lines if line)
        try:
            changelogs[gfid] = {key.removeprefix("trusted.afr."): bytes.fromhex(value) for key, _sign, value in pairs}
        except ValueError as error:
            raise unexpected_output_error(response, str(error)) from error
    return changelogs


def resolve_command(volume: str, brick: str, item: str) -> Command:
    """Return the command that makes this brick's copy the heal source. See `heal.require_split_brain_resolved`.

    GlusterFS's own policies are avoided, because its "latest-mtime" equalises the times before comparing them.
    """
    args = ("volume", "heal", volume, "split-brain", "source-brick", brick, item)
    return commands.gluster(*args, timeout=commands.HEAL_INFO_TIMEOUT, xml=False)


def _xargs_command(script: str, brick: str, items: Sequence[str]) -> Command:
    data = b"".join(item.encode("utf-8", "surrogateescape") + b"\0" for item in items)
    argv = ("xargs", "-0", "-r", "-n", "1000", "sh", "-c", script, "sh", brick)
    return Command(argv, timeout=INSPECT_TIMEOUT, stdin=data)
