"""Read quotas from gluster and from the bricks. Call these functions from worker threads."""

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.clock import oldest_response_timestamp
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, NodeError, NotRecorded, ServiceDown
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.internal_names import is_internal_name
from nasclustergui.core.job import Job
from nasclustergui.core.resources import Script, load_script
from nasclustergui.core.units import parse_size
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands import gluster
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    failed_on_non_utf8,
    raise_if_glusterd_down,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import required_integer, required_text
from nasclustergui.subsystems.gluster.inspection.quotas import read_stored_usage
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, is_quota_enabled
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.quota.model import (
    QUOTA_SETTINGS,
    UNCOUNTED_LIMIT,
    DirectoryQuota,
    QuotaDaemons,
    QuotaLimit,
    VolumeQuota,
)

NO_QUOTA_CONFIGURED = re.compile(r"No (inode )?quota configured on volume")
NO_SUCH_PATH = re.compile(r"^(?P<path>/.*?) +No such file or directory$", re.MULTILINE)
PLAIN_LINE = re.compile(
    r"^(?P<path>/.*?) +(?P<hard>\S+) +(?P<percent>\d+)%\((?P<soft>[^)]+)\) +(?P<used>\S+)(?: +(?P<dirs>\d+))?"
    r" +(?P<available>\S+) +(?P<over_soft>Yes|No) +(?P<over_hard>Yes|No)\s*$",
    re.MULTILINE | re.DOTALL,
)
# Gluster prints limits whose usage is not counted yet like this, even with --xml: before the document or instead of it.
UNCOUNTED_LINE = re.compile(r"^(?P<path>/.*?)(?: +N/A){6,7} *(?:\n|\Z)", re.MULTILINE)
# A line of the plain list for a directory that has no limit of the listed kind.
WITHOUT_LIMIT = re.compile(r"^/.*?(?: +N/A){2}(?: +\d\S*){1,2}(?: +N/A){3} *(?:\n|\Z)", re.MULTILINE)
LIMIT_SCRIPT = load_script("gluster", "quota_limits.sh")
DEFAULT_SOFT_LIMIT_MARKER = 2**64 - 1  # a stored soft limit that stands for the volume's default
# seconds; listing takes 0.2 s, but 10 s while a node of the volume is offline, and holds the lock throughout
LIST_TIMEOUT = 30
MAX_DIRECTORY_NAMES = 500
_LIST_PROCESSES = Command(("ps", "-ww", "-C", "glusterfs", "-o", "args="), timeout=5.0)
LISTENING_SOCKET_PATTERN = " 00010000 .*/quotad[.]socket$"
COUNT_LISTENING_SOCKETS = Command(("grep", "-c", LISTENING_SOCKET_PATTERN, "/proc/net/unix"), timeout=5.0)
# Arguments: the brick, a directory in it, the maximum number of names. A final "/" marks the output as complete.
LIST_SCRIPT = Script(
    """find -P "$1$2" -mindepth 1 -maxdepth 1 -type d -printf '%f\\0' |
head -z -n "$3"
printf '/\\0'""",
    name="gluster/subdirectories",
)


class NoSuchDirectory(CommandFailed):
    """The requested path does not exist."""


class QuotaListFailed(CommandFailed):
    """The listing failed without a message, which happens when the node's quota daemon is not running."""


def parse_stored_limits(result: Result) -> tuple[tuple[int, int | None] | None, ...]:
    """Parse each directory's hard limit and soft percentage (None for the default), or None if it has no limit."""
    return tuple(map(_parse_stored_limit, result.stdout.splitlines()))


def _parse_stored_limit(line: str) -> tuple[int, int | None] | None:
    match = re.search(r"=0x(?P<hard>[0-9a-f]{16})(?P<percent>[0-9a-f]{16})", line)
    if match is None:
        return None
    percent = int(match["percent"], 16)
    return int(match["hard"], 16), None if percent == DEFAULT_SOFT_LIMIT_MARKER else percent


def parse_limits(response: GlusterResponse) -> Mapping[str, QuotaLimit] | None:
    """Parse `quota VOLUME list [PATH]` or `list-objects` into limits by path. Paths without a limit are omitted.

    Return None if gluster printed nothing because a path is not UTF-8; the caller must then request the plain text
    list. Raises the same errors as `xml_or_raise`, and NoSuchDirectory if a requested path does not exist.
    """
    if failed_on_non_utf8(response):
        return None
    if response.result.status and not (response.result.stdout + response.result.stderr).strip():
        message = _("gluster failed to list the limits, without an error message")
        hint = _(
            "This happens when the quota daemon is not running. To start it, run: gluster volume start {volume} force"
        )
        hint_text = hint.format(volume=response.command_arguments[2])
        raise QuotaListFailed(
            response.node, str(response.command), response.result.status, stderr="", message=message, hint=hint_text
        )
    uncounted, response = _split_uncounted(response)
    if uncounted and not response.result.stdout.strip():
        return uncounted
    try:
        root = xml_or_raise(response)
    except CommandFailed as error:
        if NO_QUOTA_CONFIGURED.search(error.details) or NO_QUOTA_CONFIGURED.search(response.result.stdout):
            return {}
        raise
    if missing := NO_SUCH_PATH.search(response.result.stderr):
        message = _("directory {path} does not exist on the volume").format(path=missing["path"])
        raise NoSuchDirectory(
            response.node, str(response.command), status=0, stderr=response.result.stderr, message=message
        )
    if root.find("volQuota") is None:
        raise unexpected_output_error(response, _("it contains no quota list"))
    with translate_parse_errors(response):
        elements = (limit for limit in root.findall("volQuota/limit") if limit.findtext("hard_limit") != "N/A")
        return uncounted | {_parse_path(limit): _parse_limit(limit) for limit in elements}


def parse_plain_limits(response: GlusterResponse) -> Mapping[str, QuotaLimit]:
    """Parse the plain text form of either list.

    Sizes are rounded to a tenth of their unit; paths may hold any bytes.
    """
    raise_if_glusterd_down(response)
    uncounted, response = _split_uncounted(response)
    output = WITHOUT_LIMIT.sub("", response.result.stdout)
    if NO_QUOTA_CONFIGURED.search(output) or (uncounted and not output.strip()):
        return uncounted
    _head, rule, body = output.partition("\n---")
    body = body.partition("\n")[2]
    lines = list(PLAIN_LINE.finditer(body))
    if response.result.status or not rule or "\n".join(match[0] for match in lines).split() != body.split():
        raise unexpected_output_error(response, _("it is not a quota list"))
    with translate_parse_errors(response):
        return uncounted | {match["path"]: _plain_limit(match) for match in lines}


def parse_processes(result: Result) -> QuotaDaemons:
    lines = result.stdout.splitlines()
    quotad = any("gluster/quotad" in line for line in lines)
    return QuotaDaemons(quotad, any("/quota_crawl/" in line for line in lines))


def parse_directories(result: Result) -> tuple[str, ...] | None:
    """Parse the directory names, sorted. Return None if the parent does not exist or cannot be listed."""
    names = result.stdout.split("\0")
    if len(names) < 2 or names[-2] != "/" or result.stderr.strip():
        return None
    return tuple(sorted(names[:-2]))


def _split_uncounted(response: GlusterResponse) -> tuple[dict[str, QuotaLimit], GlusterResponse]:
    """Return the limits whose usage is not counted yet, by path, and the output without their lines."""
    output = response.result.stdout
    limits = {match["path"]: UNCOUNTED_LIMIT for match in UNCOUNTED_LINE.finditer(output)}
    return limits, replace(response, result=replace(response.result, stdout=UNCOUNTED_LINE.sub("", output)))


def _parse_path(limit: Element) -> str:
    """Return the path without stripping it, since white space is significant."""
    path = limit.findtext("path") or ""
    if not path.startswith("/"):
        raise ValueError(_("<{name}> is “{value}”").format(name="path", value=path[:40]))
    return path


def _parse_limit(limit: Element) -> QuotaLimit:
    is_size_limit = limit.find("used_space") is not None
    return QuotaLimit(
        hard=required_integer(limit, "hard_limit"),
        soft_percent=int(float(required_text(limit, "soft_limit_percent").removesuffix("%"))),
        soft=required_integer(limit, "soft_limit_value"),
        used=required_integer(limit, "used_space")
        if is_size_limit
        else required_integer(limit, "file_count") + required_integer(limit, "dir_count"),
        available=required_integer(limit, "avail_space" if is_size_limit else "available"),
        soft_exceeded=_parse_flag(limit, "sl_exceeded"),
        hard_exceeded=_parse_flag(limit, "hl_exceeded"),
    )


def _parse_flag(limit: Element, name: str) -> bool:
    value = required_text(limit, name)
    if value not in ("Yes", "No"):
        raise ValueError(_("<{name}> is “{value}”").format(name=name, value=value[:40]))
    return value == "Yes"


def _plain_limit(match: re.Match[str]) -> QuotaLimit:
    return QuotaLimit(
        hard=_plain_number(match["hard"]),
        soft_percent=int(match["percent"]),
        soft=_plain_number(match["soft"]),
        used=_plain_number(match["used"]) + int(match["dirs"] or 0),
        available=_plain_number(match["available"]),
        soft_exceeded=match["over_soft"] == "Yes",
        hard_exceeded=match["over_hard"] == "Yes",
        rounded=True,
    )


def _plain_number(output: str) -> int:
    return parse_size(output.removesuffix("ytes"))  # gluster prints "512Bytes"


def read_quota(pool: Pool, volume: Volume, job: Job) -> VolumeQuota:
    """Read the quotas of a volume, whose options must come from a fresh `volume info`. Takes the volume lock twice.

    Raises the same errors as `Pool.query`: LockBusy while another operation holds the lock, CommandFailed if gluster
    fails.
    """
    options = volume.options
    settings = {word: options[name] for word, (name, _default) in QUOTA_SETTINGS.items() if name in options}
    if not is_quota_enabled(options) or volume.status is not VolumeStatus.STARTED:
        return VolumeQuota(is_quota_enabled(options), (), settings, read_at=oldest_response_timestamp())
    sizes = with_stored_limits(
        pool, volume, limits=_read_all_limits(pool, volume, job, objects=False), objects=False, job=job
    )
    has_inode_quota = options.get("features.inode-quota", "off") == "on"
    objects = with_stored_limits(
        pool,
        volume,
        limits=_read_all_limits(pool, volume, job, objects=True) if has_inode_quota else {},
        objects=True,
        job=job,
    )
    paths = sorted({*sizes, *objects}, key=lambda path: path.split("/"))
    limits = tuple(
        DirectoryQuota(
            path, sizes.get(path), objects.get(path), is_undercounted=path in sizes and omits_shards(volume, path)
        )
        for path in paths
    )
    return VolumeQuota(
        enabled=True,
        limits=limits,
        settings=settings,
        daemons=read_daemons(pool, volume, job),
        read_at=oldest_response_timestamp(),
    )


def _read_all_limits(pool: Pool, volume: Volume, job: Job, *, objects: bool) -> Mapping[str, QuotaLimit]:
    """glusterd keeps the entries of deleted directories, and its listing fails if it has no others."""
    try:
        return read_limits(pool, volume.name, is_object_limit=objects, job=job)
    except QuotaListFailed:
        stored = read_stored_usage(pool, volume, job)
        if stored is None or any(usage.object_limit if objects else usage.size_limit for usage in stored):
            raise
        return {}


def omits_shards(volume: Volume, path: str) -> bool:
    """Return whether the usage of this directory lacks shards, which GlusterFS keeps in /.shard."""
    return path != "/" and is_on(volume.options.get("features.shard", "off"))


def with_stored_limits(
    pool: Pool, volume: Volume, limits: Mapping[str, QuotaLimit], objects: bool, job: Job
) -> Mapping[str, QuotaLimit]:
    """Fill in limits that gluster does not report because usage is not counted yet, using the values stored
    on a brick.
    """
    paths = [path for path, limit in limits.items() if limit.hard is None]
    default_text = volume.options.get(*QUOTA_SETTINGS["default-soft-limit"]).strip().removesuffix("%")
    default = int(default_text) if default_text.isdigit() else None
    name = "limit-objects" if objects else "limit-set"

    def command_for(brick: Brick) -> Command:
        return shell(LIMIT_SCRIPT, name, *(f"{brick.path}{path}" for path in paths), timeout=10.0)

    for result in _run_on_bricks(pool, volume, command_for, job) if paths else ():
        stored_limits = {
            path: values for path, values in zip(paths, parse_stored_limits(result), strict=False) if values is not None
        }
        if stored_limits:
            return {
                **limits,
                **{path: _with_stored_values(limits[path], *values, default) for path, values in stored_limits.items()},
            }
    return limits


def _with_stored_values(limit: QuotaLimit, hard: int, percent: int | None, default: int | None) -> QuotaLimit:
    percent = default if percent is None else percent
    return replace(limit, hard=hard, soft_percent=percent, soft=None if percent is None else hard * percent // 100)


def read_daemons(pool: Pool, volume: Volume, job: Job) -> Mapping[str, QuotaDaemons]:
    """Read which quota processes run on the volume's nodes. Queries the nodes directly, without the lock."""
    nodes = dict.fromkeys(brick.node for brick in volume.bricks if brick.node in set(pool.nodes))
    daemons, _errors = query_in_parallel(nodes, lambda node: _read_node_daemons(pool, node, job))
    return {node: daemons.get(node) or QuotaDaemons() for node in nodes}


def _read_node_daemons(pool: Pool, node: str, job: Job) -> QuotaDaemons:
    """A quota daemon that could not open its socket serves nobody, and counts as not running."""
    daemons = parse_processes(pool.run_on_node(node, _LIST_PROCESSES, job))
    with suppress(NotRecorded):  # by earlier releases
        if daemons.quotad_running and pool.run_on_node(node, COUNT_LISTENING_SOCKETS, job).stdout.strip() == "0":
            return replace(daemons, quotad_running=False)
    return daemons


def read_directories(pool: Pool, volume: Volume, path: str, job: Job) -> tuple[str, ...]:
    """List the subdirectories of `path` on the first brick that responds. Empty if none does."""

    def command_for(brick: Brick) -> Command:
        return shell(LIST_SCRIPT, brick.path, path, str(MAX_DIRECTORY_NAMES), timeout=5.0)

    results = _run_on_bricks(pool, volume, command_for, job)
    names = next((names for names in map(parse_directories, results) if names is not None), ())
    return tuple(name for name in names if path.strip("/") or not is_internal_name(name))


def _run_on_bricks(pool: Pool, volume: Volume, command: Callable[[Brick], Command], job: Job) -> Iterator[Result]:
    """Run a command for each brick in turn and yield the results, skipping nodes that are unreachable."""
    for brick in volume.bricks:
        if brick.node in set(pool.nodes) and brick.online is not False:
            try:
                query = command(brick).as_side_effect_free()
                result = pool.nodes[brick.node].run(query, job)
            except NodeError:
                continue
            yield result


def read_limits(pool: Pool, volume: str, is_object_limit: bool, job: Job, *paths: str) -> Mapping[str, QuotaLimit]:
    """Read the size or object limits and their usage, for the given paths or for all. Takes the volume lock.

    Raises NoSuchDirectory if a path does not exist.
    """
    words = ("volume", "quota", volume, "list-objects" if is_object_limit else "list", *paths)
    xml, plain = (gluster(*words, timeout=LIST_TIMEOUT, locks_glusterd=True, xml=xml) for xml in (True, False))
    limits, node = _list_on_working_node(pool, xml, job)
    if limits is not None:
        return limits
    plain_limits, _node = pool.client.query(plain, parse_plain_limits, job, preferred_node=node)
    return plain_limits


def _list_on_working_node(pool: Pool, command: Command, job: Job) -> tuple[Mapping[str, QuotaLimit] | None, str]:
    """List the limits on a node whose quota daemon is running. Return the result and that node."""
    client = pool.client
    try:
        return client.query(command, parse_limits, job)
    except QuotaListFailed as error:
        for node in client.nodes_by_preference():
            if node not in {error.node, *client.faults_by_node, *client.non_pool_nodes}:
                with suppress(QuotaListFailed, NodeError, ServiceDown):
                    limits = client.query_node(node, command, parse_limits, job)
                    client.prefer_node(node)
                    return limits, node
        raise
