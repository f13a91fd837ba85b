"""Read ACLs and look up accounts on a node. Nothing is changed."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.config.validation import groups_by_bare_name
from nasclustergui.subsystems.share.domain.status import require_working_membership
from nasclustergui.subsystems.share.model.permissions import (
    SPECIAL_NAMES,
    AclKind,
    AclStorage,
    BindingsMissing,
    DomainAccountStatus,
    EffectiveAccess,
    Permissions,
    ShareLogin,
)
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.permissions.commands import (
    BINDINGS_MISSING_STATUS,
    BINDINGS_PACKAGE,
    accounts_command,
    acl_command,
)
from nasclustergui.subsystems.share.permissions.effective_access import effective_access
from nasclustergui.subsystems.share.permissions.share_rules import ShareRules
from nasclustergui.subsystems.share.storage.acl_storage import normalize_path, share_storage, storage_nodes

_NUMBER = r"(0|[1-9][0-9]{0,9})"
_TRUSTEE_PATTERNS = {AclKind.POSIX: rf"(user|group):{_NUMBER}", AclKind.WINDOWS: rf"S-1(-{_NUMBER}){{2,16}}"}


def read_permissions(nodes: Nodes, state: ShareState, share_name: str, path: str, job: Job) -> Permissions:
    share = state.require_share(share_name)
    source = storage_nodes(state, share)[0]
    node = nodes[source.name]
    path = normalize_path(path, is_whole_volume=not share.directory)
    found = read_acls(node, share_storage(source, share), path, job)
    acls = filter(None, (found.acl, found.parent_acl, *found.posix_acls.values()))
    trustees = {trustee for acl in acls for trustee in acl.trustees}
    with _naming_domain_faults(node, state, job):
        return replace(found, share=share.name, names=_read_names(node, trustees, job))


def read_acls(node: Node, storage: AclStorage, path: str, job: Job) -> Permissions:
    """Read the permissions, without the names of the share and the trustees."""
    command = acl_command("read", storage, path)
    known = {"share": "", "path": path, "node": node.name}
    found: Permissions = _query(node, command, Permissions, job, known=known)
    return found


def with_group_prefix(state: ShareState, permissions: Permissions, name: str) -> str:
    """Return "@sales" for "sales" if that can only mean the group."""
    node = state.node(permissions.node)
    is_special = name.lower() in map(str.lower, SPECIAL_NAMES[permissions.acl.kind].values())
    return name if node is None or is_special else groups_by_bare_name(node).get(name.lower(), name)


def find_trustees(
    nodes: Nodes, state: ShareState, permissions: Permissions, names: Iterable[str], job: Job
) -> dict[str, str]:
    """Return the trustee for each user or @group. Raises InvalidInput if one is unknown."""
    kind = permissions.acl.kind
    known = {
        name.lower(): trustee for trustee, name in permissions.names.items() if trustee in permissions.acl.trustees
    }
    known |= {name.lower(): trustee for trustee, name in SPECIAL_NAMES[kind].items()}
    spellings = {name: with_group_prefix(state, permissions, name) for name in names}
    trustees = {
        name: name if re.fullmatch(_TRUSTEE_PATTERNS[kind], name) else known.get(name.lower(), "")
        for name in spellings.values()
    }
    node = nodes[permissions.node]
    with _naming_domain_faults(node, state, job):
        if missing := [name for name, trustee in trustees.items() if not trustee and name.lstrip("@")]:
            command = accounts_command("ids" if kind is AclKind.POSIX else "sids", *missing)
            trustees |= _query(node, command, Mapping[str, str], job)
        for name, trustee in trustees.items():
            if not trustee:
                text = _("{node} knows no user or group “{name}”.").format(node=permissions.node, name=name)
                raise InvalidInput(text, hint=_("Write a group as @NAME."))
    return {name: trustees[spelling] for name, spelling in spellings.items()}


def read_effective_access(
    nodes: Nodes, state: ShareState, job: Job, *, share_name: str, user: str, path: str
) -> EffectiveAccess:
    permissions = read_permissions(nodes, state, share_name, path, job)
    node = nodes[permissions.node]
    share_node = state.node(node.name)
    assert share_node is not None
    rules = ShareRules(state.require_share(share_name), share_node, user)
    with _naming_domain_faults(node, state, job):
        login = read_login(node, rules, job)
    if login.user is None or login.user.domain_status is DomainAccountStatus.UNKNOWN:
        require_working_membership(node, share_node, job)
    groups = (trustee for trustee in (login.user.trustees if login.user else ()) if trustee.startswith("group:"))
    names = _read_names(node, {*groups, *(entry.trustee for entry in login.share_acl)}, job)
    return effective_access(rules, login, replace(permissions, names={**permissions.names, **names}))


def read_login(node: Node, rules: ShareRules, job: Job) -> ShareLogin:
    login: ShareLogin = _query(node, accounts_command("login", *rules.lookup_arguments()), ShareLogin, job)
    return login


@contextmanager
def _naming_domain_faults(node: Node, state: ShareState, job: Job) -> Iterator[None]:
    """If a lookup fails or times out, report a fault of the domain membership instead, if there is one."""
    try:
        yield
    except NasError:
        if share_node := state.node(node.name):
            require_working_membership(node, share_node, job)
        raise


def _read_names(node: Node, trustees: set[str], job: Job) -> dict[str, str]:
    special = SPECIAL_NAMES[AclKind.POSIX] | SPECIAL_NAMES[AclKind.WINDOWS]
    command = accounts_command("names", *sorted(trustees - special.keys()))
    return {**special, **_query(node, command, Mapping[str, str], job)}


def _query(node: Node, command: Command, result_type: object, job: Job, known: Mapping[str, str] = {}) -> Any:
    result = node.run(command, job)
    if result.status == BINDINGS_MISSING_STATUS:
        text = _("Windows ACLs need the package {package} on {node}.").format(package=BINDINGS_PACKAGE, node=node.name)
        raise BindingsMissing(text, hint=_("Install it with “share permissions setup”."))
    if result.status:
        text = _("The permissions cannot be read on {node}.").format(node=node.name)
        raise NasError(text, hint=printable(result.stderr.strip().rpartition("\n")[2]), details=result.stderr)
    try:
        last_line = result.stdout.strip().rpartition("\n")[2]  # Samba may log before it.
        return from_json_data(result_type, {**json.loads(last_line), **known})
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(node.name, result) from error
