"""Read the quota limits that a backup, a snapshot or a volume has."""

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from nasclustergui.cluster.file_server.restore.model import SavedLimit
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.remote.node import Nodes, run_checked
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.model import is_quota_enabled
from nasclustergui.subsystems.gluster.quota.model import UNCOUNTED_LIMIT, DirectoryQuota, VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

QUOTAS_FILE = "quotas.json"


def parse_limits(text: str) -> tuple[SavedLimit, ...] | None:
    try:
        return tuple(from_json_data(SavedLimit, entry) for entry in json.loads(text))
    except ValueError, TypeError, LookupError, AttributeError:
        return None


def require_backup_limits(files: Mapping[str, str]) -> tuple[SavedLimit, ...]:
    limits = parse_limits(files.get(QUOTAS_FILE, ""))
    if limits is None:
        raise NasError(_("This backup has no list of the quota limits."))
    return limits


def read_brick_limits(nodes: Nodes, volume: str, job: Job, *, snapshot: str = "") -> tuple[SavedLimit, ...]:
    """Ask one node after the other, until one has a brick of the volume or snapshot. Raises NasError."""
    argv = ("python3", "-I", "-X", "utf8", "-c", bundled_script("restore", "read_limits.py"), volume, snapshot)
    command = Command(argv, timeout=60.0, read_only=True, include_in_recording=False)
    for name in nodes.online_names():
        with suppress(NasError):
            if (limits := parse_limits(run_checked(nodes[name], command, job).stdout)) is not None:
                return limits
    raise NasError(_("No brick of {name} can be read.").format(name=snapshot or volume))


def read_quota_target(session: Session, name: str, job: Job) -> QuotaTarget:
    """Read a volume's limits without their usage. `quota list` can fail once a limited folder has been deleted."""
    state = session.require_manager(GLUSTER).read_for_planning(job)
    volume = state.volume(name)
    if volume is None:
        raise InvalidInput(_("There is no started volume named “{volume}”.").format(volume=name))
    is_enabled = is_quota_enabled(volume.options)
    directories: dict[str, DirectoryQuota] = {}
    for stored in read_brick_limits(session.nodes, name, job) if is_enabled else ():
        limit = replace(UNCOUNTED_LIMIT, hard=stored.hard)
        directory = directories.get(stored.path) or DirectoryQuota(stored.path)
        if stored.is_object_limit:
            directories[stored.path] = replace(directory, object_limit=limit)
        else:
            directories[stored.path] = replace(directory, size_limit=limit)
    return QuotaTarget(volume, VolumeQuota(is_enabled, tuple(directories.values())), state, session.profile.name)
