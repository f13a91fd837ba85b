"""Existing HAProxy setups with other files, variables and sockets. GO and "Done" are reported only with evidence."""

import json
from collections.abc import Iterator

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import commands, driver, health, plans
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from tests.lab.balancer_helpers import read_state, run_cli, run_plan, write_file
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "balancers": 2, "disks": 0, "etcd": False}
MAIN = "/etc/haproxy/haproxy.cfg"
SOCKET = "stats socket /run/haproxy/admin.sock mode 660 level admin"
HEAD = f"""\
global
    {SOCKET}

defaults
    mode http
    timeout connect 2s
    timeout client 20s
    timeout server 20s
    default-server inter 300ms fall 1 rise 1

"""
SHOP = """\
listen shop
    bind :7001
    server first 10.77.0.11:8080 check
    server third 10.77.0.13:8080 check
"""
WIKI = BalancerSpec("wiki", binds=(":7009",), servers=(ServerSpec("one", "10.77.0.11:8080"),), check="tcp")


def set_up(cluster: Lab, files: dict[str, str]) -> None:
    """Restart HAProxy on both nodes with exactly these files."""
    for node in (1, 2):
        cluster.sh(node, "rm -rf /etc/haproxy/parts /etc/systemd/system/haproxy.service.d; : >/etc/default/haproxy")
        for path, text in files.items():
            write_file(cluster, node, path, text)
        cluster.sh(node, "systemctl daemon-reload; systemctl reset-failed haproxy; systemctl restart haproxy")


def is_listening(cluster: Lab, node: int, port: int) -> bool:
    return bool(cluster.sh(node, f"ss -Hltn 'sport = :{port}'").stdout)


@pytest.fixture(autouse=True)
def no_trial_left(session: Session, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(driver, "SETTLE_SECONDS", 0)
    yield
    if any(host.pending_config for host in read_state(session).hosts):
        run_plan(session, plans.plan_confirm)


def test_healthy_cluster_gets_go(cluster: Lab) -> None:
    set_up(cluster, {MAIN: HEAD + SHOP})
    for node in ("node1", "node3"):
        answer = run_cli(cluster, "node", "may-reboot", node)
        assert answer.returncode == Exit.OK, answer.stdout + answer.stderr


def test_no_go_for_last_serving_server(cluster: Lab, session: Session) -> None:
    cluster.sh(3, "ip addr add 10.77.0.213/24 dev eth0")
    for node in (1, 2):
        cluster.sh(node, "echo '10.77.0.13 files.example.test' >>/etc/hosts")
    cluster.sh(2, "echo 404 >/run/nas-health")
    sections = {
        "named": ["server a files.example.test:8080 check"],
        "variable": ['server a "${FILES_HOST}:8080" check'],
        "secondary": ["server a 10.77.0.213:8080 check"],
        "weightless": ["server a 10.77.0.13:8080 check", "server b 10.77.0.11:8080 check weight 0"],
        "leaving": [
            "option httpchk GET /health",
            "http-check disable-on-404",
            "server a 10.77.0.13:8080 check",
            "server b 10.77.0.12:8080 check",
        ],
        "unchecked": ["server a 10.77.0.13:8080 check", "server b 10.77.0.11:9"],
    }
    text = HEAD
    for port, (name, lines) in enumerate(sections.items(), 7001):
        text += "\n    ".join((f"listen {name}", f"bind :{port}", *lines)) + "\n"
    set_up(cluster, {MAIN: text, "/etc/default/haproxy": "FILES_HOST=10.77.0.13\n"})
    assert wait_until(lambda: read_state(session).balancers[4].servers[1].status is ServerStatus.NOLB, 20, pause=0.3)
    answer = run_cli(cluster, "node", "may-reboot", "node3", "--json")
    cluster.sh(2, "rm /run/nas-health")
    assert answer.returncode == Exit.FAILED
    assert [name for name in sections if f"{name} would lose its last server" not in answer.stdout] == []


def test_no_go_while_configuration_on_disk_is_invalid(cluster: Lab, session: Session) -> None:
    set_up(cluster, {MAIN: HEAD + SHOP})
    cluster.sh(2, f"sleep 1; echo '    blance first' >>{MAIN}")
    answer = run_cli(cluster, "node", "may-reboot", "node2")
    assert answer.returncode == Exit.FAILED
    assert "HAProxy would not start on node2" in answer.stdout
    assert "blance" in answer.stdout
    run_plan(session, plans.plan_copy_config, "node1")
    run_plan(session, plans.plan_confirm)
    assert run_cli(cluster, "node", "may-reboot", "node2").returncode == Exit.OK
    cluster.sh(2, f"sleep 1; sed -i 's/listen shop/listen store/' {MAIN}")
    assert "HAProxy would start without shop on node2" in run_cli(cluster, "node", "may-reboot", "node2").stdout
    write_file(cluster, 2, "/etc/haproxy/next.cfg", HEAD)
    write_file(cluster, 2, "/etc/default/haproxy", "CONFIG=/etc/haproxy/next.cfg\n")
    assert "would start with a different configuration" in run_cli(cluster, "node", "may-reboot", "node2").stdout


def test_changes_go_to_file_that_haproxy_loads(cluster: Lab, session: Session) -> None:
    site = HEAD.replace("admin.sock", "${SOCKET}").replace("socket /run", 'socket "/run').replace("} mode", '}" mode')
    site += SHOP.replace(":7001", '":${SHOP_PORT}"')
    defaults = 'CONFIG="/srv/lb/site.cfg"\nSHOP_PORT=7002\nSOCKET=site.sock\nDB_PASSWORD=hunter2\n'
    set_up(cluster, {MAIN: "# unused\n", "/srv/lb/site.cfg": site, "/etc/default/haproxy": defaults})
    state = run_plan(session, plans.plan_create, WIKI)
    assert [(balancer.name, balancer.binds) for balancer in state.balancers] == [
        ("shop", (":7002",)),
        ("wiki", (":7009",)),
    ]
    assert state.hosts[0].variables == {"SHOP_PORT": "7002"}
    assert all(is_listening(cluster, node, 7009) for node in (1, 2))
    assert cluster.exec(1, "cat", MAIN).stdout == "# unused\n"


def test_change_that_is_not_loaded_fails_postcondition(
    cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    set_up(cluster, {MAIN: HEAD + SHOP})
    monkeypatch.setattr(commands, "apply_staged_config", lambda *_arguments: Command(("true",)))
    with pytest.raises(PostconditionFailed, match="whose contents differ"):
        run_plan(session, plans.plan_create, WIKI)


@pytest.mark.long
def test_config_directory_from_drop_in_is_read_changed_and_restored(cluster: Lab, session: Session) -> None:
    drop_in = "[Service]\nExecStart=\nExecStart=/usr/sbin/haproxy -Ws -f $CONFIG -f /etc/haproxy/parts -p $PIDFILE\n"
    drop_in += "ExecReload=\nExecReload=/bin/kill -USR2 $MAINPID\n"
    part = "backend pool\n    mode tcp\n    server third 10.77.0.13:445 check\n"
    files = {
        MAIN: HEAD + "frontend gate\n    bind :7003\n    mode tcp\n    default_backend pool\n",
        "/etc/haproxy/parts/20-pool.cfg": part,
        "/etc/haproxy/parts/notes.txt": "no configuration\n",
        "/etc/systemd/system/haproxy.service.d/parts.conf": drop_in,
    }
    set_up(cluster, files)
    state = run_plan(session, plans.plan_add_server, "pool", ServerSpec("second", "10.77.0.12:445", backup=True))
    (pool,) = state.balancers
    assert (pool.mode, pool.binds, len(pool.serving_servers)) == ("tcp", (":7003",), 2)
    assert "server second" in cluster.exec(2, "cat", "/etc/haproxy/parts/20-pool.cfg").stdout
    assert cluster.exec(2, "cat", MAIN).stdout == files[MAIN]
    run_plan(session, plans.plan_revert)
    assert cluster.exec(2, "cat", "/etc/haproxy/parts/20-pool.cfg").stdout == part
    assert cluster.exec(2, "ls", "-A", "/etc/haproxy/parts").stdout.split() == ["20-pool.cfg", "notes.txt"]
    cluster.exec(2, "systemctl", "stop", "haproxy")
    assert read_state(session).hosts[1].config_files == (MAIN, "/etc/haproxy/parts/20-pool.cfg")


@pytest.mark.long
def test_reload_preserves_down_and_ready_states(cluster: Lab, session: Session) -> None:
    slow = """\
listen slow
    bind :7004
    server dead 10.77.0.13:9 check inter 1h
    server mended 10.77.0.12:9 check inter 1h
    server spare 10.77.0.11:8080 check disabled
"""
    set_up(cluster, {MAIN: HEAD + slow})
    for node in (1, 2):
        command = commands.send_to_socket("set server slow/dead health down", "set server slow/mended health down")
        cluster.exec(node, *command.argv)
    run_plan(session, plans.plan_server_state, "slow", "spare", "ready")
    mended = read_state(session).hosts[0].raw_config.replace(b"12:9", b"12:8080")
    servers = run_plan(session, plans.plan_deploy_config, mended, "Mend").balancers[0].servers
    assert [(server.status, server.differing_statuses) for server in servers] == [
        (ServerStatus.DOWN, {}),
        (ServerStatus.UP, {}),
        (ServerStatus.UP, {}),
    ]


@pytest.mark.long
@pytest.mark.parametrize("address", ["/run/haproxy/plain.sock", "ipv4@127.0.0.1:7099", "abns@statistics"])
def test_socket_without_level_admin_is_read_only(cluster: Lab, session: Session, address: str) -> None:
    set_up(cluster, {MAIN: HEAD.replace(SOCKET, f"stats socket {address}") + SHOP})
    state = read_state(session)
    assert health.problems(state) == ()
    assert len(state.balancers[0].serving_servers) == 2
    refused = run_cli(cluster, "balancer", "drain", "shop", "third", "--yes")
    assert refused.returncode == Exit.INVALID
    assert "level admin" in refused.stderr


@pytest.mark.long
def test_expired_certificate_is_reported_in_plan_and_as_problem(cluster: Lab, session: Session) -> None:
    set_up(cluster, {MAIN: HEAD + SHOP})
    make = (
        "cd /etc/ssl; openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop "
        "-keyout shop.key -out shop.csr; "
        "openssl x509 -req -in shop.csr -key shop.key -days 0 | cat - shop.key >shop.pem"
    )
    for node in (1, 2):
        cluster.sh(node, make)
    done = run_cli(cluster, "balancer", "set", "shop", "--certificate", "/etc/ssl/shop.pem", "--yes")
    assert done.returncode == Exit.OK, done.stderr
    assert "Certificate /etc/ssl/shop.pem expired" in done.stdout + done.stderr
    assert health.problems(read_state(session))[0].title.startswith("Certificate /etc/ssl/shop.pem expired")
    listed = json.loads(run_cli(cluster, "balancer", "certificate", "list", "--json").stdout)
    assert [(entry["node"], entry["subject"]) for entry in listed] == [("node1", "/CN=shop"), ("node2", "/CN=shop")]


@pytest.mark.long
def test_stop_start_and_config_commands(cluster: Lab, tmp_path) -> None:
    set_up(cluster, {MAIN: HEAD + SHOP})
    assert run_cli(cluster, "balancer", "stop", "node2", "--yes").returncode == Exit.OK
    assert not is_listening(cluster, 2, 7001)
    assert run_cli(cluster, "balancer", "start", "node2", "--yes").returncode == Exit.OK
    assert is_listening(cluster, 2, 7001)
    file = tmp_path / "edited.cfg"
    text = run_cli(cluster, "balancer", "config", "show", "--reveal").stdout
    assert text == HEAD + SHOP
    file.write_text(text + "    blance first\n")
    refused = run_cli(cluster, "balancer", "config", "check", str(file))
    assert (refused.returncode, "line 15" in refused.stderr) == (Exit.FAILED, True)
    file.write_text(text + "frontend moved\n    bind :7005\n    http-request redirect scheme https\n")
    assert run_cli(cluster, "balancer", "config", "check", str(file)).returncode == Exit.OK
    assert "nascluster" not in cluster.exec(1, "ls", "/etc/haproxy").stdout
    assert run_cli(cluster, "balancer", "config", "apply", str(file), "--yes").returncode == Exit.OK
    frontends = json.loads(run_cli(cluster, "balancer", "frontend", "list", "--json").stdout)
    assert [(frontend["name"], frontend["status"]) for frontend in frontends] == [("shop", "OPEN"), ("moved", "OPEN")]
