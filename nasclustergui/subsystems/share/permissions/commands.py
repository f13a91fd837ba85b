"""The commands that run the scripts in resources/share/permissions."""

from __future__ import annotations

import json
from typing import Literal

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.node_library import bundled_script
from nasclustergui.subsystems.share.permissions.model import Acl, AclStorage

BINDINGS_PACKAGE = "python3-samba"
BINDINGS_MISSING_STATUS = 3
_PYTHON = ("/usr/bin/python3", "-Ic")  # Only the distribution's own Python has Samba's bindings.
_TIMEOUT = 90.0
_RECURSIVE_ACTIONS = frozenset({"propagate", "close"})


def acl_command(
    action: Literal["read", "set", "propagate", "close"], storage: AclStorage, path: str, *acls: Acl
) -> Command:
    script = bundled_script("share", "permissions", "acl.py")
    return Command(
        (*_PYTHON, script, action, _as_json(storage), path, *map(_as_json, acls)),
        timeout=None if action in _RECURSIVE_ACTIONS else _TIMEOUT,
        include_in_recording=False,
        read_only=action == "read",
        finishes_before_undo=action == "set",
    )


def is_propagation(command: Command) -> bool:
    return command.argv[:2] == _PYTHON and not _RECURSIVE_ACTIONS.isdisjoint(command.argv[3:4])


def accounts_command(action: Literal["names", "sids", "ids", "login"], *arguments: str) -> Command:
    argv = (*_PYTHON, bundled_script("share", "permissions", "accounts.py"), action, *arguments)
    return Command(argv, timeout=_TIMEOUT, include_in_recording=False, read_only=True)


def _as_json(value: object) -> str:
    return json.dumps(to_json_data(value))
