"""Run the scripts that read Samba and CTDB on one node."""

import json
import re
from collections.abc import Callable
from functools import cache, partial
from typing import Any, Literal

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundle_script
from nasclustergui.core.resources import Script, resource_text
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.share.model.ctdb import Ctdb
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.parse.config import NodeConfig, parse_config
from nasclustergui.subsystems.share.parse.failure import failure_text
from nasclustergui.subsystems.share.parse.sessions import parse_sessions

Part = Literal["status", "config", "config-and-bricks", "sessions"]

# Seconds for each tool on a node. A poll runs three in a row, and the window gives up after 20 s.
POLL_TIMEOUT = 5.0
READ_TIMEOUT = 15.0
_SCRIPT_ALLOWANCE = 8.0
_STATUS_PARTS = ("status", "sessions")
_DOCSTRING = re.compile(r'^ *""".*?"""\n', re.MULTILINE | re.DOTALL)


@cache
def node_script(part: Part) -> str:
    """Return the script that reads the part, with the modules that it imports."""
    modules = {name: resource_text("share", f"{name}.py") for name in ("samba_tools", "samba_cache")}
    if part not in _STATUS_PARTS:
        return bundle_script(resource_text("share", "snapshot.py"), modules)
    # It is sent with every poll, so it goes without its docstrings.
    main_source = resource_text("share", "samba_status.py")
    script = Script(_DOCSTRING.sub("", main_source), main_source.name)
    return bundle_script(script, {name: _DOCSTRING.sub("", source) for name, source in modules.items()})


def query_node[T](
    node: Node,
    part: Part,
    parse: Callable[[Any], T],
    job: Job,
    timeout: float = READ_TIMEOUT,
    *,
    with_acls: bool = False,
) -> T:
    helpers = [resource_text("share", "folder_acls.py")] if with_acls else []
    argv = ("python3", "-ISc", node_script(part), part, str(timeout), *helpers)
    command = Command(argv, timeout=timeout + _SCRIPT_ALLOWANCE, include_in_recording=False, read_only=True)
    result = node.run(command, job)
    try:
        return parse(json.loads(result.stdout))
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        hint = _("Reading the shares needs Python 3 and Samba 4.17 or later on the node.")
        raise unexpected_output_error(node.name, result, hint) from error


def read_config(node: Node, job: Job) -> NodeConfig:
    """Read one node's configuration and accounts. Raises NasError."""
    config = query_node(node, "config", partial(parse_config, previous=NodeConfig()), job)
    if error := config.error or config.accounts_error:
        raise NasError(error)
    return config


def read_sessions(
    node: Node, job: Job, ctdb: Ctdb | None = None, timeout: float = READ_TIMEOUT
) -> tuple[SmbSession, ...]:
    """Read the sessions that a node knows, which with CTDB are those of all nodes. Raises NasError."""
    node_names = {member.number: member.node for member in ctdb.members} if ctdb else {}

    def parse(data: Any) -> tuple[SmbSession, ...]:
        result = Result(**data)
        if error := failure_text(result):
            raise NasError(error)
        return parse_sessions(result.stdout, node_names, node.name)

    return query_node(node, "sessions", parse, job, timeout)
