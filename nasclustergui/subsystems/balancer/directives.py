"""Translate a `BalancerSpec` into HAProxy directives, and validate it."""

import re
from collections.abc import Iterator, Mapping

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.document import ConfigLine, parse_line
from nasclustergui.subsystems.balancer.proxies import HTTPS_REDIRECT_DIRECTIVES
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec

FRONTEND_TIMEOUTS = ("client", "client-fin", "http-request", "http-keep-alive")
_OPTIONS_WITH_VALUE = (
    "weight",
    "cookie",
    "id",
    "guid",
    "track",
    "redir",
    "addr",
    "agent-addr",
    "init-addr",
    "crt",
    "alpn",
)
_NAME = r"[A-Za-z0-9_.:-]+"
_WORD = r"[!$-&(-\[\]-~]+"  # a word that needs no quotes
_BIND = rf"(?:(?!/|\w+@){_WORD})?:\d+(?:-\d+)?|(?:/|\w+@){_WORD}"


def setting_lines(spec: BalancerSpec, is_frontend: bool, is_backend: bool) -> dict[tuple[str, ...], tuple[str, ...]]:
    """Return the directives for a spec, keyed by the prefixes of the directives that they replace.

    Args:
        is_frontend: Include the directives for a section with binds.
        is_backend: Include the directives for a section with servers.
    """
    lines: dict[tuple[str, ...], tuple[str, ...]] = {("mode",): (f"mode {spec.mode}",)}
    if is_frontend:
        redirect = f"{HTTPS_REDIRECT_DIRECTIVES[0]} code 301 unless {{ ssl_fc }}"
        lines |= {
            HTTPS_REDIRECT_DIRECTIVES: (redirect,) if spec.redirect else (),
            **_timeout_lines(spec, is_frontend=True),
        }
    if is_backend:
        balance: tuple[str, ...] = (f"balance {spec.balance}",) if spec.balance else ()
        # unlike a stick table, a hash selects the same server on every HAProxy node and after every reload
        if spec.sticky == "source":
            balance = ("balance source", "hash-type consistent")
        cookie = ("cookie SERVER insert indirect nocache httponly",) if spec.sticky == "cookie" else ()
        lines |= {("balance", "hash-type"): balance, ("cookie",): cookie, **_timeout_lines(spec, is_frontend=False)}
        lines[("option redispatch",)] = ("option redispatch",) if spec.redispatch else ()
    return lines


def _timeout_lines(spec: BalancerSpec, is_frontend: bool) -> Mapping[tuple[str, ...], tuple[str, ...]]:
    timeouts = [(kind, time) for kind, time in spec.timeouts if (kind in FRONTEND_TIMEOUTS) == is_frontend]
    return {(f"timeout {kind}",): (f"timeout {kind} {time}",) for kind, time in timeouts}


def health_check_lines(spec: BalancerSpec) -> tuple[str, ...]:
    if not spec.check.startswith("/"):
        return ("option tcp-check",) if spec.check else ()
    return (f"option httpchk GET {spec.check}", *http_expect_lines(spec))


def http_expect_lines(spec: BalancerSpec) -> tuple[str, ...]:
    return (f"http-check expect status {spec.expect}",) if spec.expect else ()


def tls_options(spec: BalancerSpec, address: str) -> str:
    """Return the TLS options of a `bind` line; "" for an unencrypted address."""
    if not spec.certificate or (spec.redirect and address.endswith(":80")):
        return ""
    return f"ssl crt {spec.certificate}" + (" alpn h2,http/1.1" if spec.mode == "http" else "")


def bind_line(spec: BalancerSpec, address: str) -> str:
    return f"bind {address} {tls_options(spec, address)}".rstrip()


def server_line(spec: BalancerSpec, server_spec: ServerSpec) -> str:
    line = with_option(parse_line(f"server {server_spec.name} {server_spec.address}"), "check", bool(spec.check))
    return with_option(
        with_weight_and_backup(line, server_spec), "cookie", server_spec.name if spec.sticky == "cookie" else ""
    ).text


def with_weight_and_backup(line: ConfigLine, server_spec: ServerSpec) -> ConfigLine:
    line = with_option(line, "weight", "" if server_spec.weight is None else str(server_spec.weight))
    return with_option(line, "backup", server_spec.backup)


def with_option(line: ConfigLine, option: str, value: str | bool) -> ConfigLine:
    """Set an option on a `server` or `bind` line.

    True adds an option without a value; False or "" removes the option.
    """
    first_option_index = 3 if line.words[0] == "server" else 2  # after "server NAME ADDRESS" or "bind ADDRESS"
    positions = [index for index, word in enumerate(line.words) if index >= first_option_index and word == option]
    if positions and value:
        return line if value is True else line.with_word(positions[0] + 1, value)
    for index in reversed(positions):
        line = line.without_words(index, 2 if option in _OPTIONS_WITH_VALUE else 1)
    if not value:
        return line
    return line.with_appended(option if value is True else f"{option} {value}")


def route_line(name: str, path: str) -> str:
    return f"use_backend {name} if {{ path {path} }} || {{ path_beg {path}/ }}"


# ---- Validation


def validate_spec(spec: BalancerSpec, before: BalancerSpec) -> None:
    """Raise InvalidInput if the spec cannot be written.

    Values that are already in the file (`before`) are not checked.
    """
    for field, pattern, message in _field_rules():
        value = getattr(spec, field)
        old_value = getattr(before, field)
        known = set(old_value) if isinstance(old_value, tuple) else {old_value}
        for item in value if isinstance(value, tuple) else (value,):
            if item and item not in known:
                _require(re.fullmatch(pattern, _as_text(item)), message.format(value=_as_text(item)), field)
    for (is_valid, message, field), (was_valid, *_rest) in zip(
        _cross_field_rules(spec), _cross_field_rules(before), strict=True
    ):
        _require(is_valid or not was_valid, message, field)


def _as_text(value: object) -> str:
    if isinstance(value, ServerSpec):
        return f"{value.name} {value.address}"
    return " ".join(value) if isinstance(value, tuple) else str(value)


def _require(is_valid: object, message: str, field: str) -> None:
    if not is_valid:
        raise InvalidInput(message, field=field)


def _field_rules() -> Iterator[tuple[str, str, str]]:
    yield "name", _NAME, _("“{value}” is not a valid HAProxy name: use letters, digits, “-”, “_” and “.”.")
    yield "mode", "http|tcp", _("The mode must be “http” or “tcp”, not “{value}”.")
    yield "binds", _BIND, _("“{value}” is not a valid listen address: use the form 10.0.0.100:8080 or :8080.")
    yield (
        "servers",
        rf"{_NAME} {_WORD}",
        _("“{value}” is not a valid server: it needs a name and an address, both without spaces."),
    )
    yield "path", rf"/{_WORD}", _("“{value}” is not a valid path: use the form /api.")
    yield "balance", rf"{_WORD}(?: {_WORD})*", _("“{value}” is not a valid algorithm.")
    yield (
        "check",
        rf"tcp|/(?:{_WORD})?",
        _("“{value}” is not a valid health check: use “tcp” or a path such as /health."),
    )
    yield (
        "expect",
        r"\d{3}(?:-\d{3})?(?:,\d{3}(?:-\d{3})?)*",
        _("“{value}” is not a valid HTTP status: use the form 200 or 200-399."),
    )
    yield (
        "certificate",
        rf"/{_WORD}",
        _("“{value}” is not a valid file path on the HAProxy nodes: use an absolute path without spaces."),
    )
    yield "sticky", "source|cookie", _("“{value}” is not a valid session persistence method: use “source” or “cookie”.")
    yield "timeouts", r"[a-z-]+ \d+(?:us|ms|s|m|h|d)?", _("“{value}” is not a valid timeout: use the form 30s.")


def _cross_field_rules(spec: BalancerSpec) -> Iterator[tuple[bool, str, str]]:
    http = spec.mode == "http"
    ports = {bind.rpartition(":")[2] for bind in spec.binds}
    names = [server_spec.name for server_spec in spec.servers]
    yield len(set(names)) == len(names), _("Two servers have the same name."), "servers"
    yield (
        http or not spec.path,
        _("Path routing requires http mode: a TCP load balancer needs its own address."),
        "path",
    )
    yield (
        http or spec.sticky != "cookie",
        _("Cookies require http mode: use persistence by client address instead."),
        "sticky",
    )
    yield http or not spec.redirect, _("Redirecting to https requires http mode."), "redirect"
    redirect_message = _("Redirecting requires a certificate and ports 80 and 443.")
    missing_field = "binds" if spec.certificate else "certificate"
    yield not spec.redirect or bool(spec.certificate and ports >= {"80", "443"}), redirect_message, missing_field
    source_message = _(
        "Sticky sessions by source address already determine the server: leave the algorithm at its default."
    )
    yield not (spec.sticky == "source" and spec.balance), source_message, "balance"
    yield (
        not spec.expect or spec.check.startswith("/"),
        _("An expected status requires a health check with a path."),
        "expect",
    )
