"""Parsers for `volume info`.

The plain text parser is the fallback for when a path that is not UTF-8 empties the XML output for all volumes.
"""

import re
from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    PLAIN_FAILURE_PATTERN,
    GlusterResponse,
    plain_text_or_raise,
    rejection_error,
    translate_parse_errors,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    integer_or,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, VolumeType

STATUS_CODES = {0: VolumeStatus.CREATED, 1: VolumeStatus.STARTED, 2: VolumeStatus.STOPPED}
TRANSPORT_CODES = {"0": "tcp", "1": "rdma", "2": "tcp,rdma"}
NO_VOLUMES = re.compile(r"^No volumes present\s*$", re.MULTILINE)
# Matches "2 x 3 = 6", "4" and "1 x (2 + 1) = 3" (replicas + arbiter, or data + redundancy).
BRICK_COUNTS = re.compile(
    r"(?:\d{1,5} x (?:\((?P<data>\d{1,5}) \+ (?P<extra>\d{1,5})\)|(?P<set_size>\d{1,5})) = )?(?P<total>\d{1,5})"
)


def parse_volumes(response: GlusterResponse) -> tuple[Volume, ...]:
    """Parse `volume info [VOLUME]`. The bricks have no node name or status yet."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        volumes = tuple(_parse_volume(element) for element in find_all(root, "volInfo/volumes/volume"))
        reported = required_integer(root, "volInfo/volumes/count")
        if reported != len(volumes):
            raise ValueError(_("it reports {reported} volumes but lists {n}").format(reported=reported, n=len(volumes)))
    return _without_duplicates(volumes)


def _without_duplicates(volumes: Iterable[Volume]) -> tuple[Volume, ...]:
    """Keep the last volume of each name. A snapshot restore appends the restored volume, then removes the old one."""
    return tuple({volume.name: volume for volume in volumes}.values())


def split_brick(name: str) -> tuple[str, str]:
    """Split "node1:/bricks/d1" into host and path at ":/", since IPv6 hosts contain colons. Raises ValueError."""
    host, separator, path = name.partition(":/")
    if not separator or not host:
        raise ValueError(_("“{name}” is not a valid brick name").format(name=name))
    return host, "/" + path


def volume_type_of(replica: int, arbiter: int, disperse: int) -> VolumeType:
    """Return the volume type that the counts of `volume info` describe."""
    if disperse:
        return VolumeType.DISPERSE
    if arbiter:
        return VolumeType.ARBITER
    return VolumeType.REPLICATE if replica > 1 else VolumeType.DISTRIBUTE


def _parse_volume(element: Element) -> Volume:
    _check_type(element)
    bricks = tuple(_parse_brick(brick) for brick in find_all(element, "bricks/brick"))
    replica = integer_or(element, "replicaCount", 1)
    arbiter = integer_or(element, "arbiterCount", 0)
    disperse = integer_or(element, "disperseCount", 0)
    redundancy = integer_or(element, "redundancyCount", 0)
    _check_counts(
        listed=len(bricks),
        reported=required_integer(element, "brickCount"),
        replica=replica,
        disperse=disperse,
        redundancy=redundancy,
    )
    status = STATUS_CODES.get(required_integer(element, "status"))
    if status is None:
        raise ValueError(_("the volume status is “{status}”").format(status=optional_text(element, "statusStr")))
    return Volume(
        name=required_text(element, "name"),
        uuid=required_text(element, "id"),
        type=volume_type_of(replica, arbiter, disperse),
        status=status,
        bricks=bricks,
        replica=max(replica, 1),
        arbiter=arbiter,
        disperse=disperse,
        redundancy=redundancy,
        transport=TRANSPORT_CODES.get(optional_text(element, "transport", "0"), "tcp"),
        options={
            required_text(option, "name"): optional_text(option, "value")
            for option in element.findall("options/option")
        },
        snapshot_count=integer_or(element, "snapshotCount", 0),
    )


def check_supported_type(name: str, kind: str) -> None:
    """Raise ValueError for the volume types that were removed in GlusterFS 6, whose layout is not supported."""
    if "tier" in kind.casefold():
        raise ValueError(
            _("volume {name} is tiered, which is not supported after GlusterFS 5; detach its hot tier first").format(
                name=name
            )
        )
    if "stripe" in kind.casefold():
        text = _(
            "volume {name} is striped, which is not supported after GlusterFS 5; move its files to another volume"
        ).format(name=name)
        raise ValueError(text)


def _check_type(element: Element) -> None:
    if element.find("bricks/hotBricks") is not None or element.find("bricks/coldBricks") is not None:
        type_name = "tier"
    elif integer_or(element, "stripeCount", 1) > 1:
        type_name = "stripe"
    else:
        type_name = optional_text(element, "typeStr")
    check_supported_type(optional_text(element, "name"), type_name)


def _check_counts(listed: int, reported: int, replica: int, disperse: int, redundancy: int) -> None:
    """Validate the brick counts. Sets are derived from the brick order, so a wrong count would group them wrongly."""
    if listed != reported:
        raise ValueError(_("it reports {reported} bricks but lists {n}").format(reported=reported, n=listed))
    size = disperse or max(replica, 1)
    if not listed or listed % size or redundancy < 0 or (disperse and not 0 < redundancy < disperse):
        raise ValueError(_("{n} bricks do not form complete sets of {size}").format(n=listed, size=size))


def _parse_brick(element: Element) -> Brick:
    host, path = split_brick(optional_text(element, "name") or (element.text or "").strip())
    uuid = optional_text(element, "hostUuid") or element.get("uuid", "")
    return Brick(host, path, host_uuid=uuid, arbiter=optional_text(element, "isArbiter") == "1")


def parse_volumes_plain(response: GlusterResponse) -> tuple[Volume, ...]:
    """Parse `volume info` without `--xml`.

    Bricks have no peer UUID, and names may contain any bytes (surrogateescape).
    """
    output = plain_text_or_raise(response)
    blocks = re.split(r"^Volume Name: ", output, flags=re.MULTILINE)[1:]
    if not blocks and NO_VOLUMES.search(output):
        return ()
    if not blocks:
        if PLAIN_FAILURE_PATTERN.search(output) or "does not exist" in output:
            raise rejection_error(response)
        with translate_parse_errors(response):
            raise ValueError(_("it lists no volumes"))
    with translate_parse_errors(response):
        return _without_duplicates(_parse_plain_volume(block) for block in blocks)


def _parse_plain_volume(block: str) -> Volume:
    head, __, options = block.partition("\nOptions Reconfigured:")
    lines = head.splitlines()
    values = {key.strip(): value.strip() for key, __, value in (line.partition(":") for line in lines[1:])}
    check_supported_type(lines[0].strip(), values.get("Type", ""))
    kind = values.get("Type", "")
    counts = BRICK_COUNTS.fullmatch(values.get("Number of Bricks", ""))
    if not counts or "Volume ID" not in values:
        raise ValueError(_("the information on volume {name} is incomplete").format(name=lines[0][:80]))
    replica, arbiter, disperse, redundancy = _parse_counts(kind, counts)
    bricks = tuple(_parse_plain_brick(line) for line in lines if re.match(r"Brick\d+: ", line))
    if len(bricks) != int(counts["total"]) or not bricks:
        raise ValueError(
            _("it reports {reported} bricks but lists {n}").format(reported=counts["total"], n=len(bricks))
        )
    return Volume(
        name=lines[0].strip(),
        uuid=values["Volume ID"],
        type=volume_type_of(replica, arbiter, disperse),
        status=VolumeStatus(values.get("Status", "")),
        bricks=bricks,
        replica=replica,
        arbiter=arbiter,
        thin_arbiter=values.get("Thin-arbiter-path", ""),
        disperse=disperse,
        redundancy=redundancy,
        transport=values.get("Transport-type", "tcp"),
        options={key: value for key, colon, value in (line.partition(": ") for line in options.splitlines()) if colon},
    )


class _SetCounts(NamedTuple):
    replica: int = 1
    arbiter: int = 0
    disperse: int = 0
    redundancy: int = 0


def _parse_counts(kind: str, counts: re.Match[str]) -> _SetCounts:
    data = int(counts["data"] or 0)
    extra = int(counts["extra"] or 0)
    size = int(counts["set_size"] or 0)
    if "Disperse" in kind and data:
        return _SetCounts(disperse=data + extra, redundancy=extra)
    if "Replicate" in kind and (data or size):
        return _SetCounts(replica=data + extra if data else size, arbiter=extra)
    return _SetCounts()


def _parse_plain_brick(line: str) -> Brick:
    name = line.partition(": ")[2]
    host, path = split_brick(name.removesuffix(" (arbiter)").strip())
    return Brick(host, path, arbiter=name.endswith(" (arbiter)"))
