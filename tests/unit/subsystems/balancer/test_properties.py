"""Seeded property tests of the HAProxy and keepalived parsers, and of the node scripts that find their files."""

import random
import shutil
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.subsystems.balancer import edits, health, vrrp
from nasclustergui.subsystems.balancer.commands import perl_source
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.listeners import configured_listeners
from nasclustergui.subsystems.balancer.parse import build_state, parse_reading
from nasclustergui.subsystems.balancer.proxies import config_errors, parse_balancers, parse_frontends
from nasclustergui.subsystems.balancer.specs import ServerSpec
from nasclustergui.subsystems.balancer.vrrp_nodes import parse_keepalived, virtual_ips
from nasclustergui.subsystems.balancer.vrrp_source import prepend_config_id_marker
from tests.unit.subsystems.balancer.generated_configs import generate_config
from tests.unit.subsystems.balancer.test_parse import output_part

SEEDS = range(25)
HAPROXY_PIECES = (
    *(b"\n", b"\r\n", b" ", b'"', b"'", b"\\", b"#", b"\xff", b"\0", b"${", b"{", b"}", b":", b"-", b",", b"9" * 30),
    *(b"\n.if ", b"\n.else\n", b"\n.endif\n", b"\n.file x\n", b"\nlisten", b"\ndefaults x from ", b"\n bind v6only"),
    *(b"\n bind", b"\n server", b"\n server-template t ", b"\n use_backend a if ", b"\n acl", b" weight ", b"\xc2\xb2"),
)
KEEPALIVED_PIECES = (
    *(
        b"\n",
        b"\r\n",
        b" ",
        b'"',
        b"{",
        b"}",
        b"#",
        b"!",
        b"\xff",
        b"\\\n",
        b"\n@",
        b"\n@^a ",
        b"\n$A=",
        b"$A ",
        b"${A}",
    ),
    *(
        b"\n~SEQ(A, 3) ",
        b"\n~SEQ() ",
        b"\n~LST({",
        b"\n~LST(A,1) ",
        b")",
        b"\nvrrp_instance",
        b"\nvrrp_script",
        b"9" * 30,
    ),
    *(b"\nvrrp_sync_group {\ngroup {", b"\ntrack_script {", b" weight ", b"/", b"-"),
)
needs_perl = pytest.mark.skipif(shutil.which("perl") is None, reason="perl is not installed")


def damaged(raw: bytes, pieces: tuple[bytes, ...], rng: random.Random) -> bytes:
    for _change in range(rng.randint(1, 6)):
        at = rng.randint(0, len(raw))
        raw = raw[:at] + rng.choice(pieces) + raw[at + rng.choice((0, 0, 1, 20)) :]
    return raw


@pytest.mark.parametrize("seed", SEEDS)
def test_damaged_haproxy_config_is_parsed_losslessly_or_rejected(seed: int) -> None:
    rng = random.Random(seed)
    for _round in range(12):
        raw = damaged(generate_config(seed).raw, HAPROXY_PIECES, rng)
        document = HaproxyConfig(raw)
        assert "".join(line.text for line in document.lines).encode(document.encoding) == raw
        with suppress(InvalidInput):
            config_errors(raw)
            assert {listener.owner for listener in configured_listeners(raw)} <= {
                each.name for each in parse_frontends(raw)
            }
            for balancer in parse_balancers(raw):
                assert edits.change(raw, balancer.name, edits.read_spec(raw, balancer.name)) == raw


@pytest.mark.parametrize("seed", SEEDS)
def test_config_has_same_meaning_when_split_into_files(seed: int) -> None:
    rng = random.Random(seed)
    file = generate_config(seed)
    cuts = {section.header.line_index for section in HaproxyConfig(file.raw).sections[1:] if rng.random() < 0.5}
    lines = file.raw.splitlines(keepends=True)
    split = b"".join(b".file /d/%d.cfg\n%s" % (at, line) if at in cuts else line for at, line in enumerate(lines))
    found = {balancer.name: [server.name for server in balancer.servers] for balancer in parse_balancers(split)}
    assert found == {name: list(servers) for name, servers in file.servers.items()}
    name = rng.choice(list(found))
    if split.endswith(b"\n"):
        assert edits.remove_server(edits.add_server(split, name, ServerSpec("x", "10.9.9.9:1")), name, "x") == split
    assert edits.delete(split, name).count(b".file") == len(cuts)


@pytest.mark.parametrize("seed", SEEDS)
def test_damaged_node_output_is_parsed_or_rejected(seed: int) -> None:
    rng = random.Random(seed)
    said = b"Version: 2.6\nMaxconn: 9\n\n# pxname,svname,status,weight,scur,addr,\n"
    said += b"be-0,FRONTEND,OPEN,,1,,\nbe-0,s0,UP,1,2,h:1,\n"
    parts = {
        "file": generate_config(seed).raw,
        "said": said,
        "listening": b"LISTEN 0 5 *:80 *:*",
        "certificates": b"Filename: /a\nnotAfter: Mar  1 12:00:00 2030 GMT\n",
        "routers": b'{"vrrp": [{"data": {"iname": "a", "state": 2, "effective_priority": 1, "vips": ["10.0.0.1"]}}]}',
    }
    for name in [*parts] * 3:
        answer = parts | {name: damaged(parts[name], (*HAPROXY_PIECES, b"[", b"null"), rng)}
        with suppress(UnexpectedOutput):
            output = b"".join(output_part(*each) for each in answer.items()).decode("utf-8", "surrogateescape")
            state = build_state({"node1": parse_reading("node1", Result(0, output))}, {})
            assert state.haproxy_runs_on("node1") or health.problems(state)


def keepalived_text(rng: random.Random) -> tuple[bytes, dict[str, tuple[int, int, str]]]:
    """Return a configuration for the node "here", and its instances as name → (router ID, priority, address)."""
    lines = []
    expected = {}
    for number in rng.sample(range(1, 250), rng.randint(1, 4)):
        priority = rng.randint(1, 254)
        address = f"10.0.0.{number}/24"
        expected[f"v{number}"] = (number, priority, address)
        lines += [rng.choice([f"$N={number}", f"  @here $N={number} # ours"]), "@there $N=255"]
        lines += rng.choice([[f"vrrp_instance v{number} {{"], ["vrrp_instance v${N}", "{ ! late"]])
        options = [
            [rng.choice(["virtual_router_id $N", f"\tvirtual_router_id  {number}"])],
            rng.choice([[f"priority {priority}"], ["@there priority 255", f"@^there priority {priority}"]]),
            ["virtual_ipaddress {", rng.choice([address, "10.0.0.${N}/24 dev eth0"]), "@^here 10.9.9.9", "}"],
            ["# priority 1"],
        ]
        lines += [line for option in rng.sample(options, len(options)) for line in option] + ["}"]
    return prepend_config_id_marker(rng.choice(["\n", "\r\n"]).join([*lines, ""]).encode(), "here"), expected


def parsed_instances(raw: bytes) -> dict[str, tuple[int, int, str]]:
    return {
        ip.name: (ip.router_id, ip.routers[0].base_priority, ", ".join(ip.addresses))
        for ip in vrrp.parse_instances(raw)
    }


@pytest.mark.parametrize("seed", SEEDS)
def test_keepalived_config_parses_correctly_and_edit_changes_one_line(seed: int) -> None:
    rng = random.Random(seed)
    raw, expected = keepalived_text(rng)
    assert parsed_instances(raw) == expected
    name = rng.choice(list(expected))
    number, priority, address = expected[name]
    new = vrrp.with_priority(raw, name, priority % 254 + 1)
    assert parsed_instances(new) == expected | {name: (number, priority % 254 + 1, address)}
    assert sum(old != line for old, line in zip(raw.split(b"\n"), new.split(b"\n"), strict=True)) == 1
    assert parsed_instances(vrrp.remove_instance(raw, name)) == {
        other: expected[other] for other in expected if other != name
    }


@pytest.mark.parametrize("seed", SEEDS)
def test_damaged_keepalived_config_shows_every_instance_or_is_unknown(seed: int) -> None:
    rng = random.Random(seed)
    for _round in range(20):
        found = parse_keepalived({"vrrp": damaged(keepalived_text(rng)[0], KEEPALIVED_PIECES, rng)})
        shown = {address.instance_on("a") for address in virtual_ips({"a": found, "b": found})}
        first_of_each_name = {ip.name: ip for ip in reversed(vrrp.parse_instances(found.text))}
        assert found.unknown_reason or shown >= {
            name for name, ip in first_of_each_name.items() if name and ip.addresses
        }


# ---- The node scripts, run on local test files


def perl(scripts: tuple[str, ...], code: str, *arguments: object) -> str:
    argv = ("perl", "-e", perl_source("service.pl", *scripts) + code, "--", *map(str, arguments))
    return subprocess.run(argv, capture_output=True, text=True, check=True, timeout=120).stdout


@needs_perl
def test_haproxy_files_follow_its_arguments(tmp_path: Path) -> None:
    (tmp_path / "d").mkdir()
    for name in ("d/b.cfg", "d/B.cfg", "d/a.cfg.bak", "d/.hidden.cfg", "main", "last"):
        (tmp_path / name).write_text(name)
    arguments = ("-Ws", "-C", tmp_path, "-f", "main", "-p", "/run/x.pid", "-f", f"{tmp_path}/d/", "--", "last")
    joined = perl(("haproxy.pl",), "print joined_files haproxy_files @ARGV", *arguments)
    assert (
        joined.replace(str(tmp_path), "") == "main\n.file /d/B.cfg\nd/B.cfg\n.file /d/b.cfg\nd/b.cfg\n.file /last\nlast"
    )


def expand_includes(path: Path) -> str:
    code = 'my $found = with_configuration { arguments => ["keepalived", "-f", @ARGV] }; print @$found{qw(text limit)}'
    return perl(("keepalived.pl",), code, path)


@needs_perl
@pytest.mark.parametrize("seed", range(5))
def test_keepalived_config_has_same_meaning_in_nested_includes(seed: int, tmp_path: Path) -> None:
    rng = random.Random(seed)
    raw, expected = keepalived_text(rng)
    config_id, *lines = raw.decode().splitlines()
    folder = tmp_path
    for _depth in range(3):
        start, end = sorted(rng.sample(range(len(lines) + 1), 2))
        include = rng.choice(["include inner/*", f'includea "{folder}/inner/part"', "  includer inner/{part,none}"])
        (folder / "part").write_text("\n".join([*lines[:start], include, *lines[end:]]))
        folder = folder / "inner"
        lines = lines[start:end]
        folder.mkdir()
    (folder / "part").write_text("\n".join(lines))
    assert parsed_instances(f"{config_id}\n{expand_includes(tmp_path / 'part')}".encode()) == expected


@needs_perl
def test_includes_have_limits(tmp_path: Path) -> None:
    main = tmp_path / "main"
    main.write_text("include main\n")
    assert expand_includes(main) == "depth"
    main.write_text("include other\n" * 1001)
    (tmp_path / "other").touch()
    assert expand_includes(main) == "size"
    main.write_text("#" * (4 << 20) + "\n")
    assert expand_includes(main) == "size"
