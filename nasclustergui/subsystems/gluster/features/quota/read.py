"""Reads quotas, from gluster and from the bricks; for worker threads."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, NodeError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.gluster.commands import gluster
from nasclustergui.subsystems.gluster.commands.answer import (
    Answer,
    ensure_daemon,
    not_utf8,
    read_xml,
    reading,
    unexpected,
)
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.values import integer, text
from nasclustergui.subsystems.gluster.features.pool import Pool, ask_each, shell
from nasclustergui.subsystems.gluster.features.quota.model import (
    SETTINGS,
    UNCOUNTED,
    Daemons,
    DirectoryQuota,
    Limit,
    Quota,
    is_enabled,
)
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus

NOTHING = re.compile(r"No (inode )?quota configured on volume")
NO_SUCH_PATH = re.compile(r"^(?P<path>/.*?) +No such file or directory$", re.MULTILINE)
PLAIN_LINE = re.compile(
    r"^(?P<path>/.*?) +(?P<hard>\S+) +(?P<percent>\d+)%\((?P<soft>[^)]+)\) +(?P<used>\S+)(?: +(?P<dirs>\d+))?"
    r" +(?P<available>\S+) +(?P<over_soft>Yes|No) +(?P<over_hard>Yes|No)\s*$",
    re.MULTILINE | re.DOTALL,
)
# What gluster cannot tell the use of yet is written like this, with --xml too: before the document, or without one
UNCOUNTED_LINE = re.compile(r"^(?P<path>/.*?)(?: +N/A){6,7} *(?:\n|\Z)", re.MULTILINE)
WITHOUT_LIMIT = re.compile(r"^/.*?(?: +N/A){2}(?: +\d\S*){1,2}(?: +N/A){3} *(?:\n|\Z)", re.MULTILINE)
# $1 "limit-set" or "limit-objects", then directories of a brick. Read by `parse_stored`.
LIMIT_SCRIPT = """limit=$1; shift
for path do
  getfattr -h --absolute-names -e hex -n "trusted.glusterfs.quota.$limit" -- "$path" 2>/dev/null | grep = || echo -
done"""
DEFAULT = 2**64 - 1  # as soft limit: the volume's own
LIST_TIMEOUT = 30  # seconds: 0.2 it takes, but 10 while a node of the volume is off, and the lock is held all the time
MOST_NAMES = 500
LIST_SCRIPT = """find -P "$1$2" -mindepth 1 -maxdepth 1 -type d ! -name .glusterfs ! -name .trashcan -printf '%f\\0' |
head -z -n "$3"
printf '/\\0'"""


class NoSuchDirectory(CommandFailed):
    """The path that was asked about isn't there."""


class NotListed(CommandFailed):
    """The node failed without a word, as it does while its own quota daemon is dead."""


def parse_stored(result: Result) -> tuple[tuple[int, int | None] | None, ...]:
    """For each directory its hard limit and soft percentage (None: the volume's default); None where there is none."""
    found = (re.search(r"=0x([0-9a-f]{16})([0-9a-f]{16})", line) for line in result.stdout.splitlines())
    numbers = ((int(one[1], 16), int(one[2], 16)) if one else None for one in found)
    return tuple(one and (one[0], None if one[1] == DEFAULT else one[1]) for one in numbers)


def parse_limits(answer: Answer) -> Mapping[str, Limit] | None:
    """`quota V list [PATH]`, or `list-objects`: path → limit; none where nothing is configured.

    None: a path isn't UTF-8, so that gluster printed nothing at all; ask for the plain list. A path without a limit
    has no entry. Raises as `read_xml`; NoSuchDirectory where a path that was asked for isn't there.
    """
    if not_utf8(answer):
        return None
    if answer.result.status and not (answer.result.stdout + answer.result.stderr).strip():
        said = _("gluster lists no limits and gives no reason")
        hint = _("It does so while the quota daemon is dead. This starts it: gluster volume start {volume} force")
        told = hint.format(volume=answer.words[2])
        raise NotListed(answer.node, str(answer.command), answer.result.status, "", message=said, hint=told)
    uncounted, answer = _uncounted(answer)
    if uncounted and not answer.result.stdout.strip():
        return uncounted
    try:
        root = read_xml(answer)
    except CommandFailed as error:
        if NOTHING.search(error.details) or NOTHING.search(answer.result.stdout):
            return {}
        raise
    if missing := NO_SUCH_PATH.search(answer.result.stderr):
        said = _("there is no directory {path} on the volume").format(path=missing["path"])
        raise NoSuchDirectory(answer.node, str(answer.command), 0, answer.result.stderr, message=said)
    if root.find("volQuota") is None:
        raise unexpected(answer, _("it holds no list of quotas"))
    with reading(answer):
        found = (limit for limit in root.findall("volQuota/limit") if limit.findtext("hard_limit") != "N/A")
        return uncounted | {_path(limit): _limit(limit) for limit in found}


def parse_plain(answer: Answer) -> Mapping[str, Limit]:
    """Either list without XML: sizes are rounded to a tenth of their unit. Paths may be of any bytes."""
    ensure_daemon(answer)
    uncounted, answer = _uncounted(answer)
    shown = WITHOUT_LIMIT.sub("", answer.result.stdout)
    if NOTHING.search(shown) or (uncounted and not shown.strip()):
        return uncounted
    _head, rule, body = shown.partition("\n---")
    body = body.partition("\n")[2]
    lines = list(PLAIN_LINE.finditer(body))
    if answer.result.status or not rule or "\n".join(match[0] for match in lines).split() != body.split():
        raise unexpected(answer, _("it is no list of quotas"))
    with reading(answer):
        return uncounted | {match["path"]: _plain_limit(match) for match in lines}


def parse_processes(result: Result) -> Daemons:
    lines = result.stdout.splitlines()
    quotad = any("gluster/quotad" in line for line in lines)
    return Daemons(quotad, any("/quota_crawl/" in line for line in lines))


def parse_directories(result: Result) -> tuple[str, ...] | None:
    """Names in order; None if the directory isn't there or can't be listed."""
    names = result.stdout.split("\0")
    if len(names) < 2 or names[-2] != "/" or result.stderr.strip():
        return None
    return tuple(sorted(names[:-2]))


def _uncounted(answer: Answer) -> tuple[dict[str, Limit], Answer]:
    """Limits whose use isn't counted yet, by path, and the answer without their lines."""
    shown = answer.result.stdout
    found = {match["path"]: UNCOUNTED for match in UNCOUNTED_LINE.finditer(shown)}
    return found, replace(answer, result=replace(answer.result, stdout=UNCOUNTED_LINE.sub("", shown)))


def _path(limit: Element) -> str:
    """As it is: blanks belong to it."""
    found = limit.findtext("path") or ""
    if not found.startswith("/"):
        raise ValueError(_("<{name}> is “{value}”").format(name="path", value=found[:40]))
    return found


def _limit(limit: Element) -> Limit:
    sizes = limit.find("used_space") is not None
    return Limit(
        hard=integer(limit, "hard_limit"),
        percent=int(float(text(limit, "soft_limit_percent").removesuffix("%"))),
        soft=integer(limit, "soft_limit_value"),
        used=integer(limit, "used_space") if sizes else integer(limit, "file_count") + integer(limit, "dir_count"),
        available=integer(limit, "avail_space" if sizes else "available"),
        soft_exceeded=_yes(limit, "sl_exceeded"),
        hard_exceeded=_yes(limit, "hl_exceeded"),
    )


def _yes(limit: Element, name: str) -> bool:
    said = text(limit, name)
    if said not in ("Yes", "No"):
        raise ValueError(_("<{name}> is “{value}”").format(name=name, value=said[:40]))
    return said == "Yes"


def _plain_limit(match: re.Match[str]) -> Limit:
    return Limit(
        hard=_plain_number(match["hard"]),
        percent=int(match["percent"]),
        soft=_plain_number(match["soft"]),
        used=_plain_number(match["used"]) + int(match["dirs"] or 0),
        available=_plain_number(match["available"]),
        soft_exceeded=match["over_soft"] == "Yes",
        hard_exceeded=match["over_hard"] == "Yes",
        rough=True,
    )


def _plain_number(shown: str) -> int:
    return parse_size(shown.removesuffix("ytes"))


def read_quota(pool: Pool, volume: Volume, job: Job) -> Quota:
    """Quotas of the volume, whose options must be of a fresh `volume info`. Takes the volume's lock, twice.

    Raises what `Pool.ask` raises: LockBusy while somebody else works on the volume, CommandFailed when gluster refuses.
    """
    options = volume.options
    settings = {word: options[name] for word, (name, _default) in SETTINGS.items() if name in options}
    if not is_enabled(options) or volume.status is not VolumeStatus.STARTED:
        return Quota(is_enabled(options), (), settings, read_at=wall_time())
    sizes = with_stored(pool, volume, read_limits(pool, volume.name, False, job), False, job)
    counts = options.get("features.inode-quota", "off") == "on"
    objects = with_stored(pool, volume, read_limits(pool, volume.name, True, job) if counts else {}, True, job)
    paths = sorted({*sizes, *objects}, key=lambda path: path.split("/"))
    limits = tuple(DirectoryQuota(path, sizes.get(path), objects.get(path)) for path in paths)
    return Quota(True, limits, settings, read_daemons(pool, volume, job), wall_time())


def with_stored(
    pool: Pool, volume: Volume, limits: Mapping[str, Limit], objects: bool, job: Job
) -> Mapping[str, Limit]:
    """The limits; where gluster told none because the use isn't counted yet, as a brick has them stored."""
    paths = [path for path, limit in limits.items() if limit.hard is None]
    usual = volume.options.get(*SETTINGS["default-soft-limit"]).strip().removesuffix("%")
    default, name = int(usual) if usual.isdigit() else None, "limit-objects" if objects else "limit-set"

    def stored(brick: Brick) -> Command:
        return shell(LIMIT_SCRIPT, name, *(f"{brick.path}{path}" for path in paths), timeout=10.0)

    for told in _of_bricks(pool, volume, stored, job) if paths else ():
        known = {path: found for path, found in zip(paths, parse_stored(told), strict=False) if found is not None}
        if known:
            return {**limits, **{path: _stored(limits[path], *found, default) for path, found in known.items()}}
    return limits


def _stored(limit: Limit, hard: int, percent: int | None, default: int | None) -> Limit:
    percent = default if percent is None else percent
    return replace(limit, hard=hard, percent=percent, soft=None if percent is None else hard * percent // 100)


def read_daemons(pool: Pool, volume: Volume, job: Job) -> Mapping[str, Daemons]:
    """What of quota runs on the nodes of the volume's bricks; asks the nodes themselves, without the lock."""
    nodes = dict.fromkeys(brick.node for brick in volume.bricks if brick.node in set(pool.nodes))
    command = Command(("ps", "-ww", "-C", "glusterfs", "-o", "args="), timeout=5.0)
    told, _silent = ask_each(nodes, lambda node: parse_processes(pool.on_node(node, command, job)))
    return {node: told.get(node) or Daemons() for node in nodes}


def read_directories(pool: Pool, volume: Volume, path: str, job: Job) -> tuple[str, ...]:
    """Directories of the volume below `path`, from the first brick that can be asked; nothing if none can be."""

    def listed(brick: Brick) -> Command:
        return shell(LIST_SCRIPT, brick.path, path, str(MOST_NAMES), timeout=5.0)

    found = (parse_directories(told) for told in _of_bricks(pool, volume, listed, job))
    return next((names for names in found if names is not None), ())


def _of_bricks(pool: Pool, volume: Volume, command: Callable[[Brick], Command], job: Job) -> Iterator[Result]:
    """What the bricks' nodes tell, one after another; those that can't be asked are left out."""
    for brick in volume.bricks:
        if brick.node in set(pool.nodes) and brick.online is not False:
            try:
                told = pool.on_node(brick.node, command(brick), job)
            except NodeError:
                continue
            yield told


def read_limits(pool: Pool, volume: str, objects: bool, job: Job, *paths: str) -> Mapping[str, Limit]:
    """Limits on sizes, or on numbers of files, with what is used; all, or of these very directories. Under the lock.

    Raises NoSuchDirectory if one of them isn't there.
    """
    words = ("volume", "quota", volume, "list-objects" if objects else "list", *paths)
    xml, plain = (gluster(*words, timeout=LIST_TIMEOUT, lock=True, xml=xml) for xml in (True, False))
    found, node = _listed(pool, xml, job)
    return found if found is not None else pool.client.ask(plain, parse_plain, job, first=node)[0]


def _listed(pool: Pool, command: Command, job: Job) -> tuple[Mapping[str, Limit] | None, str]:
    """By a node whose quota daemon runs, and which one that is."""
    client = pool.client
    try:
        return client.ask(command, parse_limits, job)
    except NotListed as error:
        for node in client.candidates():
            if node not in {error.node, *client.faults, *client.outside}:
                with suppress(NotListed, NodeError, ServiceDown):
                    found = client.ask_node(node, command, parse_limits, job)
                    client.prefer(node)
                    return found, node
        raise
