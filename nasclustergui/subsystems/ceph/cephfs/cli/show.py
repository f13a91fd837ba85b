"""Handlers of the `ceph fs` commands that only read. They fail instead of printing a list that could not be read."""

import shlex
from argparse import Namespace
from collections.abc import Sequence
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import print_message, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr, write_bytes
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cephfs import columns
from nasclustergui.subsystems.ceph.cephfs.model import FILE_SYSTEMS_TAB, CephFsDirectory, FileSystemContents
from nasclustergui.subsystems.ceph.cephfs.mounting import client_requirements, keyring_text, mount_instructions
from nasclustergui.subsystems.ceph.cephfs.read import read_secret
from nasclustergui.subsystems.ceph.cephfs.validation import require_file_system, require_key
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, DaemonKind
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.tables.columns import Column, build_text_rows


def _print_items(options: Namespace, table_columns: Sequence[Column[Any]], items: Sequence[Any]) -> Exit:
    return print_result(options, to_json_data(items), build_text_rows(table_columns, items), _("No entries."))


def _file_system_json(state: CephState, file_system: CephFileSystem) -> dict[str, Any]:
    return {
        **to_json_data(file_system),
        "is_available": file_system.is_available,
        "pools": [pool.name for pool in state.pools_of(file_system)],
    }


def _contents(state: CephState, name: str) -> FileSystemContents:
    require_file_system(state, name)
    unread = _("Unknown")  # In a recording from before the first listing
    return state.cephfs.contents_of(name) or FileSystemContents(name, directories_error=unread, sessions_error=unread)


def list_file_systems(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    data = [_file_system_json(state, file_system) for file_system in state.file_systems]
    table = build_text_rows(columns.file_system_columns(state), state.file_systems)
    health = assess_health(options, "ceph", state)
    paths = [ceph_path(FILE_SYSTEMS_TAB, file_system.name) for file_system in state.file_systems]
    return print_result(options, health.add_to_json(data, paths), health.add_to_table(table, paths), _("No entries."))


def show_file_system(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    file_system = require_file_system(state, options.name)
    contents = _contents(state, options.name)
    servers = [*state.metadata_servers_of(options.name), *state.metadata_servers_of("")]
    if options.json:
        print_json(
            {**to_json_data(contents), **_file_system_json(state, file_system), "servers": to_json_data(servers)}
        )
        return Exit.OK
    print_table(build_text_rows(columns.file_system_columns(state), [file_system]))
    with_quota = [directory for directory in contents.directories if directory.quota_fraction is not None]
    for table in (
        build_text_rows(columns.server_columns(), servers),
        build_text_rows(columns.directory_columns(), with_quota),
        build_text_rows(columns.session_columns(), contents.sessions),
    ):
        if len(table) > 1:
            print_line()
            print_table(table)
    for error in dict.fromkeys(filter(None, (contents.directories_error, contents.sessions_error))):
        print_line()
        print_line(error)
    return Exit.OK


def list_servers(session: Session, options: Namespace) -> Exit:
    return _print_items(options, columns.server_columns(), read_state(session).daemons_of(DaemonKind.METADATA_SERVER))


def _read_directories(session: Session, name: str) -> tuple[CephFsDirectory, ...]:
    contents = _contents(read_state(session, with_listings=True), name)
    if contents.directories_error:
        text = _("The directories of {name} have not been read.").format(name=name)
        raise ServiceDown(text, hint=contents.directories_error)
    if not contents.is_complete:
        print_stderr(columns.incomplete_listing_text(name))
    return contents.directories


def list_directories(session: Session, options: Namespace) -> Exit:
    return _print_items(options, columns.directory_columns(), _read_directories(session, options.name))


def list_snapshots(session: Session, options: Namespace) -> Exit:
    data = []
    table: list[tuple[str, ...]] = [(_("Directory"), _("Name"), _("Created"))]
    for directory in _read_directories(session, options.name):
        for snapshot in directory.snapshots:
            data.append({"file_system": directory.file_system, "path": directory.path, **to_json_data(snapshot)})
            table.append((printable(directory.location), printable(snapshot.name), short_time(snapshot.created_at)))
    return print_result(options, data, table, _("No entries."))


def list_keys(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    inventory = state.cephfs
    if inventory.keys_error:
        raise ServiceDown(_("The keys have not been read."), hint=inventory.keys_error)
    return _print_items(options, columns.key_columns(state), inventory.keys)


def show_key(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    key = require_key(state, options.name)
    if options.keyring:
        node = session.require_manager(CEPH).nodes[state.admin_node]
        secret = run_query(session, key.entity, partial(read_secret, node, state.profile, key.entity))
        keyring = keyring_text(key.entity, secret)
        if options.json:
            print_json({"entity": key.entity, "keyring": keyring})
        else:
            write_bytes(keyring.encode())
        return Exit.OK
    instructions = mount_instructions(state, key)
    sections = []
    for each in instructions[:1]:
        needs = client_requirements(state)
        sections.append(f"# {needs}\n")
        sections.append(f"# /etc/ceph/ceph.conf\n{each.configuration}")
        sections.append(f"# {each.keyring_path}\n{_('Print it with --keyring, and let only root read it.')}\n")
    for each in instructions:
        if each.warning:
            sections.append(f"# {each.warning}\n")
        sections.append(f"{shlex.join(('mkdir', '-p', each.mount_point))}\n")
        sections.append(f"# {_('Kernel client')}\n{each.kernel_command}\n")
        sections.append(f"# /etc/fstab\n{each.fstab_line}\n")
        sections.append(f"# ceph-fuse\n{each.fuse_command}\n")
    data = {**to_json_data(key), "mounts": to_json_data(instructions)}
    return print_message(options, data, "\n".join(sections).rstrip())


def list_clients(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=not options.blocklisted)
    if options.blocklisted:
        return _print_items(options, columns.blocklist_columns(), state.blocklisted_clients)
    for file_system in state.file_systems:
        if error := _contents(state, file_system.name).sessions_error:
            raise ServiceDown(_("The clients of {name} have not been read.").format(name=file_system.name), hint=error)
    key_column: Column[Any] = Column(_("Key"), lambda client: client.entity or None)
    return _print_items(options, [*columns.session_columns(), key_column], state.cephfs.sessions)
