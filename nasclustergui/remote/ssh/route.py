"""Resolves the route to a node and its login settings.

The profile overrides ssh_config, which overrides the defaults.
"""

import getopt
import re
import shlex
from dataclasses import dataclass, replace
from pathlib import Path

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile, SshDefaults
from nasclustergui.remote.ssh.config_files import ConfigRefused
from nasclustergui.remote.ssh.host_config import HostConfig
from nasclustergui.remote.ssh.resolver import HostResolver

DEFAULT_NODE_USER = "root"  # Used if neither the profile nor ssh_config sets a user.
MAX_JUMPS = 8
_DESTINATION_PATTERN = re.compile(
    r"(?:ssh://)?(?:(?P<user>\S+)@)?(?:\[(?P<ip6>[^]\s]+)\]|(?P<host>[^:@/\s]+))(?::(?P<port>\d{1,5}))?/?"
)


@dataclass(frozen=True)
class Hop:
    """One host on the route to a node.

    Attributes:
        known_hosts_name: Its name in known_hosts: the HostKeyAlias, or else `host`.
        identity_files: The private keys to try.
        has_explicit_keys: Whether the keys were configured explicitly, so that an unusable one is reported.
        identities_only: Whether to use only those agent keys that match `identity_files`.
        use_agent: Whether to use the SSH agent.
        has_host_key_alias: Whether `known_hosts_name` is a HostKeyAlias, which known_hosts stores without a port.
        known_hosts: The known_hosts files from ssh_config.
        certificate_files: Certificates to offer in addition to KEY-cert.pub.
        agent_socket: The IdentityAgent, if set.
        proxy_command: A local command whose input and output carry the connection.
        alias: The host as it is given to ssh: an alias, or `host`.
    """

    host: str
    port: int
    user: str
    known_hosts_name: str
    identity_files: tuple[Path, ...] = ()
    has_explicit_keys: bool = False
    identities_only: bool = False
    use_agent: bool = True
    has_host_key_alias: bool = False
    known_hosts: tuple[Path, ...] = ()
    certificate_files: tuple[Path, ...] = ()
    agent_socket: str = ""
    proxy_command: str = ""
    alias: str = ""

    def __str__(self) -> str:
        return f"{self.user}@{self.host}:{self.port}"


@dataclass(frozen=True)
class Route:
    """The route to a node. The last hop is the node, and the others are jump hosts.

    Attributes:
        known_hosts: The user's files for the node's host key. The system's and the application's own file also apply.
        config_warnings: Sentences on parts of ssh_config that could not be used.
    """

    hops: tuple[Hop, ...]
    known_hosts: tuple[Path, ...] = ()
    config_warnings: tuple[str, ...] = ()

    @property
    def target(self) -> Hop:
        return self.hops[-1]


def parse_destination(destination: str) -> NodeProfile:
    """Parse a destination such as "host", "user@host:port" or "ssh://user@host"."""
    match = _DESTINATION_PATTERN.fullmatch(destination)
    if match is None:  # An IPv6 address without brackets, or invalid input.
        user, _at, host = destination.rpartition("@")
        return NodeProfile(destination, host, user)
    return NodeProfile(destination, match["ip6"] or match["host"], match["user"] or "", int(match["port"] or 0))


class SshConfig:
    """Finds routes the way `ssh` does.

    Thread-safe; blocks for a few milliseconds, so do not use it on the GUI thread.
    """

    def __init__(self, defaults: SshDefaults) -> None:
        self.defaults = defaults
        self._resolver = HostResolver(defaults.config)
        self.moved_hosts: dict[str, str] = {}  # By node, the host that is used instead of the profile's.

    def route(self, node: NodeProfile) -> Route:
        """Return the route to a node. Raises Unreachable if a jump host is invalid.

        A node that has moved must present the key that is known for its host in the profile.
        """
        route = self.configured_route(node)
        if node.name not in self.moved_hosts:
            return route
        moved = self.configured_route(replace(node, host=self.moved_hosts[node.name]))
        target = replace(
            moved.target,
            known_hosts_name=route.target.known_hosts_name,
            has_host_key_alias=route.target.has_host_key_alias,
            known_hosts=route.target.known_hosts,
        )
        return replace(moved, hops=(*moved.hops[:-1], target))

    def configured_route(self, node: NodeProfile) -> Route:
        """Like `route`, but without regard to `moved_hosts`."""
        user = node.user or self.defaults.user
        port = node.port or self.defaults.port
        builder = _RouteBuilder(
            node.name, self._resolver, self.defaults, node.identity_files or self.defaults.identity_files
        )
        config = builder.resolve(node.host, user, port, default_user=DEFAULT_NODE_USER)
        hops = builder.hops_to(config, builder.hop(config, prefer_profile_keys=True), node.jump)
        profile_known_hosts = self.defaults.known_hosts
        return Route(
            hops,
            (Path(profile_known_hosts).expanduser(),) if profile_known_hosts else hops[-1].known_hosts,
            tuple(builder.warnings),
        )


class _RouteBuilder:
    """Builds one route. `identities` are the profile's key files, and `warnings` come from ssh_config."""

    def __init__(self, name: str, resolver: HostResolver, defaults: SshDefaults, identities: tuple[str, ...]) -> None:
        self.name = name
        self.resolver = resolver
        self.defaults = defaults
        self.identities = tuple(Path(file).expanduser() for file in identities)
        self.warnings: dict[str, None] = {}

    def resolve(self, host: str, user: str = "", port: int = 0, default_user: str = "") -> HostConfig:
        try:
            config = self.resolver.resolve(host, user, port, default_user)
        except ConfigRefused as error:
            raise Unreachable(self.name, str(error), hint=error.hint) from error
        self.warnings |= dict.fromkeys(config.warnings)
        return config

    def hop(self, config: HostConfig, prefer_profile_keys: bool = False) -> Hop:
        """Build a hop. With `prefer_profile_keys`, the profile's key files override those in ssh_config."""
        use_profile_keys = bool(self.identities) and (prefer_profile_keys or not config.has_explicit_keys)
        use_keys = use_profile_keys or not config.is_disabled("pubkeyauthentication")
        configured_keys = config.identity_files if use_keys else ()
        return Hop(
            host=config.host,
            port=config.port,
            user=config.user,
            known_hosts_name=config.option_value("hostkeyalias", config.host),
            identity_files=self.identities if use_profile_keys else configured_keys,
            has_explicit_keys=use_profile_keys or config.has_explicit_keys,
            identities_only=config.is_enabled("identitiesonly"),
            use_agent=self.defaults.agent and config.agent_socket is not None and use_keys,
            has_host_key_alias="hostkeyalias" in config.options,
            known_hosts=config.known_hosts,
            certificate_files=config.certificate_files,
            agent_socket=config.agent_socket or "",
            proxy_command=config.proxy_command,
            alias=config.alias,
        )

    def hops_to(self, config: HostConfig, hop: Hop, profile_jumps: str = "", depth: int = 0) -> tuple[Hop, ...]:
        """Return all hops up to and including this host. `profile_jumps` overrides the jump hosts in ssh_config."""
        jumps = profile_jumps or config.proxy_jump or _as_proxy_jump(hop)
        if jumps.lower() in ("", "none"):
            return (replace(hop, proxy_command="") if jumps else hop,)
        if depth > MAX_JUMPS:
            message = _("the jump hosts of {jumps} form a loop").format(jumps=jumps)
            hint = _("Correct ProxyJump in your ssh_config. A jump host must not be reached through itself.")
            raise Unreachable(self.name, message, hint=hint)
        hops: tuple[Hop, ...] = ()
        for spec in jumps.split(","):
            # Like ssh, default to the local user. Only jump hosts set in the profile use the profile's user.
            jump = self.resolve(*self.parse_jump(spec), default_user=self.defaults.user if profile_jumps else "")
            if hops:
                hops = (*hops, replace(self.hop(jump), proxy_command=""))
            else:
                hops = self.hops_to(jump, self.hop(jump), profile_jumps="", depth=depth + 1)
        return (*hops, replace(hop, proxy_command=""))

    def parse_jump(self, spec: str) -> tuple[str, str, int]:
        """Parse "user@host:port" into (host, user, port), with "" and 0 for missing parts."""
        match = _DESTINATION_PATTERN.fullmatch(spec.strip())
        if match is None:
            hint = _("Use the format user@host:port, and separate several jump hosts with commas.")
            raise Unreachable(self.name, _("“{jump}” is not a valid jump host").format(jump=spec), hint=hint)
        return match["ip6"] or match["host"], match["user"] or "", int(match["port"] or 0)


def _as_proxy_jump(hop: Hop) -> str:
    """Return the ProxyJump equivalent of the hop's ProxyCommand, or "" if that is more than a plain `ssh -W`."""
    program, _blank, rest = re.sub(r"\s2>\s*/dev/null$", "", hop.proxy_command).strip().partition(" ")
    if not re.fullmatch(r"(?:\S*[/\\])?ssh(?:\.exe)?", program) or re.search(r"[|;&<>$`(){}*?#~]", rest):
        return ""
    try:
        options, destinations = getopt.gnu_getopt(shlex.split(rest), "aqxTW:l:p:J:")
        (destination,) = destinations
    except getopt.GetoptError, ValueError:
        return ""
    flags = dict(options)
    user = flags.get("-l", "")
    port = flags.get("-p", "")
    if flags.get("-W", "").replace("[", "").replace("]", "") != f"{hop.host}:{hop.port}" or (
        len(flags) < len(options) or (user and "@" in destination) or ":" in destination
    ):
        return ""
    destination = (f"{user}@" if user else "") + destination + (f":{port}" if port else "")
    return f"{flags['-J']},{destination}" if "-J" in flags else destination
