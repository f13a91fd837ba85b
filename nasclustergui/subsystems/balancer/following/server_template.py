"""Derives the options of the servers that a follower adds from those in the configuration file."""

import re
from functools import lru_cache

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.directives import with_option
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.proxies import backend_section, configured_servers
from nasclustergui.subsystems.balancer.server_options import line_for_new_server
from nasclustergui.subsystems.balancer.specs import ServerSpec

FIRST_VERSION_THAT_ADDS = (2, 6)
_HASH_ALGORITHMS = ("source", "uri", "url_param", "hdr", "rdp-cookie", "hash")
NAME_PLACEHOLDER = "%NAME%"
# Added servers have IP addresses, and HAProxy refuses options for name resolution at runtime.
_RESOLUTION_OPTIONS = ("init-addr", "resolvers", "resolve-prefer", "resolve-net", "resolve-opts")


@lru_cache(64)
def added_server_options(config: bytes, balancer: str) -> str:
    """Return the options, with those of `default-server`, which HAProxy ignores at runtime. Raises InvalidInput."""
    section = backend_section(HaproxyConfig(config), balancer)
    servers = configured_servers(section)
    if section.own_directives("server-template") or any("track" in server.line.words[3:] for server in servers):
        text = _("{balancer} uses “server-template” or “track”, so it cannot follow a service.")
        raise InvalidInput(text.format(balancer=balancer), field="balancer")
    words = [word for line in section.effective_lines if line.starts_with("default-server") for word in line.words[1:]]
    if servers:
        line = line_for_new_server(ServerSpec(NAME_PLACEHOLDER, "0.0.0.0:1"), servers)
        line = with_option(line, "cookie", NAME_PLACEHOLDER if line.word_after("cookie") else False)
        has_one_active_server = len(servers) > 1 and sum(not server.backup for server in servers) == 1
        words += with_option(line, "backup", has_one_active_server).words[3:]
    else:
        words.append("check")
    for option in _RESOLUTION_OPTIONS:
        while option in words:
            position = words.index(option)
            del words[position : position + 2]
    return " ".join(word.replace("\\", "\\\\").replace(" ", "\\ ").replace(";", "\\;") for word in words)


def runtime_add_refusal_reason(config: bytes, balancer: str, version: str) -> str:
    """Return why this version of HAProxy is known to refuse servers at runtime, or ""."""
    release = tuple(int(number) for number in re.findall(r"\d+", version)[:2])
    if release and release < FIRST_VERSION_THAT_ADDS:
        return _("Adding servers at runtime requires HAProxy 2.6 or later.")
    section = backend_section(HaproxyConfig(config), balancer)
    algorithm = re.split(r"[ (]", section.setting("balance"))[0]
    is_static_hash = algorithm in _HASH_ALGORITHMS and not section.setting("hash-type").startswith("consistent")
    if algorithm == "static-rr" or is_static_hash:
        return _("The algorithm “{algorithm}” is static.").format(algorithm=algorithm)
    if release == FIRST_VERSION_THAT_ADDS and "cookie" in added_server_options(config, balancer).split():
        return _("HAProxy 2.6 cannot add servers with the “cookie” option at runtime.")
    return ""
