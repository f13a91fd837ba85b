"""Parsing hand-written haproxy.cfg files: every byte is preserved, and the meaning is extracted correctly."""

import pytest

from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.proxies import config_errors, configured_servers, parse_balancers
from tests.unit.subsystems.balancer.generated_configs import generate_config

SAMPLE_CONFIG = r"""# Balancers of the house
global
	log /dev/log local0   # all of it
	stats socket /run/haproxy/admin.sock mode 660 level admin

defaults raw
	mode tcp
	balance leastconn

defaults
	mode http
	timeout connect 5s
	default-server inter 2s check

frontend web
	bind 10.0.0.100:80,:8080
	bind "10.0.0.100:443" ssl crt "/etc/ssl/my site.pem" # the new one
	acl is_api path_beg /api/ /api
	acl is_docs hdr(host) -i docs.example
	use_backend api if is_api
	use_backend docs if { path /docs } || { path_beg /docs/ }
	use_backend help if is_docs or { path_beg /help }
	default_backend web

backend web
	balance hash path
	server node1 10.0.0.11:8080 weight 20
	server "node 2" ${SECOND}:8080 no-check backup
	server sock /run/app.sock cookie check

backend api from raw
	mode http
	server node1 10.0.0.11:8080#near

backend docs
	server-template d 2-3 docs.example:80 no-check

backend help

.if version_atleast(2.4)
listen files from raw
	bind :445
.if 0
	server old 10.0.0.9:445
.elif defined(SMB)
	server node1 10.0.0.11:445 check
.else
	server node3 10.0.0.13:445 check
.endif
.else
listen files
	bind :446
.endif
"""


def test_balancers_and_servers_are_parsed() -> None:
    web, api, docs, helping, files = parse_balancers(SAMPLE_CONFIG.encode())
    assert (web.name, web.frontend, web.mode, web.balance, web.path) == ("web", "web", "http", "hash path", "")
    assert web.binds == ("10.0.0.100:80", ":8080", "10.0.0.100:443")
    assert [(server.name, server.address, server.weight, server.backup) for server in web.servers] == [
        ("node1", "10.0.0.11:8080", 20, False),
        ("node 2", "${SECOND}:8080", None, True),
        ("sock", "/run/app.sock", None, False),
    ]
    assert (api.path, api.frontend, api.mode, api.balance) == ("/api", "web", "http", "leastconn")
    assert [server.address for server in api.servers] == ["10.0.0.11:8080"]
    assert (docs.path, [server.name for server in docs.servers]) == ("/docs", ["d2", "d3"])
    assert (helping.path, helping.servers) == ("", ())
    assert (files.binds, files.mode, [server.name for server in files.servers]) == ((":445",), "tcp", ["node1"])
    assert SAMPLE_CONFIG.splitlines()[files.line - 1] == "listen files from raw"


def test_default_server_sets_check_unless_server_overrides_it() -> None:
    document = HaproxyConfig(SAMPLE_CONFIG.encode())
    checked = {
        section.name: [server.has_health_check for server in configured_servers(section)]
        for section in document.sections_of("backend")
    }
    assert checked == {"web": [True, False, True], "api": [False], "docs": [False, False], "help": []}


@pytest.mark.parametrize(
    "raw",
    [
        b"",
        b"\n",
        b"global",
        "# für alle\r\nlisten ü\r\n  bind :1\r\n".encode("latin-1"),
        "listen a # 负载均衡\n bind :1".encode("gbk"),
        b"\xef\xbb\xbfglobal\n\tdaemon\x0b\x0c \r\r\n\x00\x85\xa0\n",
        b"listen\nbind\nserver\nserver a\nserver-template\nserver-template x - y\nacl\nuse_backend\noption\ncookie\n",
        b"listen a\n default_backend\n timeout\n mode\n use-server\n http-check\n server 'a b\n server \"c d\n \\",
        b".endif\n.else\n.if\nglobal\n.elif 1\ndefaults from\ndefaults x from x\n.if 1\nlisten a from x\n",
    ],
)
def test_malformed_files_are_parsed_without_loss(raw: bytes) -> None:
    document = HaproxyConfig(raw)
    assert "".join(line.text for line in document.lines).encode(document.encoding) == raw
    parse_balancers(raw)
    config_errors(raw)


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("listen a\n bind :1", "Line 2 has no line ending: the file may be truncated."),
        ("bind :1\nlisten a\n", "Line 1 is outside any section."),
        ("listen a\nfrontend a\n", "The name “a” is used twice."),
        ("listen a\nlisten a\n", "The name “a” is used twice."),
        ("backend a\n server b :1\n server b :2\n", "a has two servers named “b”."),
        ("frontend a\n default_backend b\n", "a routes to “b”, which does not exist."),
    ],
)
def test_errors_that_haproxy_would_report_are_found(text: str, said: str) -> None:
    assert config_errors(text.encode()) == (said,)


@pytest.mark.parametrize(
    ("condition", "path"),
    [
        ("! is_api", ""),
        ("!is_api", ""),
        ("! { path_beg /api }", ""),
        ("!{ path_beg /a } is_api", "/api"),
        ("{ path_beg /downloads } { src -f /etc/lan }", "/downloads"),
    ],
)
def test_route_path_ignores_negated_and_unrelated_acls(condition: str, path: str) -> None:
    config = f"frontend a\n acl is_api path_beg /api\n use_backend b if {condition}\nbackend b\n"
    assert parse_balancers(config.encode())[0].path == path


@pytest.mark.parametrize(
    ("condition", "address"),
    [
        ("both", ":80/a, /b"),
        ("{ path_beg /a/ /a /a/x /b }", ":80/a, /b"),
        ("{ path_beg /a } { path_dir /images }", ":80/a"),
        ("{ path_beg / /b }", ":80"),
    ],
)
def test_address_lists_every_path_of_an_acl(condition: str, address: str) -> None:
    config = f"frontend a\n bind :80\n acl both path_beg /a /b\n use_backend b if {condition}\nbackend b\n"
    assert parse_balancers(config.encode())[0].address.lstrip("*") == address


def test_valid_file_has_no_errors() -> None:
    assert config_errors(b"frontend a\n default_backend a\n use_backend %[path]\nbackend a\n server b :1\n") == ()


@pytest.mark.parametrize("seed", range(60))
def test_generated_files_parse_to_expected_meaning(seed: int) -> None:
    file = generate_config(seed)
    document = HaproxyConfig(file.raw)
    assert "".join(line.text for line in document.lines).encode(document.encoding) == file.raw
    for section in document.sections_of("listen", "backend"):
        servers = {server.name: (server.address, server.has_health_check) for server in configured_servers(section)}
        assert (section.setting("mode"), servers) == (file.modes[section.name], file.servers[section.name])
