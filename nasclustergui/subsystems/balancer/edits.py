"""Edit haproxy.cfg. Each edit changes only the lines concerned and preserves every other byte."""

from collections.abc import Iterable
from dataclasses import fields, replace

from nasclustergui.core.errors import InvalidInput, NameTaken, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.text_file import LineEdits
from nasclustergui.subsystems.balancer import directives, proxies
from nasclustergui.subsystems.balancer.document import SECTION_KEYWORDS, ConfigLine, ConfigSection, HaproxyConfig
from nasclustergui.subsystems.balancer.listeners import configured_listeners, parse_listener
from nasclustergui.subsystems.balancer.proxies import read_spec
from nasclustergui.subsystems.balancer.server_options import line_for_new_server
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec

__all__ = ["add_server", "change", "create", "delete", "read_spec", "remove_server"]


def create(raw: bytes, spec: BalancerSpec, extra_directives: Iterable[str] = ()) -> bytes:
    """Add a load balancer at the end of the file that has the last `defaults` section.

    With a path, a routing rule is also added to its frontend. `extra_directives` precede the servers.
    """
    draft = LineEdits(HaproxyConfig(raw))
    directives.validate_spec(spec, BalancerSpec(""))
    _require_unused_name_and_binds(draft.file, spec)
    if bool(spec.path) != bool(spec.frontend) or bool(spec.path) == bool(spec.binds):
        message = _("A load balancer needs either its own addresses or a path on another load balancer.")
        raise InvalidInput(message, field="binds")
    if spec.path:
        _add_route(draft, spec)
    defaults = [section.header.line_index for section in draft.file.sections_of("defaults")]
    end = draft.file.end_of_file(defaults[-1]) if defaults else len(draft.file.lines) - 1
    draft.insert_after(end, "", *_comment_lines(spec), _section_head(draft.file, spec))
    _insert_directives(draft, None, end, *_section_body(draft.file, spec, extra_directives))
    return _verified_result(draft, spec)


def change(raw: bytes, name: str, spec: BalancerSpec) -> bytes:
    """Change only what differs from the current spec. Unrelated directives and comments are preserved."""
    before = read_spec(raw, name)
    if spec == before:
        return raw
    if spec.name != name or bool(spec.frontend) != bool(before.frontend):
        message = _(
            "The name and type of {balancer} cannot be changed: create a new load balancer, then delete this one."
        )
        raise InvalidInput(message.format(balancer=name), field="name")
    directives.validate_spec(spec, before)
    _require_unused_name_and_binds(HaproxyConfig(raw), spec, before)
    return _verified_result(_BalancerEditor(raw, before, spec).draft, spec)


def delete(raw: bytes, name: str) -> bytes:
    """Delete a load balancer with its comment, the rules that route to it, and frontends that route nowhere else."""
    draft = LineEdits(HaproxyConfig(raw))
    backend = proxies.backend_section(draft.file, name)
    routes = proxies.routes(draft.file)
    frontends = proxies.frontend_sections(draft.file, backend)
    _reject_conditional(backend, *frontends)
    others = {route.frontend: route.backend for route in routes if route.backend != name}
    if backend in others:
        message = _("{other} receives its requests through {balancer}: delete {other} first.")
        raise InvalidInput(message.format(other=others[backend], balancer=name))
    for route in routes:
        if route.backend == name and route.line:
            draft.replace_line(route.line.line_index)
    for section in {backend, *frontends} - {*others}:
        for index in _section_range(draft.file, section):
            draft.replace_line(index)
    return draft.render()


def add_server(raw: bytes, balancer: str, server: ServerSpec) -> bytes:
    spec = read_spec(raw, balancer)
    if any(existing.name == server.name for existing in spec.servers):
        message = _("{balancer} already has a server “{name}”.").format(balancer=balancer, name=server.name)
        raise NameTaken(message, field="servers")
    return change(raw, balancer, replace(spec, servers=(*spec.servers, server)))


def remove_server(raw: bytes, balancer: str, server: str) -> bytes:
    spec = read_spec(raw, balancer)
    remaining = tuple(existing for existing in spec.servers if existing.name != server)
    if remaining == spec.servers:
        raise NotFound(_("{balancer} has no server “{name}”.").format(balancer=balancer, name=server))
    return change(raw, balancer, replace(spec, servers=remaining))


# ---- Shared helpers


def _require_unused_name_and_binds(
    document: HaproxyConfig, spec: BalancerSpec, before: BalancerSpec | None = None
) -> None:
    kinds = ("listen", "backend") if spec.path else ("listen", "backend", "frontend")
    if not before and any(section.name == spec.name for section in document.sections_of(*kinds)):
        raise NameTaken(_("“{name}” already exists.").format(name=spec.name), field="name")
    added = [bind for bind in spec.binds if not before or bind not in before.binds]
    if not added:
        return
    owners = {
        bind: frontend_section.name
        for frontend_section in document.sections_of("frontend", "listen")
        for bind in frontend_section.binds
    }
    released = set(before.binds) - set(spec.binds) if before else set()
    listeners = [listener for listener in configured_listeners(document.raw) if listener.raw_address not in released]
    for bind in added:
        owner = owners.get(bind)
        if new_listener := parse_listener(bind):
            conflicting = (
                listener
                for listener in listeners
                if listener.is_wildcard == new_listener.is_wildcard and listener.overlaps(new_listener)
            )
            owner = next((other_listener.owner for other_listener in conflicting), owner)
        if owner:
            message = _("{address} is already used by {balancer}.").format(address=bind, balancer=owner)
            raise InvalidInput(message, field="binds")


def _verified_result(draft: LineEdits[HaproxyConfig], spec: BalancerSpec) -> bytes:
    """Return the new file after verifying that it matches the spec; another part of the file may override the edit."""
    raw = draft.render()
    actual = read_spec(raw, spec.name)
    default_weight = {item.name for item in spec.servers if item.weight is None}
    servers = tuple(replace(item, weight=None) if item.name in default_weight else item for item in actual.servers)
    actual = replace(actual, servers=servers, check=actual.check if servers else spec.check, comment=spec.comment)
    mismatches = [
        item.name
        for item in fields(spec)
        if _normalized(getattr(actual, item.name)) != _normalized(getattr(spec, item.name))
    ]
    if mismatches:
        message = _("Another part of the file also affects this setting ({fields}): edit the file manually.")
        raise InvalidInput(message.format(fields=", ".join(mismatches)), field=mismatches[0])
    return raw


def _normalized(value: object) -> object:
    return sorted(value, key=str) if isinstance(value, tuple) else value


def _insert_directives(draft: LineEdits[HaproxyConfig], section: ConfigSection | None, after: int, *lines: str) -> None:
    """Insert directives after the given line, using the indentation of the section, or else that of the file."""
    bodies = (candidate.body for candidate in (section, *reversed(draft.file.sections)) if candidate)
    indent = next((body[0].indent for body in bodies if body), "    ")
    draft.insert_after(after, *(indent + line for line in lines))


def _last_line_index(section: ConfigSection, *prefixes: str) -> int:
    """Return the index of the section's last line with one of the prefixes, or of its first line.

    Lines inside an `.if` are skipped.
    """
    lines = section.own_directives(*prefixes) if prefixes else section.body
    return next(
        (line.line_index for line in reversed(lines) if line.if_depth == section.header.if_depth),
        section.header.line_index,
    )


def _manual_edit_error(section: ConfigSection) -> InvalidInput:
    text = _("{balancer} depends on an “.if” block: edit the file manually.")
    return InvalidInput(text.format(balancer=section.name))


def _reject_conditional(*sections: ConfigSection) -> None:
    """Reject sections inside an `.if`: only the nodes know whether they are active, and another branch may use the same
    name.
    """
    if inside := next((section for section in sections if section.header.if_depth), None):
        raise _manual_edit_error(inside)


def _section_range(document: HaproxyConfig, section: ConfigSection) -> Iterable[int]:
    """Return the line indexes of a section, from the blank line and comment above it to the `.endif` of any `.if` that
    it opens.
    """
    top = proxies.comment_start(document, section)
    start = section.header.line_index
    end = section.end_line_index
    words = ["".join(line.words[:1]) for line in document.lines]
    unclosed = words[start:end].count(".if") - words[start:end].count(".endif")
    while unclosed > 0 and end < len(words):
        unclosed += (words[end] == ".if") - (words[end] == ".endif")
        end += 1
    if any(SECTION_KEYWORDS.fullmatch(word) for word in words[start + 1 : end]):
        raise _manual_edit_error(section)
    return range(top - 1 if top and not document.lines[top - 1].text.strip() else top, end)


# ---- Creating a load balancer


def _section_head(document: HaproxyConfig, spec: BalancerSpec) -> str:
    """Return the section's first line.

    It names the `defaults` if other sections do, as HAProxy warns about mixing both styles.
    """
    last_defaults = [*document.sections_of("defaults")][-1:]
    names_defaults = any(
        section.has_explicit_defaults and section.defaults_section in last_defaults for section in document.sections
    )
    return f"{'backend' if spec.path else 'listen'} {spec.name}" + (
        f" from {last_defaults[0].name}" if names_defaults else ""
    )


def _section_body(document: HaproxyConfig, spec: BalancerSpec, extra_directives: Iterable[str]) -> Iterable[str]:
    yield from (directives.bind_line(spec, address) for address in spec.binds)
    for lines in directives.setting_lines(spec, is_frontend=not spec.path, is_backend=True).values():
        yield from lines
    last_defaults = [*document.sections_of("defaults")][-1:]
    if spec.mode == "tcp" and any(
        line.starts_with("option httplog") for item in last_defaults for line in item.effective_lines
    ):
        yield "option tcplog"
    if not spec.check and any(map(proxies.has_default_health_check, last_defaults)):
        yield "default-server no-check"
    yield from directives.health_check_lines(spec)
    yield from extra_directives
    yield from (directives.server_line(spec, item) for item in spec.servers)


def _comment_lines(spec: BalancerSpec) -> list[str]:
    return [f"# {line}".rstrip() for line in spec.comment.splitlines()]


def _add_route(draft: LineEdits[HaproxyConfig], spec: BalancerSpec) -> None:
    """Add the rule that routes the path: before any rule that would match it first, otherwise after the other
    rules.
    """
    http_frontends = {
        section.name: section
        for section in draft.file.sections_of("frontend", "listen")
        if section.setting("mode") == "http"
    }
    if not (frontend_section := http_frontends.get(spec.frontend)):
        message = _("“{frontend}” is not an http load balancer, so it cannot route requests.").format(
            frontend=spec.frontend
        )
        hint = _("Available: {names}.").format(names=", ".join(http_frontends)) if http_frontends else ""
        raise InvalidInput(message, field="frontend", hint=hint)
    routes = [
        route
        for route in proxies.routes(draft.file)
        if route.frontend is frontend_section and route.path and route.backend != spec.name
    ]
    above = [
        route.line.line_index - 1
        for route in routes
        if route.line and any(f"{spec.path}/".startswith(f"{path}/") for path in route.paths)
    ]
    index = _last_line_index(frontend_section, "use_backend")
    if above:
        after = above[0]
    elif index != frontend_section.header.line_index:
        after = index
    else:  # the frontend has no routes yet
        after = _last_line_index(frontend_section)
    _insert_directives(draft, frontend_section, after, directives.route_line(spec.name, spec.path))


# ---- Changing a load balancer


class _BalancerEditor:
    """Applies the difference between two specs to a draft of the file. The constructor does the work."""

    def __init__(self, raw: bytes, before: BalancerSpec, spec: BalancerSpec) -> None:
        self.draft = LineEdits(HaproxyConfig(raw))
        self.before = before
        self.spec = spec
        self.backend = proxies.backend_section(self.draft.file, spec.name)
        self.frontends = proxies.frontend_sections(self.draft.file, self.backend)
        _reject_conditional(self.backend, *self.frontends)
        self._update_settings()
        if (before.check, before.expect) != (spec.check, spec.expect):
            self._update_check()
        if (before.binds, before.certificate) != (spec.binds, spec.certificate):
            self._update_binds()
        if (before.frontend, before.path) != (spec.frontend, spec.path):
            self._update_route()
        if before.comment != spec.comment:
            self._update_comment()
        self._update_servers()

    def _update_settings(self) -> None:
        for section in dict.fromkeys((self.backend, *self.frontends)):  # a `listen` is both
            is_frontend = section in self.frontends
            is_backend = section is self.backend
            old, new = (directives.setting_lines(spec, is_frontend, is_backend) for spec in (self.before, self.spec))
            for prefixes in (key for key in {**old, **new} if old.get(key) != new.get(key)):
                self._replace_directives(section, section.own_directives(*prefixes), new.get(prefixes, ()))

    def _replace_directives(self, section: ConfigSection, existing: list[ConfigLine], lines: Iterable[str]) -> None:
        """Replace the existing directives with the given lines."""
        if any(line.if_depth for line in existing):
            raise _manual_edit_error(section)
        for line in existing:
            self.draft.replace_line(line.line_index)
        after = existing[0].line_index if existing else _last_line_index(section, "bind", "mode", "option httpchk")
        _insert_directives(self.draft, section, after, *lines)

    def _update_check(self) -> None:
        """Update the health check.

        A new path replaces the old one in place, so that the rest of the request is preserved.
        """
        old = self.before.check
        new = self.spec.check
        lines = [line for line in self.backend.body if proxies.is_check_directive(line)]
        paths = [line for line in lines if old in line.words and old[:1] == new[:1] == "/"]
        if old != new and not paths:
            self._replace_directives(self.backend, lines, directives.health_check_lines(self.spec))
            return
        for line in paths:
            self.draft.replace_line(line.line_index, line.with_word(line.words.index(old), new).text)
        if self.before.expect != self.spec.expect:
            self._replace_directives(
                self.backend, self.backend.own_directives("http-check expect"), directives.http_expect_lines(self.spec)
            )

    def _update_binds(self) -> None:
        """Update the binds. An address that replaces another one inherits its options."""
        if not self.frontends or not self.spec.binds:
            message = _(
                "{balancer} would be unreachable: give it an address, or keep its route through another load balancer."
            )
            raise InvalidInput(message.format(balancer=self.spec.name), field="binds")
        removed = [bind for bind in self.before.binds if bind not in self.spec.binds]
        new = [bind for bind in self.spec.binds if bind not in self.before.binds]
        replacements = {**dict.fromkeys(removed, ""), **dict(zip(removed, new, strict=False))}
        for line in (line for frontend_section in self.frontends for line in frontend_section.own_directives("bind")):
            self.draft.replace_line(line.line_index, self._updated_bind(line, replacements))
        frontend_section = self.frontends[0]
        added = new[len(removed) :]
        _insert_directives(
            self.draft,
            frontend_section,
            _last_line_index(frontend_section, "bind"),
            *(directives.bind_line(self.spec, bind) for bind in added),
        )

    def _updated_bind(self, line: ConfigLine, replacements: dict[str, str]) -> str:
        addresses = [replacements.get(address, address) for address in "".join(line.words[1:2]).split(",")]
        remaining = ",".join(address for address in addresses if address)
        line = line.with_word(1, remaining) if remaining not in line.words else line
        return self._with_certificate(line).text if remaining else ""

    def _with_certificate(self, line: ConfigLine) -> ConfigLine:
        old = self.before.certificate
        new = self.spec.certificate
        if old == new or (old and line.word_after("crt") != old):
            return line
        if old and new:
            return directives.with_option(line, "crt", new)
        if new:
            return line.with_appended(directives.tls_options(self.spec, line.words[1]))
        for option in ("ssl", "crt", "alpn"):
            line = directives.with_option(line, option, value=False)
        return line

    def _update_route(self) -> None:
        """Replace the routing rule. Refuse if that would drop anything that the spec does not describe."""
        routes = [route for route in proxies.routes(self.draft.file) if route.backend == self.spec.name]
        if self.before.frontend and (len(routes) > 1 or not proxies.tests_only_its_path(routes[0])):
            message = _("The route to {balancer} has other paths or conditions: edit the file manually.")
            raise InvalidInput(message.format(balancer=self.spec.name), field="path")
        for route in routes:
            if route.line:
                self.draft.replace_line(route.line.line_index)
        _add_route(self.draft, self.spec)

    def _update_comment(self) -> None:
        for index in range(proxies.comment_start(self.draft.file, self.backend), self.backend.header.line_index):
            self.draft.replace_line(index)
        self.draft.insert_after(self.backend.header.line_index - 1, *_comment_lines(self.spec))

    def _update_servers(self) -> None:
        old, new = ({server.name: server for server in version.servers} for version in (self.before, self.spec))
        written = [server for server in proxies.configured_servers(self.backend) if server.line.starts_with("server")]
        for server in written:
            text = self._updated_server(server.line, old[server.name], new[server.name]) if server.name in new else ""
            self.draft.replace_line(server.line.line_index, text)
        for line in self.backend.own_directives(*(f"use-server {name}" for name in {*old} - {*new})):
            self.draft.replace_line(line.line_index)
        siblings = [server for server in written if not server.line.if_depth]
        for name in (name for name in new if name not in old):
            self._add_server(new[name], siblings)

    def _updated_server(self, line: ConfigLine, old: ServerSpec, new: ServerSpec) -> str:
        line = line if old.address == new.address else line.with_word(2, new.address)
        return self._with_shared_options(line if old == new else directives.with_weight_and_backup(line, new), new).text

    def _with_shared_options(self, line: ConfigLine, server: ServerSpec) -> ConfigLine:
        """Apply the options that change for all servers."""
        if bool(self.before.check) != bool(self.spec.check):
            line = directives.with_option(line, "check", bool(self.spec.check))
            line = directives.with_option(
                line, "no-check", proxies.has_default_health_check(self.backend) and not self.spec.check
            )
        if (self.before.sticky == "cookie") != (self.spec.sticky == "cookie"):
            line = directives.with_option(line, "cookie", server.name if self.spec.sticky == "cookie" else "")
        return line

    def _add_server(self, server: ServerSpec, siblings: list[proxies.ConfiguredServer]) -> None:
        """Add a server after the last one and copy its options, since servers of the same service need the
        same ones.
        """
        if not siblings:
            _insert_directives(
                self.draft, self.backend, _last_line_index(self.backend), directives.server_line(self.spec, server)
            )
            return
        last_sibling = siblings[-1]
        line = line_for_new_server(server, siblings)
        cookie = server.name if "cookie" in line.words[3:] else ""
        if self.spec.check:
            line = directives.with_option(line, "no-check", value=False)
        line = self._with_shared_options(
            directives.with_option(directives.with_weight_and_backup(line, server), "cookie", cookie), server
        )
        if self.spec.check and not last_sibling.has_health_check:
            line = directives.with_option(line, "check", value=True)
        _start, end_of_last_word = line.word_spans[-1]  # the sibling's comment is not copied
        self.draft.insert_after(last_sibling.line.line_index, line.text[:end_of_last_word])
