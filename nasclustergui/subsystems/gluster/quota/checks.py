"""The preconditions and postconditions of quota steps."""

from dataclasses import dataclass, replace
from math import isclose

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.model import is_quota_enabled
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quota.model import QuotaLimit
from nasclustergui.subsystems.gluster.quota.read import NoSuchDirectory, read_daemons, read_limits

_UNKNOWN_LIMIT = "?"


class QuotaEnabled(VolumeCheck, precondition="quota_on"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("Quotas have been disabled on {volume} in the meantime.").format(volume=self.volume)
        return "" if is_quota_enabled(pool.read_volume(self.volume, job).options) else text


class QuotaDisabled(VolumeCheck, precondition="quota_off"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("Quotas have been enabled on {volume} in the meantime.").format(volume=self.volume)
        return text if is_quota_enabled(pool.read_volume(self.volume, job).options) else ""


class QuotaDaemonsRun(VolumeCheck, postcondition="quota_daemons_run"):
    """The daemon runs on each connected peer that has a brick of the volume."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        disconnected = pool.read_volumes_and_peers(job).disconnected_uuids
        volume = pool.read_volume(self.volume, job)
        bricks = tuple(brick for brick in volume.bricks if brick.host_uuid not in disconnected)
        daemons = read_daemons(pool, replace(volume, bricks=bricks), job)
        nodes = [node for node, found in daemons.items() if not found.quotad_running]
        return _("No quota daemon was found on {nodes}.").format(nodes=", ".join(nodes)) if nodes else ""


@stored_as(is_object_limit="objects")
@dataclass(frozen=True)
class LimitCheck(VolumeCheck):
    path: str
    is_object_limit: bool

    def read_limit(self, pool: Pool, job: Job) -> QuotaLimit | None:
        return read_limits(pool, self.volume, self.is_object_limit, job, self.path).get(self.path)


@dataclass(frozen=True)
class LimitUnchanged(LimitCheck, precondition="limit_unchanged"):
    old: str  # See `same_limit`.

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        if self.old == _UNKNOWN_LIMIT:
            return ""
        try:
            limit = self.read_limit(pool, job)
        except NoSuchDirectory:
            return _("Directory {path} does not exist on {volume}.").format(path=self.path, volume=self.volume)
        text = _("Someone else has changed the limit on {path} in the meantime.")
        return "" if _stored_limit(limit) == self.old else text.format(path=self.path)


@dataclass(frozen=True)
class QuotaLimitIs(LimitCheck, postcondition="quota_limit_is"):
    """The directory has this hard limit, or no limit if `hard` is None.

    A limit passes while gluster hides its numbers, which it does until usage is counted. If a path is not UTF-8,
    gluster rounds them, so a difference of 5 % is tolerated.
    """

    hard: int | None

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        limit = self.read_limit(pool, job)
        path = printable(self.path)
        if limit is None:
            return _("{path} has no quota limit of this type.").format(path=path) if self.hard else ""
        tolerance = 0.05 if limit.rounded else 0.0
        if self.hard and (limit.hard is None or isclose(limit.hard, self.hard, rel_tol=tolerance)):
            return ""
        return _("Gluster reports a hard limit of {hard} for {path}.").format(hard=limit.hard or DASH, path=path)


def same_limit(volume: str, path: str, limit: QuotaLimit | None, is_object_limit: bool) -> LimitUnchanged:
    """Require that the directory still has this limit. If its exact numbers are unknown, any limit passes."""
    is_unknown = limit is not None and (limit.rounded or limit.used is None)
    return LimitUnchanged(volume, path, is_object_limit, old=_UNKNOWN_LIMIT if is_unknown else _stored_limit(limit))


def _stored_limit(limit: QuotaLimit | None) -> str:
    return "" if limit is None else f"{limit.hard} {limit.soft_percent}"
