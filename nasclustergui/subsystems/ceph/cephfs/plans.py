"""Plans that create, change and delete file systems."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.ceph.cephfs.checks import FileSystemAbsent, FileSystemHas, FileSystemUnused, mounted_text
from nasclustergui.subsystems.ceph.cephfs.health import SLOW_TAKEOVER_CHECKS, server_warnings
from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.cephfs.model import FileSystemChanges, FileSystemSpec
from nasclustergui.subsystems.ceph.cephfs.server_plans import (
    SERVERS_RESOURCE,
    check_joinable,
    is_available,
    no_standby_warning,
    server_names,
    start_servers,
    unmanaged_reason,
)
from nasclustergui.subsystems.ceph.cephfs.validation import require_file_system
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, DaemonKind, Pool
from nasclustergui.subsystems.ceph.pools.model import PoolSpec
from nasclustergui.subsystems.ceph.pools.plans import plan_create_pool, plan_delete_pool
from nasclustergui.subsystems.ceph.steps import ceph_step
from nasclustergui.subsystems.ceph.validation import check_new_name, check_range

MAX_RANKS = 256
MAX_NAME_LENGTH = 80  # Leaves room for the pools' prefix and suffix
# The name in `ceph fs set` of each field of `FileSystemChanges`
_SETTING_NAMES = {
    "max_mds": "max_mds",
    "allows_standby_replay": "allow_standby_replay",
    "allows_snapshots": "allow_new_snaps",
}


def pool_names(file_system: str) -> tuple[str, str]:
    """Return the names of the metadata pool and the data pool, as `ceph fs volume create` chooses them."""
    return f"cephfs.{file_system}.meta", f"cephfs.{file_system}.data"


def _unused_pools(state: CephState, names: Sequence[str]) -> list[Pool]:
    used_ids = {pool_id for file_system in state.file_systems for pool_id in file_system.pool_ids}
    return [pool for pool in state.pools if pool.name in names and pool.id not in used_ids]


@rebuildable_from_fresh_state
def plan_create_file_system(
    state: CephState, spec: FileSystemSpec, hosts: tuple[MetadataHost, ...], cluster: str
) -> Plan:
    """Plan a file system with its pools and metadata servers, or the remaining steps of an interrupted creation."""
    _check_new_file_system(state, spec)
    pool_plans = []
    metadata_pool, data_pool = pool_names(spec.name)
    for name in (metadata_pool, data_pool):
        pool_spec = PoolSpec(
            name,
            replicas=spec.replicas,
            pg_count=spec.pg_count,
            application="cephfs",
            is_for_metadata=name == metadata_pool,
        )
        with suppress(AlreadyInEffect):
            pool_plans.append(plan_create_pool(state, pool_spec, cluster))
    servers = start_servers(state, hosts)
    consequences = [*_standby_consequences(state, hosts), *servers.consequences]
    consequences += (consequence for plan in pool_plans for consequence in plan.consequences)
    title = _("Create file system {name}").format(name=spec.name)
    # It is created last, because Ceph reports an error for a file system without a metadata server.
    create = ceph_step(state, title, ("fs", "new", spec.name, *pool_names(spec.name)))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(
            *servers.steps,
            *(step for plan in pool_plans for step in plan.steps),
            create.with_postconditions(is_available(spec.name)),
        ),
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=_("Delete the file system."),
        cancel_effect_text=_("If you cancel, create the file system again to finish the remaining steps."),
        locked_resources=(SERVERS_RESOURCE, "ceph/pools", *(f"node/{host.node}/system" for host in hosts)),
        icon="plus",
    )


def _check_new_file_system(state: CephState, spec: FileSystemSpec) -> None:
    check_new_name(spec.name)
    if not spec.name[0].isalpha() or len(spec.name) > MAX_NAME_LENGTH:
        hint = _("Start with a letter, and use at most {limit} characters.").format(limit=MAX_NAME_LENGTH)
        raise InvalidInput(_("“{name}” is not a valid name.").format(name=spec.name), hint=hint, field="name")
    names = pool_names(spec.name)
    if existing := state.file_system(spec.name):
        is_same = [(pool.name, pool.size) for pool in state.pools_of(existing)] == [(n, spec.replicas) for n in names]
        error = AlreadyInEffect if is_same else NameTaken
        raise error(_("The file system {name} already exists.").format(name=spec.name), field="name")
    unused = _unused_pools(state, names)
    for pool in state.pools:
        if pool.name in names and (pool.objects or pool not in unused):
            text = _("Pool {pool} already exists and is not empty.").format(pool=pool.name)
            raise NameTaken(text, hint=_("Choose another name, or delete the pool."), field="name")


def _standby_consequences(state: CephState, hosts: Sequence[MetadataHost]) -> Iterator[Consequence]:
    """Raise InvalidInput unless a metadata server will be free for a new file system, and warn if it is the last."""
    servers = state.daemons_of(DaemonKind.METADATA_SERVER)
    known_names = {server.name for server in servers}
    free_nodes = [server.node or server.name for server in state.metadata_servers_of("")]
    free_nodes += (host.node for host in hosts for name in server_names(host) if name not in known_names)
    missing_ranks = sum(
        max(0, each.max_mds - each.active_rank_count) for each in state.file_systems if each.is_joinable
    )
    if len(free_nodes) <= missing_ranks:
        hint = unmanaged_reason(state) or _("Select two nodes that have no active metadata server.")
        raise InvalidInput(_("No metadata server is free for the file system."), hint=hint, field="nodes")
    if len(set(free_nodes)) - missing_ranks < 2:
        yield no_standby_warning()


@rebuildable_from_fresh_state
def plan_change_file_system(state: CephState, name: str, changes: FileSystemChanges, cluster: str) -> Plan:
    file_system = require_file_system(state, name)
    changed = [field for field in _SETTING_NAMES if getattr(changes, field) not in (None, getattr(file_system, field))]
    if not changed:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=name))
    consequences: list[Consequence] = []
    if changes.max_mds is not None and "max_mds" in changed:
        consequences += _rank_consequences(state, file_system, changes.max_mds)
    if changes.allows_standby_replay and "allows_standby_replay" in changed:
        text = _("It takes over faster, but is no longer available to other ranks and file systems.")
        consequences.append(Consequence(Severity.INFO, _("A standby follows the journal of each rank"), text))
    return Plan(
        title=_("Change file system {name}").format(name=name),
        cluster=cluster,
        steps=tuple(_set_step(state, file_system, field, getattr(changes, field)) for field in changed),
        consequences=tuple(consequences),
        undo_text=_("Set the previous values again."),
        locked_resources=(SERVERS_RESOURCE,),
        icon="pencil",
    )


def _rank_consequences(state: CephState, file_system: CephFileSystem, max_mds: int) -> Iterator[Consequence]:
    check_range(max_mds, low=1, high=MAX_RANKS, label="max_mds", field="max_mds")
    _refuse_during(state, server_warnings(state, file_system.name), field="max_mds")
    if max_mds > file_system.max_mds:
        check_joinable(state, file_system.name, field="max_mds")
    spare = len(state.metadata_servers_of("")) + file_system.active_rank_count - max_mds
    if max_mds > file_system.max_mds and spare < 0:
        text = _("There are too few standby metadata servers for {count} ranks.").format(count=max_mds)
        raise InvalidInput(text, hint=_("Add a metadata server on another node first."), field="max_mds")
    if spare <= 0 and not any(server.is_standby for server in state.metadata_servers_of(file_system.name)):
        yield no_standby_warning()


def _refuse_during(state: CephState, checks: Sequence[str], *, field: str = "") -> None:
    """Raise InvalidInput if there are any of the health checks during which newer releases refuse the command."""
    if checks and state.has_release_since(19):
        text = _("Ceph refuses this while a metadata server is unhealthy.")
        hint = _("Wait until Ceph no longer reports {check}.").format(check=", ".join(checks))
        raise InvalidInput(text, hint=hint, field=field)


def _set_step(state: CephState, file_system: CephFileSystem, field: str, value: int) -> Step:
    name = file_system.name
    setting = _SETTING_NAMES[field]
    old = getattr(file_system, field)

    def has_value(expected: int) -> Postcondition:
        description = f"{name}: {setting} = {str(expected).lower()}"
        return FileSystemHas(name, {field: str(expected)}).as_postcondition(description)

    step = ceph_step(
        state,
        _("Set {key} to {value}").format(key=setting, value=str(value).lower()),
        ("fs", "set", name, setting, str(value).lower()),
        undo=("fs", "set", name, setting, str(old).lower()),
    )
    return step.with_postconditions(has_value(value), after_undo=[has_value(old)])


@rebuildable_from_fresh_state
def plan_delete_file_system(state: CephState, name: str, cluster: str) -> Plan:
    """Plan the deletion of a file system and its pools, or of the pools that an interrupted deletion has left."""
    steps: list[Step] = []
    consequences: list[Consequence] = []
    pools = _unused_pools(state, pool_names(name))
    if state.file_system(name) or not pools:
        file_system = require_file_system(state, name)
        pools = state.pools_of(file_system)
        steps += _removal_steps(state, file_system)
        consequences += _removal_consequences(state, file_system)
    if shared := [pool for pool in pools if _has_other_users(state, pool, name)]:
        title = _("Pools that have other uses are kept, with the data in them")
        consequences.append(Consequence(Severity.WARN, title, summarize_names(pool.name for pool in shared)))
    doomed = [pool for pool in pools if pool not in shared]
    steps += _pool_deletion_steps(state, doomed, cluster)
    if not steps:
        require_file_system(state, name)
    contents = ", ".join(f"{pool.name} ({format_size(pool.stored)})" for pool in doomed)
    loss = Consequence(Severity.CRITICAL, _("All files and snapshots are lost, and the pools are deleted"), contents)
    return Plan(
        title=_("Delete file system {name}").format(name=name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(loss, *consequences),
        undo_text=_("The data can only be restored from a backup."),
        cancel_effect_text=_("If you cancel, pools may remain. Delete them on the Pools tab."),
        confirmation_name=name,
        locked_resources=(SERVERS_RESOURCE, "ceph/pools"),
        icon="trash-2",
    )


def _has_other_users(state: CephState, pool: Pool, file_system: str) -> bool:
    others = (each for each in state.file_systems if each.name != file_system)
    return pool.applications != ("cephfs",) or any(pool.id in other.pool_ids for other in others)


def _removal_steps(state: CephState, file_system: CephFileSystem) -> Iterator[Step]:
    name = file_system.name
    contents = state.cephfs.contents_of(name)
    if contents and contents.sessions and not contents.sessions_error:
        raise InvalidInput(mounted_text(name, contents.sessions), hint=_("Unmount it there, or evict the clients."))
    _refuse_during(state, [code for code in server_warnings(state, name) if code in SLOW_TAKEOVER_CHECKS])
    stop = ceph_step(
        state, _("Take {name} offline").format(name=name), ("fs", "fail", name), risk=Risk.CAUTION
    ).with_postconditions(
        FileSystemHas(name, {"is_joinable": "False"}).as_postcondition(_("{name} is offline").format(name=name))
    )
    yield with_preconditions(stop, FileSystemUnused(name)) if file_system.is_available else stop
    title = _("Delete file system {name}").format(name=name)
    remove = ceph_step(state, title, ("fs", "rm", name, "--yes-i-really-mean-it"), risk=Risk.DESTRUCTIVE)
    yield remove.with_postconditions(
        FileSystemAbsent(name).as_postcondition(_("{name} no longer exists").format(name=name))
    )


def _removal_consequences(state: CephState, file_system: CephFileSystem) -> Iterator[Consequence]:
    if not file_system.is_available:
        text = _("Without an active metadata server, it is unknown whether clients still have it mounted.")
        yield Consequence(Severity.WARN, _("Clients may be waiting for it"), text)
    keys = [key.entity for key in state.cephfs.keys if any(each.file_system == file_system.name for each in key.access)]
    if keys:
        title = _("Its keys remain, and would work for a new file system of the same name")
        yield Consequence(Severity.WARN, title, summarize_names(keys))
    yield Consequence(Severity.INFO, _("The metadata servers remain as standbys"))


def _pool_deletion_steps(state: CephState, pools: Sequence[Pool], cluster: str) -> list[Step]:
    """Merge the pools' deletion plans, so that deletion is allowed only once."""
    without_file_systems = replace(state, file_systems=())
    plans = [plan_delete_pool(without_file_systems, pool.name, cluster) for pool in pools]
    steps = [step for plan in plans[:1] for step in plan.steps if not step.is_cleanup]
    steps += (step for plan in plans[1:] for step in plan.steps if step.risk is Risk.DESTRUCTIVE)
    steps += (step for plan in plans[:1] for step in plan.steps if step.is_cleanup)
    return steps
