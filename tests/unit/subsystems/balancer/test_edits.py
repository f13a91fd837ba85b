"""Edits to haproxy.cfg change only the lines concerned, and HAProxy accepts the result."""

import difflib
import random
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.balancer.edits import add_server, change, create, delete, read_spec, remove_server
from nasclustergui.subsystems.balancer.presets import PRESETS, preset
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from tests.support.platforms import needs_linux
from tests.unit.subsystems.balancer.generated_configs import generate_config, haproxy_errors

NODES = Profile("nas", tuple(NodeProfile(f"node{number}", f"10.0.0.1{number}") for number in (1, 2)))
ONE = ServerSpec("node1", "10.0.0.11:8080")
TWO = ServerSpec("node2", "10.0.0.12:8080", weight=5, backup=True)
TIMEOUTS = (("connect", "5s"), ("client", "30s"), ("server", "30s"))
WEB = BalancerSpec(
    "web",
    binds=(":80", ":443"),
    servers=(ONE, TWO),
    balance="leastconn",
    check="/health",
    expect="200-399",
    certificate="/etc/ssl/web.pem",
    redirect=True,
    sticky="cookie",
    timeouts=TIMEOUTS,
    comment="Web pages\nof the house",
)
SPLIT_CONFIG = b"""defaults
\tmode http\r
\ttimeout connect 5s
\ttimeout client 5s
\ttimeout server 5s

# who comes in
frontend in
\tbind :8080,:8081 accept-proxy # both
\tuse_backend docs if { path_beg /docs/ }
\tdefault_backend web

# shown to all
backend web # here
\toption httpchk GET /health HTTP/1.1\\r\\nHost:\\ web
\tbalance roundrobin
\tserver a 10.0.0.1:80  check inter 2s cookie x id 7 weight 3 # first
\tuse-server a if { path /a }
\thttp-request deny if { path /secret }

backend docs
\tserver d 10.0.0.2:80
"""


def diff_lines(old: bytes, new: bytes) -> list[str]:
    """Return the removed and added lines."""
    texts = (each.decode("latin-1").splitlines() for each in (old, new))
    return [line for line in difflib.ndiff(*texts) if line[0] in "+-"]


def test_new_balancer_is_written_in_conventional_style() -> None:
    text = create(b"", WEB).decode()
    assert (
        text
        == """
# Web pages
# of the house
listen web
    bind :80
    bind :443 ssl crt /etc/ssl/web.pem alpn h2,http/1.1
    mode http
    http-request redirect scheme https code 301 unless { ssl_fc }
    timeout client 30s
    balance leastconn
    cookie SERVER insert indirect nocache httponly
    timeout connect 5s
    timeout server 30s
    option httpchk GET /health
    http-check expect status 200-399
    server node1 10.0.0.11:8080 check cookie node1
    server node2 10.0.0.12:8080 check weight 5 backup cookie node2
"""
    )
    assert replace(read_spec(text.encode(), "web"), timeouts=TIMEOUTS) == WEB


def test_path_route_precedes_a_rule_whose_second_path_covers_it() -> None:
    config = SPLIT_CONFIG.replace(b"path_beg /docs/", b"path_beg /docs/ /manual/")
    new = create(config, BalancerSpec("api", path="/manual/api", frontend="in", servers=(ONE,)))
    assert new.index(b"use_backend api") < new.index(b"use_backend docs")


def test_path_route_is_added_to_frontend_in_correct_order() -> None:
    api = BalancerSpec("api", path="/docs/api", frontend="in", servers=(ONE,))
    new = create(SPLIT_CONFIG, api)
    assert diff_lines(SPLIT_CONFIG, new)[0] == "+ \tuse_backend api if { path /docs/api } || { path_beg /docs/api/ }"
    # the docs rule would match these requests first
    assert new.index(b"use_backend api") < new.index(b"use_backend docs")
    assert read_spec(new, "api") == api
    assert b"{ path /v2 }" in change(new, "api", replace(api, path="/v2"))
    assert delete(new, "api") == SPLIT_CONFIG


def with_docs_rule(condition: str) -> bytes:
    acls = "acl is_docs path_beg -i /docs\n\tacl mixed path_beg /docs\n\tacl mixed hdr(host) docs"
    rule = f"{acls}\n\tuse_backend docs if {condition}"
    return SPLIT_CONFIG.replace(b"use_backend docs if { path_beg /docs/ }", rule.encode())


@pytest.mark.parametrize("condition", ["{ path_beg /docs/ }", "is_docs", "{ path /docs } or is_docs"])
def test_route_for_one_path_is_rewritten(condition: str) -> None:
    config = with_docs_rule(condition)
    spec = replace(read_spec(config, "docs"), path="/help")
    assert read_spec(change(config, "docs", spec), "docs") == spec


@pytest.mark.parametrize(
    "condition",
    [
        "{ path_beg /docs /manual }",
        "is_docs || { path_beg /manual }",
        "is_docs\n\tuse_backend docs if { path_beg /manual }",
        "is_docs\n.if defined(X)\n\tuse_backend docs if is_docs\n.endif",
        "is_docs { src 10.0.0.0/8 }",
        "is_docs !{ path /docs }",
        "is_docs METH_GET",
        "mixed",
    ],
)
def test_route_with_other_paths_or_conditions_is_not_rewritten(condition: str) -> None:
    config = with_docs_rule(condition)
    spec = read_spec(config, "docs")
    with pytest.raises(InvalidInput, match="edit the file manually"):
        change(config, "docs", replace(spec, path="/help"))
    assert condition.encode() in change(config, "docs", replace(spec, balance="leastconn"))


def test_new_server_copies_sibling_options() -> None:
    new = add_server(SPLIT_CONFIG, "web", ServerSpec("b", "10.0.0.3:80", backup=True))
    assert diff_lines(SPLIT_CONFIG, new) == ["+ \tserver b 10.0.0.3:80  check inter 2s cookie b backup"]
    assert remove_server(new, "web", "b") == SPLIT_CONFIG
    assert [line[:12] for line in diff_lines(SPLIT_CONFIG, remove_server(SPLIT_CONFIG, "web", "a"))] == [
        "- \tserver a ",
        "- \tuse-serve",
    ]


@pytest.mark.parametrize(
    ("fields", "lines"),
    [
        ({"binds": (":8082", ":8081")}, ["+ \tbind :8082,:8081 accept-proxy # both"]),
        ({"binds": (":8081",)}, ["+ \tbind :8081 accept-proxy # both"]),
        ({"binds": (":8080", ":8081", ":9")}, ["+ \tbind :9"]),
        ({"check": "/up"}, ["+ \toption httpchk GET /up HTTP/1.1\\r\\nHost:\\ web"]),
        ({"expect": "204"}, ["+ \thttp-check expect status 204"]),
        ({"check": "tcp"}, ["+ \toption tcp-check"]),
        ({"balance": "", "sticky": "source"}, ["+ \tbalance source", "+ \thash-type consistent"]),
        ({"timeouts": (("client", "1h"), ("tunnel", "2h"))}, ["+ \ttimeout client 1h", "+ \ttimeout tunnel 2h"]),
        ({"comment": "for all"}, ["+ # for all"]),
        (
            {"servers": (ServerSpec("a", "10.0.0.9:80", 4),)},
            ["+ \tserver a 10.0.0.9:80  check inter 2s cookie x id 7 weight 4 # first"],
        ),
        ({"certificate": "/c.pem"}, ["+ \tbind :8080,:8081 accept-proxy ssl crt /c.pem alpn h2,http/1.1 # both"]),
    ],
)
def test_change_affects_only_its_own_lines(fields: dict[str, object], lines: list[str]) -> None:
    before = read_spec(SPLIT_CONFIG, "web")
    spec = replace(before, **fields)  # type: ignore[arg-type]
    new = change(SPLIT_CONFIG, "web", spec)
    assert [line for line in diff_lines(SPLIT_CONFIG, new) if line[0] == "+"] == lines
    assert read_spec(new, "web") == spec
    back = change(new, "web", before)
    assert sorted(read_spec(back, "web").binds) == sorted(before.binds)
    assert replace(read_spec(back, "web"), binds=before.binds) == before
    assert change(SPLIT_CONFIG, "web", before) == SPLIT_CONFIG


def test_listen_section_has_only_one_mode_line() -> None:
    plain = create(b"", BalancerSpec("web", binds=(":80",), servers=(ONE,)))
    assert diff_lines(plain, change(plain, "web", replace(read_spec(plain, "web"), mode="tcp"))) == [
        "-     mode http",
        "+     mode tcp",
    ]


def test_expected_status_follows_health_check_line() -> None:
    plain = create(b"", BalancerSpec("web", binds=(":80",), servers=(ONE,), check="/health"))
    text = change(plain, "web", replace(read_spec(plain, "web"), expect="200"))
    assert b"option httpchk GET /health\n    http-check expect status 200\n" in text


def test_last_server_can_be_removed_and_next_one_gets_health_check() -> None:
    empty = remove_server(SPLIT_CONFIG, "web", "a")
    assert read_spec(empty, "web").servers == ()
    assert b"server node1 10.0.0.11:8080 check\n" in add_server(empty, "web", ONE)


def test_delete_removes_routes_and_keeps_rest() -> None:
    without = delete(SPLIT_CONFIG, "docs")
    assert [one.name for one in parse_balancers(without)] == ["web"]
    assert b"docs" not in without
    assert delete(without, "web") == SPLIT_CONFIG[: SPLIT_CONFIG.index(b"\n# who")]
    assert b"frontend in" in delete(SPLIT_CONFIG, "web")  # docs still needs it


@pytest.mark.parametrize(
    ("fields", "field", "word"),
    [
        ({"name": "my web"}, "name", "letters"),
        ({"name": "in"}, "name", "already"),
        ({"binds": ("80",)}, "binds", "10.0.0.100:8080"),
        ({"binds": (), "redirect": False}, "binds", "addresses"),
        ({"binds": ("*:8080", ":80", ":443")}, "binds", "is already used by in"),
        ({"servers": (ONE, ONE)}, "servers", "same name"),
        ({"servers": (ServerSpec("a", "b\n  user root"),)}, "servers", "spaces"),
        ({"mode": "tcp"}, "sticky", "Cookies require http"),
        ({"sticky": "source"}, "balance", "algorithm"),
        ({"certificate": ""}, "certificate", "certificate"),
        ({"binds": (":81",)}, "binds", "ports 80 and 443"),
        ({"check": "tcp"}, "expect", "path"),
        ({"timeouts": (("client", "soon"),)}, "timeouts", "30s"),
        ({"binds": (), "path": "/x", "frontend": "no", "redirect": False}, "frontend", "“no”"),
    ],
)
def test_invalid_spec_is_rejected_with_field(fields: dict[str, object], field: str, word: str) -> None:
    with pytest.raises(InvalidInput, match=word) as caught:
        create(SPLIT_CONFIG, replace(WEB, **{"name": "shop", **fields}))  # type: ignore[arg-type]
    assert caught.value.hint == ("Available: in." if field == "frontend" else "")
    assert caught.value.field == field


def test_conditional_sections_must_be_edited_manually() -> None:
    text = b"listen a\n bind :1\n.if defined(X)\n balance first\n server b 10.0.0.1:1\nlisten c\n.endif\n"
    with pytest.raises(InvalidInput, match="edit the file manually"):
        delete(text, "a")
    with pytest.raises(InvalidInput, match="edit the file manually"):
        change(text, "a", replace(read_spec(text, "a"), balance="source"))
    assert add_server(text, "a", ONE).splitlines()[2] == b" server node1 10.0.0.11:8080"
    inside = b".if defined(X)\nlisten a\n bind :1\n.else\nlisten a\n bind :2\n.endif\n"
    for edit in (partial(delete, inside, "a"), partial(add_server, inside, "a", ONE)):
        with pytest.raises(InvalidInput, match="edit the file manually"):
            edit()


def test_comment_outside_file_encoding_is_rejected() -> None:
    raw = "# für alle\n".encode("latin-1")
    assert "# Büro".encode("latin-1") in create(raw, replace(WEB, comment="Büro"))
    with pytest.raises(InvalidInput, match="负"):
        create(raw, replace(WEB, comment="负载"))


@needs_linux("the tools of a node")
def test_haproxy_accepts_all_presets(tmp_path: Path) -> None:
    raw = b""
    for kind in PRESETS:
        spec, limits = preset(kind, NODES, "10.0.0.100")
        raw = create(raw, spec)
        assert len(limits) > 0
        assert read_spec(raw, spec.name) == replace(spec, timeouts=read_spec(raw, spec.name).timeouts)
    assert haproxy_errors(raw, tmp_path) == ""
    assert [(one.name, one.binds, one.path) for one in parse_balancers(raw)] == [
        ("web-ui", ("10.0.0.100:8080",), ""),
        ("api", ("10.0.0.100:8080",), "/api"),
        ("smb", ("10.0.0.100:445",), ""),
        ("nfs", ("10.0.0.100:2049",), ""),
    ]


@pytest.mark.extended
@needs_linux("the tools of a node")
@pytest.mark.parametrize("seed", range(40))
def test_edits_to_generated_files_affect_only_their_own_lines(seed: int, tmp_path: Path) -> None:
    raw = generate_config(seed).raw
    rng = random.Random(seed)
    ends_with_newline = raw.endswith(b"\n")
    results = [create(raw, replace(WEB, certificate="", redirect=False, sticky=rng.choice(["", "cookie"])))]
    assert delete(results[0], "web") == raw if ends_with_newline else results[0].startswith(raw)
    for one in parse_balancers(raw):
        assert change(raw, one.name, read_spec(raw, one.name)) == raw
        new = add_server(raw, one.name, ONE)
        assert [line[:2] for line in diff_lines(raw, new)] == ["+ "]
        assert remove_server(new, one.name, "node1") == raw or not ends_with_newline
        results.append(new)
    if seed < 12:
        assert bool(haproxy_errors(raw, tmp_path)) == (not ends_with_newline)
        assert haproxy_errors(rng.choice(results) if ends_with_newline else results[0], tmp_path) == ""
