"""Changes to a real HAProxy: good ones do not disturb clients, and bad ones are rolled back."""

from hashlib import sha256

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import commands, plans
from nasclustergui.subsystems.balancer.model import HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from tests.lab.balancer_helpers import client_traffic, read_state, run_plan
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "balancers": 2, "disks": 0, "etcd": False, "peer": False}
FILE = "/etc/haproxy/haproxy.cfg"
DAV = BalancerSpec("dav", binds=(":8090",), servers=(ServerSpec("node1", "10.77.0.11:8080"),), check="/health")


def first_host(session: Session) -> HaproxyNode:
    return read_state(session).hosts[0]


def run_on_node1(session: Session, command: Command) -> None:
    session.require_manager(BALANCER).run("node1", command, Job("tell", unlisted=True))


def stage(session: Session, more: bytes) -> bytes:
    """Append to node1's file and stage the result. Return the old file."""
    old = first_host(session).raw_config
    run_on_node1(session, commands.stage_config(old + more, sha256(old).hexdigest()))
    return old


def test_change_loses_no_request_and_preserves_drained_servers(cluster: Lab, session: Session) -> None:
    cluster.sh(1, f"chown root:haproxy {FILE}; chmod 640 {FILE}")
    run_plan(session, plans.plan_weight, "web", "node2", 7)
    run_plan(session, plans.plan_server_state, "web", "node3", "drain")
    with client_traffic(cluster, "10.77.0.11") as clients:
        state = run_plan(session, plans.plan_create, DAV)
        assert all(host.pending_config and host.running and not host.needs_reload for host in state.hosts)
        assert state.balancers[1].servers[0].check_status == "L7OK 200"
        state = run_plan(session, plans.plan_revert)
    assert clients.lost == []
    assert clients.answers["node1"] > 100
    # a new worker gets its runtime settings a few milliseconds after it starts
    assert clients.answers.get("node3", 0) < 20
    (web,) = state.balancers
    assert [(s.node, s.status, s.weight, s.differing_statuses) for s in web.servers] == [
        ("node1", ServerStatus.UP, 1, {}),
        ("node2", ServerStatus.UP, 7, {}),
        ("node3", ServerStatus.DRAIN, 1, {}),
    ]
    assert not any(host.pending_config or host.rollback_message for host in state.hosts)
    assert cluster.sh(1, f"stat -c %U:%G:%a {FILE}; ls {FILE}*").stdout.split() == ["root:haproxy:640", FILE]
    assert (
        session.require_manager(BALANCER).list_config_versions(Job("read", unlisted=True))[0].title
        == "Create load balancer dav"
    )
    run_plan(session, plans.plan_server_state, "web", "node3", "ready")


def test_last_balancer_can_be_deleted(session: Session) -> None:
    """HAProxy needs at least one listener; its stats socket, which is always required, is enough."""
    state = run_plan(session, plans.plan_delete, "web")
    assert state.balancers == ()
    assert all(host.running and host.pending_config for host in state.hosts)
    state = run_plan(session, plans.plan_revert)
    assert [balancer.name for balancer in state.balancers] == ["web"]


@pytest.mark.parametrize(
    ("more", "said"),
    [
        (b"    bogus\n", "rejected the new configuration: line .*: unknown keyword 'bogus'"),
        (b"listen tls\n    bind :443 ssl crt /etc/ssl/nas.pem\n", "unable to stat SSL certificate from file"),
    ],
)
def test_rejected_configuration_is_never_installed(cluster: Lab, session: Session, more: bytes, said: str) -> None:
    old = first_host(session)
    with pytest.raises(CommandFailed, match=said):
        stage(session, more)
    assert first_host(session).raw_config == old.raw_config
    assert cluster.sh(1, f"ls {FILE}*").stdout.split() == [FILE]
    with pytest.raises(CommandFailed, match="has not been checked"):
        run_on_node1(session, commands.apply_staged_config("Unchecked", 9))


def test_haproxy_without_stats_socket_is_reported(cluster: Lab, session: Session) -> None:
    old = first_host(session).raw_config
    with pytest.raises(CommandFailed, match="has no “stats socket”"):
        run_on_node1(session, commands.stage_config(old.replace(b"stats socket", b"# "), sha256(old).hexdigest()))
    cluster.sh(1, f"cp -p {FILE} /root; sed -i '/stats socket/d' {FILE}; systemctl restart haproxy")
    host = first_host(session)
    cluster.sh(1, f"cp -p /root/haproxy.cfg {FILE}; systemctl restart haproxy")
    assert host.error.startswith(
        "HAProxy is running on node1, but its stats socket is not responding. "
        "Add this to the “global” section: stats socket"
    )
    assert first_host(session).running


def test_confirmed_configuration_persists(cluster: Lab, session: Session) -> None:
    old = stage(session, b"# gr\xfc\xdfe\r\n")
    run_on_node1(session, commands.apply_staged_config("To be confirmed", 60))
    with pytest.raises(CommandFailed, match="is pending confirmation"):
        run_on_node1(session, commands.apply_staged_config("Another one", 9))
    run_on_node1(session, commands.confirm_config())
    assert wait_until(lambda: "Rolls back haproxy.cfg" not in cluster.exec(1, "systemctl", "list-units").stdout, 9)
    assert "nascluster" not in cluster.exec(1, "find", "/etc/systemd").stdout
    host = first_host(session)
    assert (host.raw_config, host.pending_config, host.rollback_message) == (old + b"# gr\xfc\xdfe\r\n", None, "")
    version = session.require_manager(BALANCER).list_config_versions(Job("read", unlisted=True))[0]
    assert session.require_manager(BALANCER).read_config_version(version.id, Job("read", unlisted=True)) == old


def test_port_in_use_is_detected_before_reload(cluster: Lab, session: Session) -> None:
    with pytest.raises(CommandFailed, match="Address already in use"):
        stage(session, b"listen taken\n    bind :8080\n")
    assert "Paused proxy" not in cluster.exec(1, "journalctl", "-u", "haproxy").stdout


def test_failed_reload_restores_old_file(session: Session) -> None:
    """Binds inside a conditional block are not checked in advance."""
    old = stage(session, b"listen taken\n.if 1\n    bind :8080\n.endif\n")
    with pytest.raises(CommandFailed, match="Address already in use"):
        run_on_node1(session, commands.apply_staged_config("Take a port", 60))
    host = first_host(session)
    assert (host.raw_config, host.running, host.needs_reload, host.pending_config) == (old, True, False, None)


def test_concurrently_edited_file_is_not_overwritten(cluster: Lab, session: Session) -> None:
    old = stage(session, b"# ours\n")
    cluster.sh(1, f"sleep 1; echo '# theirs' >>{FILE}")  # HAProxy reports its start time in whole seconds
    with pytest.raises(CommandFailed, match="Someone else has changed"):
        run_on_node1(session, commands.apply_staged_config("Too late", 60))
    with pytest.raises(CommandFailed, match="Someone else has changed"):
        run_on_node1(session, commands.stage_config(old, sha256(old).hexdigest()))
    host = first_host(session)
    assert host.raw_config == old + b"# theirs\n"
    assert host.needs_reload


def test_thousands_of_servers_are_supported(session: Session) -> None:
    old = stage(session, b"listen many\n    bind :8091\n    server-template s 1-2000 10.77.0.11:8080\n")
    run_on_node1(session, commands.apply_staged_config("Many", 60))
    run_on_node1(session, commands.confirm_config())
    run_on_node1(session, commands.stage_config(old, sha256(first_host(session).raw_config).hexdigest()))
    run_on_node1(session, commands.apply_staged_config("Few again", 60))
    run_on_node1(session, commands.confirm_config())
    assert first_host(session).raw_config == old


def test_full_disk_leaves_old_file(cluster: Lab, session: Session) -> None:
    old = first_host(session).raw_config
    cluster.sh(1, f"mkdir /small; mount -t tmpfs -o size=16k small /small; cp -p {FILE} /small")
    cluster.sh(1, "mount --bind /small /etc/haproxy")
    try:
        with pytest.raises(CommandFailed, match="could not be written"):
            stage(session, b"# long\n" * 4000)
        assert first_host(session).raw_config == old
        assert cluster.sh(1, "ls /etc/haproxy").stdout.split() == ["haproxy.cfg"]
    finally:
        cluster.sh(1, "umount /etc/haproxy /small")


def test_automatic_rollback_when_servers_go_down(session: Session) -> None:
    old = first_host(session).raw_config
    run_on_node1(session, commands.stage_config(old.replace(b"12:8080", b"12:8081"), sha256(old).hexdigest()))
    run_on_node1(session, commands.apply_staged_config("Wrong port", 60))
    assert wait_until(lambda: first_host(session).pending_config is None, 15, pause=0.3)
    assert first_host(session).rollback_message == "“Wrong port” was rolled back: it caused web/node2 to go down."
    assert first_host(session).raw_config == old


def test_automatic_rollback_when_unconfirmed_even_after_power_loss(cluster: Lab, session: Session) -> None:
    old = stage(session, b"# new\n")
    run_on_node1(session, commands.apply_staged_config("Cut off", 5))
    assert first_host(session).pending_config
    session.close()
    cluster.poweroff(1)
    cluster.poweron(1)
    was = sha256(old).hexdigest()
    assert wait_until(lambda: cluster.exec(1, "sha256sum", FILE).stdout.startswith(was), 15, pause=0.2)
    assert "Cut off" in cluster.exec(1, "cat", "/var/lib/nascluster/haproxy/reverted").stdout
