"""The preconditions and postconditions of pool plans."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any

from nasclustergui.core.check import Check
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.failover_volumes import CTDB_LOCK_OBJECT, FAILOVER_POOL
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.failover_volumes import volumes_remain_error
from nasclustergui.subsystems.ceph.images.checks import check_no_watchers, check_no_watchers_in_trash, query_if_exists
from nasclustergui.subsystems.ceph.images.validation import dependent_clones_error
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors
from nasclustergui.subsystems.ceph.validation import require_pool
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text

_CTDB_LOCK_NAME = "ctdb_reclock_mutex"
_PRINT_CTDB_LOCK = r"[ ! -e /etc/ctdb/ctdb.conf ] || sed -nE 's/^\s*(cluster|recovery) lock\s*=//p' /etc/ctdb/ctdb.conf"


def _read_pool(manager: CephManager, name: str, job: Job) -> dict[str, Any] | None:
    return next((pool for pool in manager.query("osd", "dump", job=job)["pools"] if pool["pool_name"] == name), None)


@dataclass(frozen=True)
class PoolHas(Check[CephManager], postcondition="pool.has"):
    pool_name: str
    settings: Mapping[str, str]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        pool = _read_pool(manager, self.pool_name, job)
        if pool is None:
            return does_not_exist_text(self.pool_name)
        derived = {
            "application": ",".join(pool["application_metadata"]),
            "allow_ec_overwrites": "true" if "ec_overwrites" in pool["flags_names"] else "false",
        }
        return describe_differences(self.settings, pool | derived)


@dataclass(frozen=True)
class PoolActive(Check[CephManager], postcondition="pool.active"):
    pool: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        groups = manager.query("pg", "ls-by-pool", self.pool, job=job).get("pg_stats", ())
        states = {group["state"] for group in groups} or {"unknown"}
        inactive = sorted(state for state in states if "active" not in state.split("+"))
        return _("Ceph reports {values}.").format(values=", ".join(inactive)) if inactive else ""


@dataclass(frozen=True)
class PoolAbsent(Check[CephManager], postcondition="pool.absent"):
    pool: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return still_exists_text(self.pool) if _read_pool(manager, self.pool, job) else ""


@dataclass(frozen=True)
class PoolUnused(Check[CephManager], precondition="pool.unused"):
    """No client has one of the pool's images open, and no image of another pool depends on it.

    `rbd` is asked directly, because the state omits namespaces and pools without the application rbd.
    """

    pool: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        state = manager.read(job)
        pool = require_pool(state, self.pool)
        if not pool.may_hold_rbd_data:
            return ""
        if not pool.is_erasure_coded:
            _check_images_unused(manager, pool.name, job)
        for other in state.pools:
            if other.id != pool.id and other.may_hold_rbd_data and not other.is_erasure_coded:
                for label, image in _read_all_images(manager, other.name, job):
                    _check_independent(label, image, pool.name)
        return ""


@dataclass(frozen=True)
class FailoverPoolUnused(Check[CephManager], precondition="pool.no_failover_volumes"):
    """The failover volumes' pool has no image, and CTDB neither holds its cluster lock there nor would take it."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        option = f"--pool={FAILOVER_POOL}"
        names = list(manager.query_rbd("ls", option, job=job))
        names += (entry["name"] for entry in manager.query_rbd("trash", "ls", "--all", option, job=job))
        if names:
            error = volumes_remain_error(names)
            raise PlanOutdated(str(error), hint=error.hint)
        if users := _nodes_with_lock_in_pool(manager, job) or _ctdb_lock_holders(manager, job):
            text = _("CTDB has its cluster lock in pool {pool}, and would stop serving all shares. Used by: {users}.")
            hint = _("Keep the pool for as long as “cluster lock” in /etc/ctdb/ctdb.conf names it.")
            raise PlanOutdated(text.format(pool=FAILOVER_POOL, users=summarize_names(users)), hint=hint)
        return ""


def _nodes_with_lock_in_pool(manager: CephManager, job: Job) -> list[str]:
    """This also finds a CTDB that is stopped. Raises NasError if a node cannot be read."""
    command = shell(_PRINT_CTDB_LOCK).as_side_effect_free()
    tasks = {name: partial(run_checked, manager.nodes[name], command) for name in manager.nodes}
    return [name for name, result in gather_or_raise(tasks, job).items() if FAILOVER_POOL in result.stdout.split()]


def _ctdb_lock_holders(manager: CephManager, job: Job) -> list[str]:
    reader = manager.rbd_reader(job)
    command = commands.rados(
        reader.profile, f"--pool={FAILOVER_POOL}", "lock", "info", CTDB_LOCK_OBJECT, _CTDB_LOCK_NAME
    )
    result = reader.node.run(command, job) if command else None
    if result and result.status and "(2) " in result.stderr:  # There is no such object.
        return []
    if result is None or result.status:
        text = _("It is unknown whether CTDB uses pool {pool}, because “rados lock info” failed.")
        raise PlanOutdated(text.format(pool=FAILOVER_POOL), details=result.stderr if result else "")
    with translate_parse_errors():
        return [locker["addr"] for locker in parse_document(result.stdout)["lockers"]]


def _check_images_unused(manager: CephManager, pool: str, job: Job) -> None:
    locations = _locations(manager, pool, job)
    for path, options in locations.items():
        for name in manager.query_rbd("ls", *options, job=job):
            spec = f"{path}/{name}"
            job.report_progress(_("Checking {image}").format(image=spec))
            check_no_watchers(manager, spec, job)
        for image_id, label in _trashed_images(manager, path, options, job):
            job.report_progress(_("Checking {image}").format(image=label))
            check_no_watchers_in_trash(manager, label, options, image_id, job)
    if len(locations) > 1:
        text = _("Pool {pool} has RBD namespaces, whose images the plan does not show.").format(pool=pool)
        raise PlanOutdated(text, hint=_("Remove them with “rbd namespace remove” first."))


def _check_independent(label: str, image: Any, pool: str) -> None:
    if image.get("data_pool") == pool:
        raise PlanOutdated(_("{image} stores its data in pool {pool}.").format(image=label, pool=pool))
    if image.get("parent", {}).get("pool") == pool:
        error = dependent_clones_error(pool, [label])
        raise PlanOutdated(str(error), hint=error.hint)


def _locations(manager: CephManager, pool: str, job: Job) -> dict[str, list[str]]:
    """Return the options that select the pool and each of its namespaces, by path."""
    locations = {pool: [f"--pool={pool}"]}
    for entry in manager.query_rbd("namespace", "ls", f"--pool={pool}", job=job):
        locations[f"{pool}/{entry['name']}"] = [f"--pool={pool}", f"--namespace={entry['name']}"]
    return locations


def _trashed_images(manager: CephManager, path: str, options: list[str], job: Job) -> Iterator[tuple[str, str]]:
    """Yield the ID and a label of each image in the trash of a pool or namespace."""
    for entry in manager.query_rbd("trash", "ls", "--all", *options, job=job):
        yield entry["id"], _("{image} (in the trash)").format(image=f"{path}/{entry['name']}")


def _read_all_images(manager: CephManager, pool: str, job: Job) -> Iterator[tuple[str, Any]]:
    """Yield a label and the `rbd info` of each image, including those in namespaces and in the trash."""
    for path, options in _locations(manager, pool, job).items():
        labels = {f"--image={name}": f"{path}/{name}" for name in manager.query_rbd("ls", *options, job=job)}
        for image_id, label in _trashed_images(manager, path, options, job):
            labels[f"--image-id={image_id}"] = label
        for selector, label in labels.items():
            job.report_progress(_("Checking {image}").format(image=label))
            if image := query_if_exists(manager, "info", *options, selector, job=job):
                yield label, image
