"""Plans for client keys, sessions and the blocklist."""

import re
from collections.abc import Iterator

from nasclustergui.core.access.changes import gain_consequences
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.addresses import blocklist_address
from nasclustergui.subsystems.ceph.cephfs.checks import KeyAbsent, KeyGrants, NotBlocklisted, SessionAbsent
from nasclustergui.subsystems.ceph.cephfs.data_access import tagging_advice, untagged_pools
from nasclustergui.subsystems.ceph.cephfs.model import ROOT, CephFsKey, CephFsSession, PathAccess, is_within
from nasclustergui.subsystems.ceph.cephfs.validation import (
    entity_name,
    parse_location,
    require_directory,
    require_file_system,
    require_key,
    require_keys,
)
from nasclustergui.subsystems.ceph.failover_volumes import check_not_failover_key, check_not_fence
from nasclustergui.subsystems.ceph.grants import key_grants
from nasclustergui.subsystems.ceph.key_steps import delete_key_step
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.plans import admitted_consequence
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter
from nasclustergui.subsystems.ceph.steps import ceph_step
from nasclustergui.subsystems.ceph.validation import check_new_name

_RESOURCES = ("ceph/cephfs/clients",)
_CAPABILITY_PATH = re.compile(r"[A-Za-z0-9_./-]+")  # `ceph fs authorize` does not quote the path.
_EVICTION_TIMEOUT = 60.0


@rebuildable_from_fresh_state
def plan_create_key(state: CephState, name: str, location: str, cluster: str, *, is_writable: bool = True) -> Plan:
    check_new_name(name.removeprefix("client."))
    entity = entity_name(name)
    check_not_failover_key(entity)
    file_system, path = parse_location(location)
    if pools := untagged_pools(state, require_file_system(state, file_system)):
        text = _("The key could mount CephFS {name}, but not read or write files in it.").format(name=file_system)
        raise InvalidInput(text, hint=tagging_advice(pools[0], file_system), field="path")
    if path != ROOT:
        require_directory(state, location)
    if not _CAPABILITY_PATH.fullmatch(path):
        text = _("The path of a key can only contain the letters A to Z, digits, “_”, “.” and “-”.")
        raise InvalidInput(text, field="path")
    require_keys(state)
    access = PathAccess(file_system, path, is_writable=is_writable)
    if existing := state.cephfs.key(entity):
        error = AlreadyInEffect if existing.access == (access,) else NameTaken
        raise error(_("Ceph has a key named {name}.").format(name=entity), field="name")
    title = _("Create key {name}").format(name=entity)
    # Without --out-file, the secret would be printed into the job's log.
    arguments = ("fs", "authorize", file_system, entity, path, "rw" if is_writable else "r", "--out-file=/dev/null")
    description = _("{name} can read and write {location}") if is_writable else _("{name} can only read {location}")
    grants = KeyGrants(entity, location, is_writable).as_postcondition(
        description.format(name=entity, location=location)
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(with_preconditions(ceph_step(state, title, arguments), KeyAbsent(entity)).with_postconditions(grants),),
        consequences=(
            *_path_consequences(state, access),
            *([admitted_consequence(port_filter)] if (port_filter := cluster_filter(state)) else ()),
            *gain_consequences(list(key_grants(state, CephFsKey(entity, (access,))))),
        ),
        undo_text=_("Delete the key."),
        locked_resources=_RESOURCES,
        icon="key-round",
    )


def _path_consequences(state: CephState, access: PathAccess) -> Iterator[Consequence]:
    if access.path == ROOT:
        return
    with_quota = [
        directory.path
        for directory in state.cephfs.directories
        if directory.file_system == access.file_system
        and directory.quota_fraction is not None
        and is_within(access.path, directory.path)
    ]
    if access.is_writable and with_quota and access.path not in with_quota:
        title = _("The quota of {path} may not be enforced for this key").format(path=with_quota[-1])
        text = _("Its clients cannot see that directory. Set a quota on {path} too.").format(path=access.path)
        yield Consequence(Severity.WARN, title, text)
    text = _("A modified client could still access other files' objects in the data pool.")
    yield Consequence(Severity.INFO, _("The metadata servers enforce the path"), text)


@rebuildable_from_fresh_state
def plan_delete_key(state: CephState, name: str, cluster: str, *, evict: bool = False) -> Plan:
    entity = require_key(state, name).entity
    sessions = [session for session in state.cephfs.sessions if session.entity == entity]
    title = _("Delete the key {name}").format(name=entity)
    steps = [delete_key_step(state, entity, risk=Risk.DESTRUCTIVE)]
    consequences = [Consequence(Severity.WARN, _("Nobody can mount with this key any more"))]
    if evict:
        _require_sessions(state)
        steps += (_eviction_step(state, session) for session in sessions)
    if evict and sessions:
        consequences += _eviction_consequences(sessions)
    elif not evict:
        text = _("They keep their access until they are evicted or their tickets expire.")
        clients = summarize_names(session.label for session in sessions)
        severity = Severity.WARN if sessions else Severity.INFO
        headline = _("Mounted clients stay connected")
        consequences.append(Consequence(severity, f"{headline}: {clients}" if clients else headline, text))
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Create a new key, and give its secret to the clients."),
        confirmation_name=entity,
        locked_resources=_RESOURCES,
        icon="trash-2",
    )


def _require_sessions(state: CephState) -> None:
    for file_system in state.file_systems:
        contents = state.cephfs.contents_of(file_system.name)
        if contents is None or contents.sessions_error:
            text = _("The clients of {name} have not been read.").format(name=file_system.name)
            raise InvalidInput(text, hint=contents.sessions_error if contents else "")


@rebuildable_from_fresh_state
def plan_evict_client(state: CephState, session_id: str, cluster: str) -> Plan:
    session = next((session for session in state.cephfs.sessions if str(session.id) == session_id), None)
    if session is None:
        _require_sessions(state)
        raise NotFound(_("No client has the ID {id}.").format(id=printable(session_id)))
    step = _eviction_step(state, session)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(_eviction_consequences([session])),
        undo_text=_("Mount the file system again on the client."),
        confirmation_name=str(session.id),
        locked_resources=_RESOURCES,
        icon="unplug",
    )


def _eviction_step(state: CephState, session: CephFsSession) -> Step:
    """The other ranks drop the session when they see the new blocklist."""
    label = printable(session.label)
    arguments = ("tell", f"mds.{session.file_system}:{session.rank}", "client", "evict", f"id={session.id}")
    step = ceph_step(state, _("Evict client {name}").format(name=label), arguments, risk=Risk.DESTRUCTIVE)
    description = _("Client {name} has no session").format(name=label)
    check = SessionAbsent(session.file_system, session.id)
    return step.with_postconditions(check.as_postcondition(description, timeout=_EVICTION_TIMEOUT))


def _eviction_consequences(sessions: list[CephFsSession]) -> Iterator[Consequence]:
    clients = summarize_names(printable(session.label) for session in sessions)
    yield Consequence(Severity.CRITICAL, _("Writes that an evicted client has not flushed are lost"), clients)
    text = _("Its mount is blocklisted, by default for an hour. With a valid key, it can mount again at once.")
    yield Consequence(Severity.INFO, _("An evicted client gets I/O errors until it mounts again"), text)


@rebuildable_from_fresh_state
def plan_unblock_client(state: CephState, address: str, cluster: str) -> Plan:
    address = blocklist_address(address)
    entry = next((entry for entry in state.blocklisted_clients if entry.address == address), None)
    if entry is None:
        raise NotFound(_("{address} is not on the blocklist.").format(address=printable(address)))
    check_not_fence(state, entry)
    title = _("Remove {address} from the blocklist").format(address=address)
    removal = ("range", "rm") if entry.is_range else ("rm",)
    step = ceph_step(state, title, ("osd", "blocklist", *removal, address), risk=Risk.CAUTION)
    is_lifted = NotBlocklisted(address).as_postcondition(
        _("{address} is no longer blocklisted").format(address=address)
    )
    text = _("Other clients may have changed the same files or images since. Mounting again is safer.")
    undo_text = _("Evict the client again.")
    if address in state.blocklisted_addresses:
        text = _("If the address was fenced after a failure, make sure that its machine has been restarted since.")
        command = f"ceph osd blocklist {'range add' if entry.is_range else 'add'} {address}"
        undo_text = _("Run “{command}”.").format(command=command)
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_lifted),),
        consequences=(Consequence(Severity.WARN, _("The client could write outdated data"), text),),
        undo_text=undo_text,
        locked_resources=_RESOURCES,
        icon="lock-open",
    )
