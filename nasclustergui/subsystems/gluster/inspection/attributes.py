"""Find directories whose Windows ACLs or other security attributes differ between sets, in a sample."""

from collections import defaultdict
from collections.abc import Sequence

from nasclustergui.core.job import Job
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.subsystems.gluster.inspection.scripts import BrickOutputs, run_for_bricks
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool

_NODE_SPECIFIC = ("security.selinux=", "security.ima=", "security.evm=")


def read_differing_directories(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, tuple[str, ...]]:
    """Return the paths by volume UUID. A second reading rules out changes in progress. Raises Cancelled."""
    first = read_samples(pool, volumes, job)
    affected = [volume for volume in volumes if differing_directories(volume, first)]
    second = read_samples(pool, affected, job)
    return {
        volume.uuid: tuple(sorted(differing_directories(volume, first) & differing_directories(volume, second)))
        for volume in affected
    }


def read_samples(pool: Pool, volumes: Sequence[Volume], job: Job) -> BrickOutputs:
    return run_for_bricks(pool, "sample_attributes.sh", volumes, job)


def differing_directories(volume: Volume, outputs: BrickOutputs) -> set[str]:
    """Return the paths of which no version is on all sets. Differences within a set are left to self-heal."""
    versions: defaultdict[str, dict[int, set[frozenset[str]]]] = defaultdict(dict)
    for index, brick in enumerate(volume.bricks):
        text = outputs.text_by_brick.get((volume.name, brick.name), "")
        for record in f"\n{text}".split("\n# file: ")[1:]:
            name, *lines = record.split("\n")
            path = "/" if name == "." else f"/{unescape_mount_path(name)}"
            attributes = frozenset(
                line for line in lines if line.startswith("security.") and not line.startswith(_NODE_SPECIFIC)
            )
            versions[path].setdefault(index // volume.set_size, set()).add(attributes)
    return {path for path, by_set in versions.items() if not set.intersection(*by_set.values())}
