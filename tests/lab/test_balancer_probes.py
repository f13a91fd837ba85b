"""The probes of frontends and virtual IPs, compared with what curl gets."""

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.balancer_helpers import write_file
from tests.lab.client_faults import dropped_port, hung_unit, probe_results, status_problems
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.services.balancer import config

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "balancers": 2, "disks": 0, "etcd": False, "gluster": False}
VIP = "10.77.0.100"
CERTIFICATE = "/etc/haproxy/site.pem"
ERROR_PAGE = "/etc/haproxy/sorry.http"
FRONTENDS = f"""
backend pool
    server node2 10.77.0.12:8080
frontend only-vip
    bind {VIP}:81
    errorfile 503 {ERROR_PAGE}
    default_backend pool
frontend tls
    bind :443 ssl crt {CERTIFICATE} alpn h2,http/1.1
    bind :444 ssl crt {CERTIFICATE} verify required ca-file {CERTIFICATE}
    bind :446 ssl crt {CERTIFICATE} strict-sni
    bind :447 ssl crt {CERTIFICATE} accept-proxy
    default_backend pool
frontend by-host
    bind :82
    use_backend pool if {{ hdr(host) nas.example }}
frontend allow-list
    bind :83
    tcp-request connection reject unless {{ src 192.0.2.0/24 }}
    default_backend pool
frontend counting
    bind :84
    stick-table type ip size 1k expire 1h store http_req_cnt
    http-request track-sc0 src
    http-request silent-drop if {{ sc_http_req_cnt(0) gt 1000 }}
    default_backend pool
listen statistics
    bind 127.0.0.1:85
    stats enable
listen off
    bind :86
    disabled
listen smb
    mode tcp
    bind :1445
    server node2 10.77.0.12:445
listen nfs
    mode tcp
    bind :12049
    server node2 10.77.0.12:2049
listen other
    mode tcp
    bind :87
    bind :88 accept-proxy
    bind :89 ssl crt {CERTIFICATE}
    server node2 10.77.0.12:8080
"""
SHOW_TABLE = r"""
import socket
connection = socket.socket(socket.AF_UNIX)
connection.connect("/run/haproxy/admin.sock")
connection.sendall(b"show table counting\n")
print(connection.makefile().read())
"""
KEEPALIVED = """\
vrrp_instance web {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    advert_int 1
    virtual_ipaddress {{
        {ip}/24
    }}
}}
"""


def is_served(lab: Lab, port: int = 80) -> bool:
    argv = ("curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "2", f"http://{VIP}:{port}/")
    return lab.hub(*argv, check=False).returncode == 0


@pytest.fixture(scope="module", autouse=True)
def _frontends(cluster: Lab) -> None:
    key_options = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", "-")
    pem = cluster.exec(1, "openssl", "req", "-x509", *key_options, "-days", "365", "-subj", "/CN=nas.example").stdout
    for n in (1, 2):
        write_file(cluster, n, CERTIFICATE, pem)
        write_file(cluster, n, ERROR_PAGE, "HTTP/1.0 503 Sorry\r\n\r\n")
        write_file(cluster, n, "/etc/haproxy/haproxy.cfg", config(cluster.spec) + FRONTENDS)
        write_file(cluster, n, "/etc/keepalived/keepalived.conf", KEEPALIVED.format(priority=210 - 10 * n, ip=VIP))
        write_file(cluster, n, "/etc/sysctl.d/90-bind.conf", "net.ipv4.ip_nonlocal_bind = 1\n")
        cluster.exec(n, "sysctl", "net.ipv4.ip_nonlocal_bind=1")
        cluster.exec(n, "systemctl", "restart", "haproxy", "keepalived")
    assert wait_until(lambda: is_served(cluster) and VIP in cluster.exec(1, "ip", "address").stdout, 60, pause=0.5)


def test_working_frontends_raise_no_alarm(cluster: Lab) -> None:
    results = {
        endpoint["name"]: endpoint["result"].replace("slow", "ok") for endpoint in probe_results(cluster).values()
    }
    working = ("web", "only-vip", "tls", "by-host", "counting", "statistics", "smb", "nfs", "other", VIP)
    assert results == dict.fromkeys(working, "ok") | {"allow-list": "not-checked"}
    counted = cluster.exec(1, "python3", "-c", SHOW_TABLE)
    assert "key=10.77.0.11 " in counted.stdout
    assert "key=10.77.0.1 " not in counted.stdout


def test_configuration_that_would_not_load(cluster: Lab) -> None:
    cluster.exec(2, "mv", ERROR_PAGE, "/root/sorry.http")
    try:
        problems = status_problems(cluster)
    finally:
        cluster.exec(2, "mv", "/root/sorry.http", ERROR_PAGE)
    assert list(problems) == ["HAProxy on node2 would not load its configuration"]


@pytest.mark.long
def test_dropped_port_is_critical(cluster: Lab) -> None:
    with dropped_port(cluster, 1, 81):
        assert not is_served(cluster, 81)
        assert list(status_problems(cluster, "critical")) == [
            f"Frontend only-vip at {VIP}:81 on node1 cannot be reached"
        ]


@pytest.mark.long
def test_hung_haproxy_is_one_critical_problem(cluster: Lab) -> None:
    with hung_unit(cluster, 1, "haproxy"):
        assert not is_served(cluster)
        assert list(status_problems(cluster)) == ["HAProxy on node1 is not responding"]


@pytest.mark.long
@pytest.mark.parametrize("port", [80, 81])
def test_reboot_needs_a_standby_that_clients_reach(cluster: Lab, port: int) -> None:
    run = CommandLine(cluster)
    assert "GO" in run("node may-reboot node1")
    with dropped_port(cluster, 2, port):
        assert "During the reboot, clients depend on it" in run("node may-reboot node1", Exit.FAILED)


@pytest.mark.long
def test_socket_directory_must_be_created_at_boot(cluster: Lab) -> None:
    run = CommandLine(cluster)
    cluster.exec(2, "ln", "-s", "/dev/null", "/etc/tmpfiles.d/haproxy.conf")
    try:
        assert "It needs /run/haproxy, which exists only in memory" in run("node may-reboot node2", Exit.FAILED)
        cluster.exec(2, "mkdir", "-p", "/etc/systemd/system/haproxy.service.d")
        write_file(
            cluster, 2, "/etc/systemd/system/haproxy.service.d/run.conf", "[Service]\nRuntimeDirectory=haproxy\n"
        )
        assert "/run/haproxy" not in run("node may-reboot node2", Exit.FAILED), "only its servers are still needed"
    finally:
        cluster.exec(2, "rm", "-rf", "/etc/tmpfiles.d/haproxy.conf", "/etc/systemd/system/haproxy.service.d/run.conf")


@pytest.mark.long
def test_virtual_ip_that_stays_with_a_stopped_haproxy_fails(cluster: Lab) -> None:
    cluster.exec(1, "systemctl", "stop", "haproxy")
    try:
        assert not is_served(cluster)
        results = {endpoint["name"]: endpoint["result"] for endpoint in probe_results(cluster).values()}
        assert (results[VIP], results["web"]) == ("failed", "failed")
        assert list(status_problems(cluster, "critical")) == [f"No HAProxy is running behind virtual IP {VIP}/24"]
    finally:
        cluster.exec(1, "systemctl", "start", "haproxy")


@pytest.mark.long
@pytest.mark.parametrize(("settings", "drops"), [("vrrp_strict", True), ("vrrp_garp_master_repeat 2", False)])
def test_standby_in_strict_mode_would_drop_packets(cluster: Lab, settings: str, drops: bool) -> None:
    def configure(text: str) -> None:
        write_file(cluster, 2, "/etc/keepalived/keepalived.conf", text)
        cluster.exec(2, "systemctl", "restart", "keepalived")

    def holds_address(n: int) -> bool:
        return VIP in cluster.exec(n, "ip", "address").stdout

    usual = KEEPALIVED.format(priority=190, ip=VIP)
    configure(f"global_defs {{\n{settings}\n}}\n{usual}")
    try:
        answer = CommandLine(cluster)("node may-reboot node1", Exit.FAILED if drops else Exit.OK)
        assert ("but drop its packets" in answer) is drops
        cluster.exec(1, "systemctl", "stop", "keepalived")
        assert wait_until(lambda: holds_address(2), 60, pause=0.5)
        assert wait_until(lambda: is_served(cluster), 5) is not drops
    finally:
        cluster.exec(1, "systemctl", "start", "keepalived")
        configure(usual)
    assert wait_until(lambda: holds_address(1) and is_served(cluster), 60, pause=0.5)
