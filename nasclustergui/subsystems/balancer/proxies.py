"""Interpret haproxy.cfg: its load balancers and servers, and the errors that HAProxy would report."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import pairwise, takewhile
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.balancer.document import ConfigLine, ConfigSection, HaproxyConfig, last_value
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, Frontend
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec

PATH_TESTS = ("path", "path_beg", "path_dir")
MAX_TEMPLATE_SERVERS = 20_000  # total for all `server-template` lines
HTTPS_REDIRECT_DIRECTIVES = ("http-request redirect scheme https", "redirect scheme https")


class ConfiguredServer(NamedTuple):
    """A server as declared in the file, including the options from `default-server`."""

    name: str
    address: str
    line: ConfigLine
    has_health_check: bool = False
    backup: bool = False
    weight: int | None = None
    is_disabled: bool = False


class BackendRoute(NamedTuple):
    """A routing rule from a frontend to a backend.

    Attributes:
        line: The rule's line; None if it is inherited.
        path: The path prefix that it matches; "" for all requests.
        default: Whether it is the `default_backend`.
        other_paths: Further prefixes that it matches, such as "/b" for `path_beg /a /b`.
    """

    frontend: ConfigSection
    backend: str
    line: ConfigLine | None
    path: str = ""
    default: bool = False
    other_paths: tuple[str, ...] = ()

    @property
    def paths(self) -> tuple[str, ...]:
        return (self.path, *self.other_paths)


@lru_cache(16)
def parse_balancers(raw: bytes) -> tuple[Balancer, ...]:
    """Return every `listen` and `backend`, as HAProxy's statistics list them.

    Raise InvalidInput if a limit is exceeded.
    """
    document = HaproxyConfig(raw)
    _check_template_limit(document.active_lines)
    incoming: dict[str, list[BackendRoute]] = defaultdict(list)
    for route in routes(document):
        incoming[route.backend].append(route)
    return tuple(
        _build_balancer(section, incoming[section.name]) for section in document.sections_of("listen", "backend")
    )


@lru_cache(16)
def parse_frontends(raw: bytes) -> tuple[Frontend, ...]:
    """Return every `frontend` and `listen`."""
    sections = HaproxyConfig(raw).sections_of("frontend", "listen")
    return tuple(Frontend(section.name, section.binds, section.setting("mode") or "tcp") for section in sections)


def _build_balancer(section: ConfigSection, incoming: Sequence[BackendRoute]) -> Balancer:
    incoming = incoming if section.kind == "backend" else ()
    frontends = [section] if section.kind == "listen" else list(dict.fromkeys(route.frontend for route in incoming))
    paths: list[str] = []
    if all(route.path for route in incoming):
        paths = list(dict.fromkeys(path for route in incoming for path in route.paths))
    return Balancer(
        name=section.name,
        frontend=frontends[0].name if frontends else "",
        binds=tuple(bind for frontend in frontends for bind in frontend.binds),
        path=paths[0] if paths else "",
        other_paths=tuple(paths[1:]),
        mode=section.setting("mode") or "tcp",
        balance=section.setting("balance"),
        servers=tuple(
            BackendServer(server.name, server.address, weight=server.weight, backup=server.backup)
            for server in configured_servers(section)
        ),
        line=section.header.line_index + 1,
    )


def configured_servers(section: ConfigSection) -> tuple[ConfiguredServer, ...]:
    """Return the section's servers, with templates expanded."""
    _check_template_limit(section.body)
    defaults = (
        _server_defaults(section.defaults_section)
        if section.defaults_section
        else ConfiguredServer("", address="", line=section.header)
    )
    servers: list[ConfiguredServer] = []
    for line in section.body:
        defaults = _with_options(defaults, _defaults_in(line))
        names, address, options = _servers_in(line)
        template = _with_options(defaults, options)._replace(address=address, line=line)
        servers += (template._replace(name=name) for name in names)
    return tuple(servers)


@lru_cache(16)
def _server_defaults(defaults: ConfigSection) -> ConfiguredServer:
    return _with_options(
        ConfiguredServer("", address="", line=defaults.header),
        [word for line in defaults.effective_lines for word in _defaults_in(line)],
    )


def _defaults_in(line: ConfigLine) -> tuple[str, ...]:
    return line.words[1:] if line.words[0] == "default-server" else ()


def _servers_in(line: ConfigLine) -> tuple[list[str], str, tuple[str, ...]]:
    """Return the names, the address and the options of the servers that a line declares."""
    kind, *rest = line.words
    if kind == "server" and len(rest) > 1:
        return [rest[0]], rest[1], line.words[3:]
    if numbers := _template_numbers(line):
        return [f"{rest[0]}{number}" for number in numbers], rest[2], line.words[4:]
    return [], "", ()


def _template_numbers(line: ConfigLine) -> range:
    if line.words[0] != "server-template" or len(line.words) < 4:
        return range(0)
    low, _dash, high = line.words[2].rpartition("-")
    if not high or not (low + high).isdecimal():
        return range(0)
    digits = 18  # exceeds every limit, but is small enough for len()
    return range(int(low[:digits] or 1), int(high[:digits]) + 1)


def _check_template_limit(lines: Iterable[ConfigLine]) -> None:
    total = 0
    for line in lines:
        total += len(_template_numbers(line))
        if total > MAX_TEMPLATE_SERVERS:
            text = _(
                "Line {line} of the HAProxy configuration: the server templates expand to more than {limit} servers."
            )
            raise InvalidInput(text.format(line=line.line_index + 1, limit=format_count(MAX_TEMPLATE_SERVERS)))


def _with_options(server: ConfiguredServer, options: Sequence[str]) -> ConfiguredServer:
    if not options:
        return server
    words = [word for before, word in zip(("", *options), options, strict=False) if before != "cookie"]
    weights = [after for word, after in pairwise(words) if word == "weight" and after.isdecimal() and len(after) < 9]
    switches = [word for word in words if word in ("disabled", "enabled")]
    return server._replace(
        has_health_check=_flag_value(words, "check", server.has_health_check),
        backup=_flag_value(words, "backup", server.backup),
        weight=int(weights[-1]) if weights else server.weight,
        is_disabled=switches[-1] == "disabled" if switches else server.is_disabled,
    )


def _flag_value(words: Sequence[str], option: str, default: bool = False) -> bool:
    """Return whether `option` comes after its `no-…` form; `default` if neither occurs."""
    return next((word == option for word in reversed(words) if word in (option, f"no-{option}")), default)


def routes(document: HaproxyConfig) -> tuple[BackendRoute, ...]:
    """Return all rules that route from a `frontend` or `listen` to a backend, in the order in which HAProxy
    tries them.
    """
    return tuple(
        route for frontend in document.sections_of("frontend", "listen") for route in _frontend_routes(frontend)
    )


def _frontend_routes(frontend: ConfigSection) -> Iterator[BackendRoute]:
    acl_paths: dict[str, list[str]] = defaultdict(list)  # ACL → the paths that it tests
    for line in frontend.own_directives("acl"):
        acl_paths["".join(line.words[1:2])] += _tested_paths(line.words[2:])
    for line in frontend.own_directives("use_backend"):
        if len(line.words) > 1:
            path, *other_paths = _matched_prefixes(line.words[2:], acl_paths) or [""]
            yield BackendRoute(frontend, line.words[1], line, path, other_paths=tuple(other_paths))
    if default := frontend.setting("default_backend"):
        yield BackendRoute(
            frontend, default.split()[0], next(reversed(frontend.own_directives("default_backend")), None), default=True
        )


def _matched_prefixes(condition: Sequence[str], acl_paths: Mapping[str, list[str]]) -> list[str]:
    """Return the path prefixes that a condition matches, beginning with the shortest.

    The list is empty if any path can match, or if the condition's alternatives have no prefix in common.
    """
    if "".join(condition[:1]) != "if":
        return []
    alternatives = " ".join(condition[1:]).replace(" or ", " || ").split(" || ")
    path_lists = [_condition_paths(alternative.split(), acl_paths) for alternative in alternatives]
    shortest = _shortest(map(_shortest, path_lists))
    if not shortest or not all(_shortest(paths).startswith(shortest) for paths in path_lists):
        return []
    others = (path for paths in path_lists for path in paths if not f"{path}/".startswith(f"{shortest}/"))
    return [shortest, *others]


def _shortest(paths: Iterable[str]) -> str:
    return min(paths, key=len, default="")


def _condition_paths(tests: Sequence[str], acl_paths: Mapping[str, list[str]]) -> list[str]:
    """Return the paths of the named or inline ACL that tests the shortest one, ignoring negated ACLs."""
    path_lists: list[list[str]] = []
    is_negated = False
    words = iter(tests)
    for word in words:
        is_negated ^= word.startswith("!")
        name = word.removeprefix("!")
        if not name:
            continue
        if name == "{":
            tested = _tested_paths(list(takewhile(lambda inner: inner != "}", words)))
        else:
            tested = acl_paths.get(name, [])
        if tested and not is_negated:
            path_lists.append(tested)
        is_negated = False
    return min(path_lists, key=lambda paths: len(_shortest(paths)), default=[])


def tests_only_its_path(route: BackendRoute) -> bool:
    """Return whether the rule and the ACLs that it names contain no other path and no other condition."""
    if not route.line or not route.path or route.line.if_depth:
        return False
    acls: dict[str, list[str]] = defaultdict(list)
    for line in route.frontend.own_directives("acl"):
        acls["".join(line.words[1:2])] += line.words[2:]
    expanded = {word for term in route.line.words[3:] for word in acls.get(term, [term])}
    return expanded <= {"{", "}", "||", "or", "-i", *PATH_TESTS, route.path, f"{route.path}/"}


def _tested_paths(test: Sequence[str]) -> list[str]:
    if not test or test[0] not in PATH_TESTS:
        return []
    return [word.rstrip("/") for word in test[1:] if word.startswith("/")]


# ---- Reading a spec from the file


def read_spec(raw: bytes, name: str) -> BalancerSpec:
    """Return the spec of a load balancer.

    Algorithm, persistence and timeouts are included only if it sets them itself.
    """
    document = HaproxyConfig(raw)
    backend = backend_section(document, name)
    frontends = frontend_sections(document, backend)
    route = next((route for route in routes(document) if route.backend == name and not frontends), None)
    own_lines = [line for section in dict.fromkeys((*frontends, backend)) for line in section.body]
    balance = last_value(own_lines, "balance")
    sticky_by_cookie = "cookie" if last_value(own_lines, "cookie") else ""
    sticky_by_source = balance == "source" and last_value(own_lines, "hash-type") == "consistent"
    return BalancerSpec(
        name=name,
        mode=backend.setting("mode") or "tcp",
        binds=tuple(bind for frontend in frontends for bind in frontend.binds),
        servers=tuple(
            ServerSpec(server.name, server.address, server.weight, server.backup)
            for server in configured_servers(backend)
        ),
        path=route.path if route else "",
        frontend=route.frontend.name if route else "",
        balance="" if sticky_by_source else balance,
        check=_health_check(backend),
        expect=last_value(own_lines, "http-check", "expect", "status"),
        certificate=next(
            (line.word_after("crt") for line in own_lines if line.starts_with("bind") and line.word_after("crt")), ""
        ),
        redirect=any(line.starts_with(*HTTPS_REDIRECT_DIRECTIVES) for line in own_lines),
        redispatch=bool(backend.own_directives("option redispatch")),
        sticky="source" if sticky_by_source else sticky_by_cookie,
        timeouts=tuple(
            (line.words[1], line.words[2]) for line in own_lines if line.starts_with("timeout") and line.words[2:]
        ),
        comment="\n".join(
            line.text.strip("# \t\r\n")
            for line in document.lines[comment_start(document, backend) : backend.header.line_index]
        ),
    )


def backend_section(document: HaproxyConfig, name: str) -> ConfigSection:
    """Return the section that holds the load balancer's servers."""
    for section in document.sections_of("listen", "backend"):
        if section.name == name:
            return section
    raise NotFound(_("There is no load balancer “{name}” in the file.").format(name=name))


def frontend_sections(document: HaproxyConfig, backend: ConfigSection) -> tuple[ConfigSection, ...]:
    """Return the sections that hold the load balancer's own binds: the frontends that have it as their
    default backend.
    """
    if backend.kind == "listen":
        return (backend,)
    matching = [
        route
        for route in routes(document)
        if route.backend == backend.name and route.default and route.frontend.kind == "frontend"
    ]
    return tuple(route.frontend for route in matching)


def comment_start(document: HaproxyConfig, section: ConfigSection) -> int:
    """Return the first line of a section's comment, which is directly above it and preceded by a blank line."""
    index = section.header.line_index
    while index and document.lines[index - 1].text.lstrip().startswith("#"):
        index -= 1
    return index if index and not document.lines[index - 1].text.strip() else section.header.line_index


def has_default_health_check(section: ConfigSection) -> bool:
    """Return whether `default-server` enables health checks for the section's servers."""
    return _flag_value([word for line in section.effective_lines for word in _defaults_in(line)], "check")


def _health_check(backend: ConfigSection) -> str:
    servers = configured_servers(backend)
    if not any(server.has_health_check for server in servers) and (
        servers or not (has_default_health_check(backend) or any(map(is_check_directive, backend.body)))
    ):
        return ""
    kinds = [line for line in backend.effective_lines if is_check_directive(line) and line.words[0] == "option"]
    if not kinds or kinds[-1].words[1] != "httpchk":
        return "tcp"
    send_lines = [line for line in backend.effective_lines if line.starts_with("http-check send")]
    return next((word for line in (*send_lines[-1:], kinds[-1]) for word in line.words if word[:1] == "/"), "/")


def is_check_directive(line: ConfigLine) -> bool:
    """Return whether the line configures health checks, like "option httpchk" or "tcp-check send"."""
    words = line.words[1:] if line.words[0] == "option" else line.words
    return bool(words) and words[0].endswith(("chk", "check"))


# ---- Validation


def config_errors(raw: bytes) -> tuple[str, ...]:
    """Return the errors that HAProxy would report, as far as the file alone shows them."""
    document = HaproxyConfig(raw)
    _check_template_limit(document.active_lines)
    return tuple(dict.fromkeys(_errors(document)))


def _errors(document: HaproxyConfig) -> Iterator[str]:
    if document.lines and not document.lines[-1].text.endswith("\n"):
        yield _("Line {line} has no line ending: the file may be truncated.").format(line=len(document.lines))
    if document.active_lines and (
        not document.sections or document.active_lines[0].line_index < document.sections[0].header.line_index
    ):
        yield _("Line {line} is outside any section.").format(line=document.active_lines[0].line_index + 1)
    yield from _duplicate_errors(document)
    yield from _missing_backend_errors(document)


def _duplicate_errors(document: HaproxyConfig) -> Iterator[str]:
    for kinds in (("frontend", "listen"), ("backend", "listen")):
        for name in _duplicate_names(document.sections_of(*kinds)):
            yield _("The name “{name}” is used twice.").format(name=name)
    for section in document.sections_of("listen", "backend"):
        for name in _duplicate_names(configured_servers(section)):
            yield _("{balancer} has two servers named “{name}”.").format(balancer=section.name, name=name)


def _duplicate_names(items: Iterable[ConfigSection | ConfiguredServer]) -> list[str]:
    return [name for name, times in Counter(item.name for item in items).items() if times > 1]


def _missing_backend_errors(document: HaproxyConfig) -> Iterator[str]:
    known = {section.name for section in document.sections_of("listen", "backend")}
    for route in routes(document):
        if route.backend not in known and not set(route.backend) & set("%$"):
            yield _("{frontend} routes to “{name}”, which does not exist.").format(
                frontend=route.frontend.name, name=route.backend
            )
