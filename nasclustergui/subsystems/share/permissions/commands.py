"""The commands that run the scripts in resources/share/permissions."""

import json
from functools import cache
from typing import Literal

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.node_library import bundle_script, bundled_script
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.share.model.permissions import Acl, AclStorage, KeptPermissions

BINDINGS_PACKAGE = "python3-samba"
BINDINGS_MISSING_STATUS = 3
ACL_MODULES = ("acl_entries", "narrower", "tree_job")
_PYTHON = ("/usr/bin/python3", "-Ic")  # Only the distribution's own Python has Samba's bindings.
_TIMEOUT = 90.0
_RECURSIVE_ACTIONS = frozenset({"propagate", "close"})


def acl_command(
    action: Literal["read", "set", "propagate", "close"], storage: AclStorage, path: str, *acls: Acl | KeptPermissions
) -> Command:
    return Command(
        (*_PYTHON, _acl_script(), action, _as_json(storage), path, *map(_as_json, acls)),
        timeout=None if action in _RECURSIVE_ACTIONS else _TIMEOUT,
        include_in_recording=False,
        read_only=action == "read",
        finishes_before_undo=action == "set",
    )


def is_propagation(command: Command) -> bool:
    return command.argv[:2] == _PYTHON and not _RECURSIVE_ACTIONS.isdisjoint(command.argv[3:4])


def stop_command(propagation: Command) -> Command:
    argv = (*propagation.argv[:3], "stop", *propagation.argv[3:])
    return Command(argv, timeout=_TIMEOUT, include_in_recording=False)


def accounts_command(action: Literal["names", "sids", "ids", "login"], *arguments: str) -> Command:
    argv = (*_PYTHON, bundled_script("share", "permissions", "accounts.py"), action, *arguments)
    return Command(argv, timeout=_TIMEOUT, include_in_recording=False, read_only=True)


@cache
def _acl_script() -> str:
    modules = {name: resource_text("share", "permissions", f"{name}.py") for name in ACL_MODULES}
    return bundle_script(resource_text("share", "permissions", "acl.py"), modules)


def _as_json(value: object) -> str:
    return json.dumps(to_json_data(value))
