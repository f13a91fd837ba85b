"""Derive the `server` line of a new server from those of the same backend, adapting server-specific options."""

import re
from collections.abc import Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.directives import with_option
from nasclustergui.subsystems.balancer.document import ConfigLine
from nasclustergui.subsystems.balancer.listeners import canonical_ip, host_part
from nasclustergui.subsystems.balancer.proxies import ConfiguredServer
from nasclustergui.subsystems.balancer.specs import ServerSpec

_NEVER_SHARED = ("id", "guid", "track", "redir", "disabled", "addr", "agent-addr")
_MAY_NAME_A_SERVER = ("verifyhost", "sni", "check-sni")


def line_for_new_server(server: ServerSpec, siblings: Sequence[ConfiguredServer]) -> ConfigLine:
    """Copy the last sibling's line. Raise InvalidInput if the new server needs a value that cannot be derived."""
    template = siblings[-1]
    line = template.line.with_word(2, server.address).with_word(1, server.name)
    for option in _NEVER_SHARED:
        line = with_option(line, option, value=False)
    if any(canonical_ip(method) for method in line.word_after("init-addr").split(",")):
        line = with_option(line, "init-addr", value=False)
    for option in _MAY_NAME_A_SERVER:
        if line.word_after(option):
            line = with_option(line, option, _value_for(option, server, siblings))
    return line


def _value_for(option: str, server: ServerSpec, siblings: Sequence[ConfiguredServer]) -> str:
    template = siblings[-1]
    value = template.line.word_after(option)
    if len(siblings) > 1 and all(sibling.line.word_after(option) == value for sibling in siblings):
        return value
    old_host = host_part(template.address)
    new_host = host_part(server.address)
    same_kind = bool(canonical_ip(old_host)) == bool(canonical_ip(new_host))
    renamings = [(old_host, new_host)] if same_kind else []
    for old, new in (*renamings, (template.name, server.name)):
        before, *after = re.split(rf"(?<![\w.-]){re.escape(old)}(?![\w-])", value, maxsplit=1)
        if after:
            return before + new + after[0]
    if len(siblings) == 1 and old_host not in value:
        return value
    text = _("Each server has its own “{option}” here: add {server} by editing the configuration file.")
    raise InvalidInput(text.format(option=option, server=server.name), field="servers")
