"""What a probe has to know about the addresses of HAProxy's frontends. No I/O."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from nasclustergui.subsystems.balancer.document import ConfigLine, ConfigSection, HaproxyConfig
from nasclustergui.subsystems.balancer.proxies import configured_servers, routes

_RULE_KEYWORDS = ("tcp-request", "http-request", "http-response")
_DROPPING_ACTIONS = frozenset({"reject", "silent-drop", "tarpit", "expect-proxy", "expect-netscaler-cip"})


@dataclass(frozen=True)
class FrontendBind:
    """One address of a frontend.

    Attributes:
        address: As written, possibly with variables.
        options: The words that follow the address.
        backends: The names of all backends that the frontend routes to.
        server_ports: The ports of the default backend's servers, or 0 for a server that names none.
        expects_server: Whether a request that matches no rule goes to a server, and no rule answers with 5xx.
        may_drop: Whether rules close or ignore the connections of some clients.
        tracks_clients: Whether a stick table counts what each client does, which may end in a ban.
        is_conditional: Whether it is inside an `.if`, which only the node can evaluate.
    """

    frontend: str
    address: str
    options: tuple[str, ...]
    is_http: bool
    backends: tuple[str, ...]
    server_ports: tuple[int, ...]
    expects_server: bool
    may_drop: bool
    tracks_clients: bool
    is_conditional: bool

    def has_option(self, *names: str) -> bool:
        return any(name in self.options for name in names)


@lru_cache(16)
def parse_binds(raw: bytes) -> tuple[FrontendBind, ...]:
    """Return the addresses of all frontends that are not disabled."""
    document = HaproxyConfig(raw)
    sections = {section.name: section for section in document.sections_of("listen", "backend")}
    routed: dict[ConfigSection, dict[str, ConfigSection]] = {}
    for route in routes(document):
        if route.backend in sections:
            routed.setdefault(route.frontend, {})[route.backend] = sections[route.backend]
    return tuple(
        bind
        for frontend in document.sections_of("frontend", "listen")
        if not _is_disabled(frontend)
        for bind in _frontend_binds(frontend, routed.get(frontend, {}))
    )


def _is_disabled(section: ConfigSection) -> bool:
    switches = [line.words[0] for line in section.effective_lines if line.words[0] in ("enabled", "disabled")]
    return switches[-1:] == ["disabled"]


def _frontend_binds(frontend: ConfigSection, routed: Mapping[str, ConfigSection]) -> Iterator[FrontendBind]:
    own_backend = frontend if frontend.kind == "listen" else None
    default = routed.get(frontend.setting("default_backend"), own_backend)
    servers = configured_servers(default) if default and not _is_disabled(default) else ()
    sections = dict.fromkeys((frontend, *routed.values()))
    rules = [line for section in sections for line in section.effective_lines if line.words[0] in _RULE_KEYWORDS]
    words = {word for rule in rules for word in rule.words}
    ports = (server.address.rpartition(":")[2] for server in servers)
    server_ports = tuple(dict.fromkeys(int(port) if port.isdecimal() and len(port) <= 5 else 0 for port in ports))
    for line in frontend.own_directives("bind"):
        for address in "".join(line.words[1:2]).split(","):
            yield FrontendBind(
                frontend=frontend.name,
                address=address,
                options=line.words[2:],
                is_http=frontend.setting("mode") == "http",
                backends=tuple(section.name for section in sections if section.kind != "frontend"),
                server_ports=server_ports,
                expects_server=bool(servers) and not _may_answer_with_error(rules),
                may_drop=not words.isdisjoint(_DROPPING_ACTIONS),
                tracks_clients=any(word.startswith("track-sc") for word in words),
                is_conditional=line.if_depth > 0,
            )


def _may_answer_with_error(rules: Sequence[ConfigLine]) -> bool:
    statuses = (rule.word_after(option) for rule in rules for option in ("deny_status", "status"))
    return any(status.startswith("5") for status in statuses) or any("tarpit" in rule.words for rule in rules)
