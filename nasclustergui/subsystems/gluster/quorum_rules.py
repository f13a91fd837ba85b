"""When a set of bricks is readable and writable.

These are the rules of GlusterFS 10 as measured in the lab; the manual's page on quorum describes them.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum

from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeType

DEFAULT_SERVER_QUORUM_RATIO = 51.0  # percent, as shown by `volume get`


class Access(IntEnum):
    """The access that clients have to a set.

    READ only occurs with `disperse.quorum-count`. A replica set loses reads and writes together.
    """

    NONE = 0
    READ = 1
    FULL = 2


def volume_access(volume: Volume) -> list[Access]:
    """Return the current client access to each set. A brick with unknown status counts as online."""
    return [
        brick_set_access(volume, [brick.online is not False for brick in brick_set]) for brick_set in volume.brick_sets
    ]


def brick_set_access(volume: Volume, up: Sequence[bool]) -> Access:
    """Return the client access to one set. `up` says for each of its bricks, in order, whether it is online."""
    online = sum(up)
    match volume.type:
        case VolumeType.DISPERSE:
            needed = volume.disperse - volume.redundancy
            if online < needed:
                return Access.NONE
            return Access.FULL if online >= max(needed, _disperse_quorum_count(volume)) else Access.READ
        case VolumeType.DISTRIBUTE:
            return Access.FULL if online == len(up) else Access.NONE
    has_data_brick = any(up[:-1] if volume.arbiter else up)  # the arbiter comes last
    return Access.FULL if has_data_brick and online >= _required_replicas(volume, up) else Access.NONE


def has_current_data(volume: Volume, bricks: Iterable[Brick]) -> bool:
    """Return whether enough of these bricks of one set have all changes for each file to be read from them."""
    return sum(not brick.arbiter and not brick.missing_changes for brick in bricks) >= volume.data_bricks_per_set


def _required_replicas(volume: Volume, up: Sequence[bool]) -> int:
    """Return how many bricks of a replica set must be online.

    The default is determined by the client. It is missing from `volume info`, and `volume get` reports it incorrectly
    for even replica counts (see docs/design/gluster-facts.md).
    """
    size = len(up)
    if volume.thin_arbiter_online is False:
        return size
    quorum_type = volume.options.get("cluster.quorum-type", "auto" if volume.replica > 2 else "none")
    if quorum_type == "fixed":
        # measured: one brick suffices if no count is set
        return _parse_int(volume.options.get("cluster.quorum-count"), default=1)
    if quorum_type == "none":
        return 1
    first_brick_breaks_tie = size % 2 == 0 and up[0]
    return size // 2 if first_brick_breaks_tie else size // 2 + 1


def has_server_quorum_enabled(volume: Volume) -> bool:
    """Return whether the volume's bricks stop on nodes that are connected to too few peers."""
    return volume.options.get("cluster.server-quorum-type") == "server"


def peers_needed_for_quorum(peers: int, options: Mapping[str, str]) -> int:
    """Return how many peers, including itself, a node must be connected to for server quorum."""
    try:
        ratio = float(options.get("cluster.server-quorum-ratio", "").rstrip("% "))
    except ValueError:
        ratio = DEFAULT_SERVER_QUORUM_RATIO
    return math.ceil(peers * ratio / 100)


def _disperse_quorum_count(volume: Volume) -> int:
    return _parse_int(volume.options.get("disperse.quorum-count"), default=0)


def _parse_int(text: str | None, default: int) -> int:
    try:
        return int(float(text or ""))
    except ValueError:
        return default
