"""Count the entries pending heal by reading each brick's heal index on its node."""

from collections.abc import Mapping, Sequence
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.heal import HealIndex, parse_heal_count, parse_indices
from nasclustergui.subsystems.gluster.commands.node_sample import BrickNodeSample
from nasclustergui.subsystems.gluster.commands.status import StatusReport
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeType
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors

HealIndices = dict[tuple[str, str], HealIndex | None]  # by (volume, brick name); None if unreadable
VolumeBrick = tuple[str, Brick]  # volume name, brick


def read_heal_backlog(
    client: GlusterClient,
    started_volumes: Sequence[Volume],
    reports: Mapping[str, StatusReport],
    samples: Mapping[str, BrickNodeSample],
    job: Job,
) -> tuple[HealIndices, dict[str, str]]:
    """Return the heal index of every online brick and, per volume, the reason why any are missing.

    Indices that the current `samples` show to be empty are not read again. For the others, the nodes are queried in
    parallel, with one command each. Bricks on nodes without SSH access are queried through glusterd, which takes the
    volume lock and only works for replicated volumes.
    """
    by_node: dict[str, list[VolumeBrick]] = {}
    counts: HealIndices = {}
    for volume in started_volumes:
        for brick in _online_bricks(volume, reports):
            if brick.node in samples and brick.path in samples[brick.node].paths_with_empty_heal_index:
                counts[volume.name, brick.name] = HealIndex(0)
            else:
                by_node.setdefault(brick.node, []).append((volume.name, brick))
    errors: dict[str, str] = {}
    remaining = by_node.pop("", [])  # the bricks on nodes that are not in the profile
    queries = {node: partial(_read_node_indices, client, node, bricks, job) for node, bricks in by_node.items()}
    for node, answer in gather_results_or_errors(queries).items():
        if isinstance(answer, NasError):
            errors.update({name: str(answer) for name, _brick in by_node[node]})
            remaining.extend(by_node[node])
        else:
            counts.update(answer)
    names = {name for name, _brick in remaining}
    for volume in started_volumes:
        if volume.name in names:
            _count_through_glusterd(client, volume, counts, errors, job=job)
    return counts, errors


def _read_node_indices(client: GlusterClient, node: str, bricks: Sequence[VolumeBrick], job: Job) -> HealIndices:
    paths = [brick.path for _volume, brick in bricks]
    indices = client.query_node(node, commands.heal_indices(paths), partial(parse_indices, brick_count=len(paths)), job)
    return {(name, brick.name): index for (name, brick), index in zip(bricks, indices, strict=True)}


def _count_through_glusterd(
    client: GlusterClient, volume: Volume, counts: HealIndices, errors: dict[str, str], job: Job
) -> None:
    if volume.type is VolumeType.DISPERSE:
        errors.setdefault(
            volume.name, _("Some bricks are on nodes that are not in the profile, so their entries cannot be counted.")
        )
        return
    try:
        heal_counts, _node = client.query(commands.volume_heal_count(volume.name), parse_heal_count, job)
    except NasError as error:
        errors[volume.name] = str(error)
        return
    counts.update({(volume.name, brick): HealIndex(n) for brick, n in heal_counts.items()})
    errors.pop(volume.name, None)


def _online_bricks(volume: Volume, reports: Mapping[str, StatusReport]) -> list[Brick]:
    """Return the online bricks of a volume that supports self-heal. An offline brick's index is meaningless."""
    report = reports.get(volume.name)
    if report is None or volume.type is VolumeType.DISTRIBUTE:
        return []
    online = [brick for brick in report.bricks if brick.online]
    keys = {(brick.host_uuid, brick.path) for brick in online} | {(brick.host, brick.path) for brick in online}
    return [
        brick for brick in volume.bricks if (brick.host_uuid, brick.path) in keys or (brick.host, brick.path) in keys
    ]
