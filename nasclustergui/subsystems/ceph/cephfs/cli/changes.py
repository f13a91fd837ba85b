"""The handlers of the `ceph fs` commands that make changes."""

from argparse import Namespace
from collections.abc import Callable, Sequence
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cephfs import client_plans, directory_plans, plans, server_plans
from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.cephfs.model import DirectoryQuota, FileSystemChanges, FileSystemSpec
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.ceph.validation import parse_quota

_SWITCH_VALUES = {"on": True, "off": False}


def _run(
    session: Session, options: Namespace, make_plan: Callable[..., Plan], *arguments: object, **keywords: object
) -> Exit:
    """Read the state, and run the plan `make_plan(state, *arguments, cluster name, **keywords)`."""
    state = read_state(session, with_listings=True)
    return run_plan_command(session, make_plan(state, *arguments, session.profile.name, **keywords), options)


def _read_hosts(session: Session, nodes: Sequence[str]) -> tuple[MetadataHost, ...]:
    for node in nodes:
        if session.profile.node(node) is None:
            raise InvalidInput(_("The profile has no node “{node}”.").format(node=node))
    read_state(session)  # Finds an admin node that responds
    read_host = session.require_manager(CEPH).read_metadata_host
    return tuple(run_without_progress("read", partial(read_host, node)) for node in dict.fromkeys(nodes))


def create_file_system(session: Session, options: Namespace) -> Exit:
    spec = FileSystemSpec(options.name, replicas=options.size, pg_count=options.pg_num)
    return _run(session, options, plans.plan_create_file_system, spec, _read_hosts(session, options.nodes))


def change_file_system(session: Session, options: Namespace) -> Exit:
    changes = FileSystemChanges(
        max_mds=options.max_mds,
        allows_standby_replay=_SWITCH_VALUES.get(options.standby_replay),
        allows_snapshots=_SWITCH_VALUES.get(options.snapshots),
    )
    if changes == FileSystemChanges():
        raise InvalidInput(_("Give at least one of --max-mds, --standby-replay and --snapshots."))
    return _run(session, options, plans.plan_change_file_system, options.name, changes)


def delete_file_system(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plans.plan_delete_file_system, options.name)


def add_servers(session: Session, options: Namespace) -> Exit:
    return _run(session, options, server_plans.plan_add_servers, _read_hosts(session, options.nodes))


def remove_servers(session: Session, options: Namespace) -> Exit:
    [host] = _read_hosts(session, [options.node])
    return _run(session, options, server_plans.plan_remove_servers, host)


def _quota(options: Namespace) -> DirectoryQuota:
    max_bytes = None if options.max_bytes is None else parse_quota(options.max_bytes)
    return DirectoryQuota(max_bytes=max_bytes, max_files=options.max_files)


def create_directory(session: Session, options: Namespace) -> Exit:
    return _run(session, options, directory_plans.plan_create_directory, options.directory, _quota(options))


def set_quota(session: Session, options: Namespace) -> Exit:
    quota = _quota(options)
    if quota == DirectoryQuota():
        raise InvalidInput(_("Give --max-bytes, --max-files or both."))
    return _run(session, options, directory_plans.plan_set_quota, options.directory, quota)


def delete_directory(session: Session, options: Namespace) -> Exit:
    return _run(session, options, directory_plans.plan_delete_directory, options.directory)


def create_snapshot(session: Session, options: Namespace) -> Exit:
    return _run(session, options, directory_plans.plan_create_snapshot, options.directory, options.name)


def delete_snapshot(session: Session, options: Namespace) -> Exit:
    return _run(session, options, directory_plans.plan_delete_snapshot, options.directory, options.name)


def create_key(session: Session, options: Namespace) -> Exit:
    is_writable = not options.read_only
    return _run(
        session, options, client_plans.plan_create_key, options.name, options.directory, is_writable=is_writable
    )


def delete_key(session: Session, options: Namespace) -> Exit:
    return _run(session, options, client_plans.plan_delete_key, options.name, evict=options.evict)


def evict_client(session: Session, options: Namespace) -> Exit:
    return _run(session, options, client_plans.plan_evict_client, options.id)


def unblock_client(session: Session, options: Namespace) -> Exit:
    return _run(session, options, client_plans.plan_unblock_client, options.address)
