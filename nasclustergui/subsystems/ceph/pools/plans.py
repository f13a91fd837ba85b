"""Plans that create, change and delete pools."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.undo import cleanup_steps
from nasclustergui.subsystems.ceph.failover_volumes import (
    check_failover_pool_redundancy,
    check_holds_no_failover_volumes,
    check_may_have_quota,
    check_not_failover_pool,
)
from nasclustergui.subsystems.ceph.images.validation import check_not_mapped, dependent_clones_error
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Pool
from nasclustergui.subsystems.ceph.pools.checks import FailoverPoolUnused, PoolAbsent, PoolActive, PoolHas, PoolUnused
from nasclustergui.subsystems.ceph.pools.gateway_roles import contents_text, deletion_consequences
from nasclustergui.subsystems.ceph.pools.model import (
    MAX_CHUNKS,
    MAX_PG_COUNT,
    MAX_REPLICAS,
    MIN_REPLICAS,
    ErasureCoding,
    FailureDomain,
    PoolChanges,
    PoolSpec,
    default_min_size,
)
from nasclustergui.subsystems.ceph.reservation import quota_for_new_pool, require_room_for_pool
from nasclustergui.subsystems.ceph.steps import ceph_step
from nasclustergui.subsystems.ceph.validation import check_new_name, check_range, require_image_list, require_pool

_PEERING_TIMEOUT = 180.0
_ALLOW_DELETE = "mon_allow_pool_delete"


class _PlanPart(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


@rebuildable_from_fresh_state
def plan_create_pool(state: CephState, spec: PoolSpec, cluster: str) -> Plan:
    """Plan a new pool, or the remaining steps if its creation was interrupted."""
    _check_spec(spec)
    existing = state.pool(spec.name)
    if existing is not None and not _matches_spec(existing, spec):
        raise NameTaken(_("Pool {pool} already exists with other settings.").format(pool=spec.name), field="name")
    if existing is not None and existing.applications:
        raise AlreadyInEffect(_("Pool {pool} already exists.").format(pool=spec.name), field="name")
    if spec.erasure_coding:
        _check_failure_domains(state, spec.size, spec.erasure_coding.failure_domain)
        consequences = tuple(_erasure_coding_consequences(spec.erasure_coding, spec.application))
    else:
        _check_failure_domains(state, spec.size, FailureDomain.OSD)
        consequences = tuple(_replication_consequences(state, spec.size, default_min_size(spec.size)))
    creation_steps = () if existing else tuple(_creation_steps(state, spec))
    quota = _PlanPart() if spec.is_for_metadata or (existing and existing.quota_bytes) else _first_quota(state, spec)
    plan = Plan(
        title=_("Create pool {pool}").format(pool=spec.name),
        cluster=cluster,
        steps=(*creation_steps, *quota.steps, *_application_steps(state, spec)),
        consequences=(*_autoscaler_warning(state, spec), *quota.consequences, *consequences),
        undo_text=_("Delete the pool."),
        cancel_effect_text=_("If you cancel, create the pool again to finish the remaining steps."),
        locked_resources=(f"ceph/pools/{spec.name}",),
        icon="plus",
    )
    if state.statistics_error:  # Only the manager knows the placement groups.
        return plan
    description = _("All placement groups of {pool} are active").format(pool=spec.name)
    return plan.with_postconditions(PoolActive(spec.name).as_postcondition(description, timeout=_PEERING_TIMEOUT))


def _first_quota(state: CephState, spec: PoolSpec) -> _PlanPart:
    data_chunks = spec.erasure_coding.data_chunks if spec.erasure_coding else 1
    quota = quota_for_new_pool(state, overhead=spec.size / data_chunks)
    if not quota:
        return _PlanPart()
    title = _("Pool {pool} gets a quota of {size}").format(pool=spec.name, size=units.format_size(quota))
    text = _("That is about half of the room that the failover volumes leave. Writes to the pool stop at its quota.")
    change = _change_quota(state, spec.name, "max_bytes", old=0, new=quota, used=0)
    return _PlanPart(change.steps, (Consequence(Severity.INFO, title, text),))


def _check_spec(spec: PoolSpec) -> None:
    check_new_name(spec.name)
    check_not_failover_pool(spec.name, field="name")
    check_new_name(spec.application, field="application")
    if coding := spec.erasure_coding:
        check_range(coding.data_chunks, low=2, high=MAX_CHUNKS, label=_("Data chunks (k)"), field="data_chunks")
        check_range(coding.coding_chunks, low=1, high=MAX_CHUNKS, label=_("Coding chunks (m)"), field="coding_chunks")
    else:
        check_range(spec.replicas, low=MIN_REPLICAS, high=MAX_REPLICAS, label=_("Replicas"), field="size")
    if spec.pg_count is not None and not (0 < spec.pg_count <= MAX_PG_COUNT and spec.pg_count.bit_count() == 1):
        text = _("The number of placement groups must be a power of two, up to {limit}.")
        raise InvalidInput(text.format(limit=MAX_PG_COUNT), field="pg_count")


def _autoscaler_warning(state: CephState, spec: PoolSpec) -> Iterator[Consequence]:
    failures = (detail for check in state.checks if check.code.startswith("MGR_MODULE") for detail in check.details)
    if spec.pg_count is None and any("pg_autoscaler" in failure for failure in failures):
        text = _("Choose a fixed number of placement groups.")
        yield Consequence(Severity.WARN, _("The autoscaler is not running"), text)


def _matches_spec(pool: Pool, spec: PoolSpec) -> bool:
    erasure_code_profile = pool.erasure_code_profile if pool.is_erasure_coded else ""
    is_unfinished = not pool.applications and not pool.objects
    return (
        pool.size == spec.size
        and erasure_code_profile == (spec.erasure_coding.profile_name if spec.erasure_coding else "")
        and spec.pg_count in (None, pool.pg_num)
        and (is_unfinished or spec.application in pool.applications)
    )


def _count_failure_domains(state: CephState, domain: FailureDomain) -> int:
    osds = [osd for osd in state.osds if osd.is_in]
    if domain is FailureDomain.OSD:
        return len(osds)
    return len({osd.rack if domain is FailureDomain.RACK else osd.host for osd in osds} - {""})


def _check_failure_domains(state: CephState, needed: int, domain: FailureDomain) -> None:
    available = _count_failure_domains(state, domain)
    if available < needed:
        text = {
            FailureDomain.OSD: _("The pool needs {needed} OSDs, but the cluster has {available}."),
            FailureDomain.HOST: _("The pool needs {needed} hosts with OSDs, but the cluster has {available}."),
            FailureDomain.RACK: _("The pool needs {needed} racks with OSDs, but the cluster has {available}."),
        }[domain]
        raise InvalidInput(text.format(needed=needed, available=available), field="size")


def _replication_consequences(state: CephState, size: int, min_size: int) -> Iterator[Consequence]:
    if _count_failure_domains(state, FailureDomain.HOST) < size:
        text = _("The default CRUSH rule puts each replica on another host, so the pool would stay undersized.")
        yield Consequence(Severity.WARN, _("There are fewer hosts than replicas"), text)
    yield from _min_size_warnings(size=size, min_size=min_size, data_chunks=1)
    yield _usable_space(1 / size)


def _erasure_coding_consequences(coding: ErasureCoding, application: str) -> Iterator[Consequence]:
    size = coding.data_chunks + coding.coding_chunks
    min_size = min(coding.data_chunks + 1, size - 1)
    yield from _min_size_warnings(size=size, min_size=min_size, data_chunks=coding.data_chunks)
    if coding.failure_domain is FailureDomain.OSD:
        yield Consequence(Severity.WARN, _("The failure of one host can affect several chunks of an object"))
    if application == "rbd":
        text = _("Create images in a replicated pool and choose this one as their data pool.")
        yield Consequence(Severity.INFO, _("RBD can use an erasure-coded pool only as a data pool"), text)
    yield _usable_space(coding.data_chunks / size)


def _min_size_warnings(*, size: int, min_size: int, data_chunks: int) -> Iterator[Consequence]:
    if min_size == data_chunks:
        text = _("If another OSD fails during that time, data is lost.")
        yield Consequence(Severity.WARN, _("Writes continue when no redundancy is left"), text)
    if min_size == size:
        yield Consequence(Severity.WARN, _("I/O stops whenever one of the pool's OSDs is down"))


def _usable_space(fraction: float) -> Consequence:
    return Consequence(
        Severity.INFO, _("{percent} of the raw space is usable").format(percent=units.format_percent(100 * fraction))
    )


def _creation_steps(state: CephState, spec: PoolSpec) -> Iterator[Step]:
    if coding := spec.erasure_coding:
        title = _("Define the erasure code profile {name}").format(name=coding.profile_name)
        settings = (
            f"k={coding.data_chunks}",
            f"m={coding.coding_chunks}",
            f"crush-failure-domain={coding.failure_domain}",
        )
        yield ceph_step(state, title, ("osd", "erasure-code-profile", "set", coding.profile_name, *settings))
        options = ["--pool_type=erasure", f"--erasure_code_profile={coding.profile_name}"]
    else:
        options = ["--pool_type=replicated", f"--size={spec.replicas}"]
    autoscale_mode = "off" if spec.pg_count else "on"
    expected = {"size": spec.size, "pg_autoscale_mode": autoscale_mode}
    options.append(f"--autoscale_mode={autoscale_mode}")
    if spec.pg_count:
        options.append(f"--pg_num={spec.pg_count}")
        expected["pg_num_target"] = spec.pg_count
    step = ceph_step(
        state, _("Create pool {pool}").format(pool=spec.name), ("osd", "pool", "create", spec.name, *options)
    )
    yield step.with_postconditions(_settings_condition(spec.name, expected))


def _application_steps(state: CephState, spec: PoolSpec) -> Iterator[Step]:
    if spec.erasure_coding and spec.application in ("rbd", "cephfs"):
        yield _set_step(state, spec.name, "allow_ec_overwrites", "true")
    title = _("Enable the application {application} on the pool").format(application=spec.application)
    step = ceph_step(state, title, ("osd", "pool", "application", "enable", spec.name, spec.application))
    yield step.with_postconditions(_settings_condition(spec.name, {"application": spec.application}))


def _settings_condition(pool: str, settings: Mapping[str, object]) -> Postcondition:
    expected = {key: str(value) for key, value in settings.items()}
    description = _("Pool {pool} has {settings}").format(pool=pool, settings=", ".join(map("=".join, expected.items())))
    return PoolHas(pool, expected).as_postcondition(description)


def _set_step(state: CephState, pool: str, key: str, value: object, risk: Risk = Risk.SAFE) -> Step:
    title = _("Set {key} to {value}").format(key=key, value=value)
    step = ceph_step(state, title, ("osd", "pool", "set", pool, key, str(value)), risk=risk)
    return step.with_postconditions(_settings_condition(pool, {key: value}))


@rebuildable_from_fresh_state
def plan_change_pool(state: CephState, name: str, changes: PoolChanges, cluster: str) -> Plan:
    pool = require_pool(state, name)
    parts = (
        _change_size(state, pool, changes),
        _change_quota(state, name, "max_bytes", old=pool.quota_bytes, new=changes.quota_bytes, used=pool.stored),
        _change_quota(state, name, "max_objects", old=pool.quota_objects, new=changes.quota_objects, used=pool.objects),
    )
    steps = tuple(step for part in parts for step in part.steps)
    if not steps:
        raise AlreadyInEffect(_("Pool {pool} already has these settings.").format(pool=name))
    quota = pool.quota_bytes if changes.quota_bytes is None else changes.quota_bytes
    changed = replace(pool, size=changes.size or pool.size, quota_bytes=quota)
    require_room_for_pool(state, changed, field="size" if quota == pool.quota_bytes else "quota")
    consequences = dict.fromkeys(consequence for part in parts for consequence in part.consequences)
    return Plan(
        title=_("Change pool {pool}").format(pool=name),
        cluster=cluster,
        steps=steps,
        consequences=sort_by_severity(consequences),
        undo_text=_("Set the previous values again."),
        confirmation_name=name,
        locked_resources=(f"ceph/pools/{name}",),
        icon="pencil",
    )


def _change_size(state: CephState, pool: Pool, changes: PoolChanges) -> _PlanPart:
    size = pool.size if changes.size is None else changes.size
    min_size = changes.min_size
    if min_size is None:
        min_size = pool.min_size if size == pool.size else default_min_size(size)
    if (size, min_size) == (pool.size, pool.min_size):
        return _PlanPart()
    check_failover_pool_redundancy(pool, size=size, min_size=min_size)
    steps = []
    consequences = []
    if size != pool.size:
        _check_resizable(state, pool, size)
        if size < pool.size:
            risk = Risk.DESTRUCTIVE
            consequences.append(
                Consequence(Severity.WARN, _("Replicas are deleted, so the pool survives fewer failures"))
            )
        else:
            risk = Risk.CAUTION
            consequences.append(Consequence(Severity.INFO, _("Ceph copies all of the pool's data in the background")))
        steps.append(_set_step(state, pool.name, "size", size, risk))
        consequences += _replication_consequences(state, size, min_size)
    else:
        consequences += _min_size_warnings(size=size, min_size=min_size, data_chunks=pool.data_chunks)
    check_range(min_size, low=pool.data_chunks, high=size, label="min_size", field="min_size")
    if any(len(groups.acting) < min_size for groups in state.placement_groups_of(pool)):
        consequences.append(
            Consequence(Severity.CRITICAL, _("I/O stops until the pool has min_size copies of its data"))
        )
    steps.append(_set_step(state, pool.name, "min_size", min_size, Risk.CAUTION))  # Setting the size resets it.
    return _PlanPart(tuple(steps), tuple(consequences))


def _check_resizable(state: CephState, pool: Pool, size: int) -> None:
    if pool.is_erasure_coded:
        raise InvalidInput(_("The size of an erasure-coded pool cannot be changed."), field="size")
    check_range(size, low=MIN_REPLICAS, high=MAX_REPLICAS, label=_("Replicas"), field="size")
    if size < pool.size:
        return
    _check_failure_domains(state, size, FailureDomain.OSD)
    if pool.stored is None or pool.max_available is None:
        raise InvalidInput(_("The pool's usage is unknown."), hint=state.statistics_error, field="size")
    if pool.stored * (size - pool.size) > pool.max_available * pool.size:
        raise InvalidInput(_("The OSDs have too little free space for the additional replicas."), field="size")


def _change_quota(state: CephState, pool: str, key: str, *, old: int, new: int | None, used: int | None) -> _PlanPart:
    if new is None or new == old:
        return _PlanPart()
    if new:
        check_may_have_quota(pool, field="quota" if key == "max_bytes" else "objects")
    warnings = []
    if new and used is None:
        warnings.append(Consequence(Severity.WARN, _("The usage is unknown; writes stop if it exceeds the quota")))
    elif used and 0 < new <= used:
        warnings.append(
            Consequence(Severity.CRITICAL, _("Writes stop, because the pool has already reached this quota"))
        )
    title = _("Set the quota {key} to {value}") if new else _("Remove the quota {key}")
    set_quota = ("osd", "pool", "set-quota", pool, key)
    step = ceph_step(
        state,
        title.format(key=key, value=units.format_size(new) if key == "max_bytes" else units.format_count(new)),
        (*set_quota, str(new)),
        risk=Risk.CAUTION if warnings else Risk.SAFE,
        undo=(*set_quota, str(old)),
    )
    step = step.with_postconditions(
        _settings_condition(pool, {f"quota_{key}": new}), after_undo=[_settings_condition(pool, {f"quota_{key}": old})]
    )
    return _PlanPart((step,), tuple(warnings))


@rebuildable_from_fresh_state
def plan_delete_pool(state: CephState, name: str, cluster: str) -> Plan:
    pool = require_pool(state, name)
    _check_deletable(state, pool)
    title = _("Delete pool {pool}").format(pool=name)
    checks = (FailoverPoolUnused(), PoolUnused(name)) if name == FAILOVER_POOL else (PoolUnused(name),)
    allow = with_preconditions(_allow_deletion_step(state), *checks)
    delete = ceph_step(
        state, title, ("osd", "pool", "delete", name, name, "--yes-i-really-really-mean-it"), risk=Risk.DESTRUCTIVE
    )
    is_gone = PoolAbsent(name).as_postcondition(_("{name} no longer exists").format(name=name))
    contents = (
        _("The pool's usage is unknown.")
        if pool.stored is None
        else _("The pool stores {size}.").format(size=units.format_size(pool.stored))
    )
    consequences = [Consequence(Severity.CRITICAL, _("All data in the pool is lost"), contents)]
    consequences += deletion_consequences(state, pool)
    images = [image.name for image in state.images if image.pool == name]
    images += [image.name for image in state.trash if image.pool == name]
    if images:
        consequences.append(
            Consequence(
                Severity.CRITICAL, _("Its images are deleted, including those in the trash"), summarize_names(images)
            )
        )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(allow, delete.with_postconditions(is_gone), *cleanup_steps([allow])),
        consequences=tuple(consequences),
        undo_text=_("The data can only be restored from a backup."),
        confirmation_name=name,
        locked_resources=("ceph/pools",),
        icon="trash-2",
    )


def _check_deletable(state: CephState, pool: Pool) -> None:
    if pool.is_internal:
        raise InvalidInput(_("Pool {pool} belongs to the Ceph manager.").format(pool=pool.name))
    if "nodelete" in pool.flags:
        raise InvalidInput(_("Pool {pool} is protected by the flag nodelete.").format(pool=pool.name))
    for file_system in state.file_systems:
        if pool.id in file_system.pool_ids:
            raise InvalidInput(
                _("Pool {pool} belongs to the file system {name}.").format(pool=pool.name, name=file_system.name)
            )
    for gateway in state.daemons_of(DaemonKind.GATEWAY):
        if pool.name == ".rgw.root" or pool.name.startswith(f"{gateway.file_system_or_zone}.rgw."):
            text = _("The object gateway {name} serves S3 from pool {pool}.").format(name=gateway.name, pool=pool.name)
            if contents := contents_text(pool):
                text = join_sentences(text, _("It holds: {contents}.").format(contents=contents))
            raise InvalidInput(text, hint=_("Stop the gateways of its zone first."))
    if pool.can_hold_images:
        require_image_list(state, pool.name)
    check_holds_no_failover_volumes(state, pool.name)
    prefix = f"{pool.name}/"
    for host in state.hosts:
        for spec in (*(mapping.spec for mapping in host.mappings), *host.rbdmap_images):
            if spec.startswith(prefix):
                check_not_mapped(state, spec)
    if clones := [image.spec for image in state.images if image.parent.startswith(prefix) and image.pool != pool.name]:
        raise dependent_clones_error(pool.name, clones)


def _allow_deletion_step(state: CephState) -> Step:
    """Override the option only in the leading monitor's memory, so that the cluster's configuration stays as it is."""
    leader = next((monitor.name for monitor in state.monitors if monitor.is_leader), "*")
    config = ("tell", f"mon.{leader}", "config")
    step = ceph_step(
        state, _("Allow pool deletion"), (*config, "set", _ALLOW_DELETE, "true"), undo=(*config, "unset", _ALLOW_DELETE)
    )
    return step.with_undo_title(_("Stop allowing pool deletion"))
