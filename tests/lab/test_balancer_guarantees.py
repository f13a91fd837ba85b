"""Guarantees under faults: changes lose no requests, and all HAProxy nodes end up with the same working
configuration.
"""

import subprocess
import sys
from collections.abc import Callable
from functools import partial

import pytest

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import driver, health, plans
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec, VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_move_vip, plan_set_vip
from tests.lab.balancer_helpers import client_traffic, read_state, run_plan
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "balancers": 2, "disks": 0, "etcd": False, "peer": False}
FILE = "/etc/haproxy/haproxy.cfg"
ADDRESS = "10.77.0.100"
NODE1, NODE2, NODE3 = (ServerSpec(f"node{n}", f"10.77.0.1{n}:8080") for n in (1, 2, 3))
WRONG_PORT_SPEC = BalancerSpec(
    "web", "http", (":80",), (NODE1, ServerSpec("node2", "10.77.0.12:8081"), NODE3), check="/health"
)


def dav(*binds: str, certificate: str = "") -> BalancerSpec:
    return BalancerSpec("dav", binds=binds or (":8090",), servers=(NODE1,), check="/health", certificate=certificate)


def all_nodes_run(session: Session, text: bytes) -> bool:
    """Return whether all nodes run this configuration, confirmed, with all servers up."""
    state = read_state(session)
    alike = all(
        (host.raw_config, host.running, host.needs_reload, host.pending_config) == (text, True, False, None)
        for host in state.hosts
    )
    return alike and len(state.balancers[0].serving_servers) == 3


# ---- Faults


@pytest.mark.parametrize(
    ("wish", "said"),
    [
        (dav("10.99.0.1:8090"), "node1.*not be able to bind.*annot (bind|assign)"),
        (dav("10.77.0.11:8090"), "node2.*not be able to bind.*annot (bind|assign)"),  # node1 has that address
        (dav(":8080"), "Another process is listening on :8080 on node1"),
        (dav(certificate="/etc/ssl/none.pem"), "rejected the new configuration.*none.pem"),
        (BalancerSpec("web", binds=(":8090",)), "A load balancer “web” already exists"),
    ],
    ids=["no such address", "an address of one node", "port in use", "no certificate", "name in use"],
)
def test_invalid_change_is_applied_on_no_node(session: Session, wish: BalancerSpec, said: str) -> None:
    old = read_state(session).hosts[0].raw_config
    with pytest.raises(NasError, match=said):
        run_plan(session, plans.plan_create, wish)
    assert all_nodes_run(session, old)


def test_change_that_takes_server_down_is_rolled_back(session: Session) -> None:
    old = read_state(session).hosts[0].raw_config
    with pytest.raises(NasError, match="it caused web/node2 to go down"):
        run_plan(session, plans.plan_change, "web", WRONG_PORT_SPEC)
    assert wait_until(lambda: all_nodes_run(session, old), 20, pause=0.2)


def inject_between_hosts(monkeypatch: pytest.MonkeyPatch, fault: Callable[[], object]) -> None:
    """Inject a fault after the first node has loaded the new configuration and the second has checked it."""
    monkeypatch.setitem(driver.TASK_WAITERS, "serves", lambda *_step: fault())


def test_cancelled_change_is_rolled_back(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    old = read_state(session).hosts[0].raw_config
    monkeypatch.setitem(
        driver.TASK_WAITERS, "serves", lambda _read, _step, job: job.cancel() or job.raise_if_cancelled()
    )
    with pytest.raises(Cancelled):
        run_plan(session, plans.plan_create, dav())
    assert all_nodes_run(session, old)


def test_full_disk_on_second_node_rolls_back(cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    old = read_state(session).hosts[0].raw_config
    home = "/var/lib/nascluster/haproxy"
    fill = f"mount -t tmpfs -o size=99k full /mnt; cp -a {home}/. /mnt; cat /dev/zero >/mnt/x; mount --bind /mnt {home}"
    inject_between_hosts(monkeypatch, lambda: cluster.sh(2, fill))
    with pytest.raises(NasError, match=r"node2.*could not be written"):
        run_plan(session, plans.plan_create, dav())
    assert all_nodes_run(session, old)
    cluster.sh(2, f"umount {home} /mnt")


def test_concurrent_edit_on_second_node_rolls_back(
    cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    old = read_state(session).hosts[0].raw_config
    inject_between_hosts(monkeypatch, lambda: cluster.sh(2, f"echo '# theirs' >>{FILE}"))
    with pytest.raises(NasError, match=r"node2.*Someone else has changed"):
        run_plan(session, plans.plan_create, dav())
    state = read_state(session)
    assert [(host.raw_config, host.pending_config) for host in state.hosts] == [
        (old, None),
        (old + b"# theirs\n", None),
    ]
    assert health.problems(state)[0].text.startswith("node2 differs from node1")
    run_plan(session, plans.plan_copy_config, "node1")
    run_plan(session, plans.plan_confirm)
    assert all_nodes_run(session, old)


def test_losing_second_node_rolls_back(cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    old = read_state(session).hosts[0].raw_config
    monkeypatch.setattr(plans, "CONFIRM_SECONDS", 10)
    inject_between_hosts(monkeypatch, partial(cluster.poweroff, 2))
    with pytest.raises(NasError, match="node2"):
        run_plan(session, plans.plan_create, dav())
    cluster.poweron(2)
    assert wait_until(lambda: all_nodes_run(session, old), 40, pause=0.5)


def test_killed_application_leads_to_automatic_rollback(cluster: Lab, session: Session) -> None:
    old = read_state(session).hosts[0].raw_config
    main = (
        "from nasclustergui.__main__ import main; from nasclustergui.subsystems.balancer import plans; "
        "plans.CONFIRM_SECONDS = 10; main()"
    )
    words = ("balancer", "create", "dav", "--bind", ":8090", "--server", "node1=10.77.0.11:8080", "--yes")
    program = subprocess.Popen([sys.executable, "-c", main, *words, "--cluster", str(cluster.profile_path)])
    try:
        assert wait_until(lambda: read_state(session).hosts[0].pending_config is not None, 30, pause=0.2)
    finally:
        program.kill()
        program.wait()
    assert wait_until(lambda: all_nodes_run(session, old), 40, pause=0.5)
    assert "“Create load balancer dav” was rolled back: it was not confirmed in time." in [
        h.rollback_message for h in read_state(session).hosts
    ]


# ---- No lost requests


def test_no_request_is_lost(cluster: Lab, session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(driver, "SETTLE_SECONDS", 0)
    run_plan(session, plan_set_vip, VirtualIpSpec("web", f"{ADDRESS}/24", 51, ("node1", "node2")))
    changes: tuple[tuple[object, ...], ...] = (
        (plans.plan_create, dav()),
        (plans.plan_confirm,),
        (plans.plan_change, "dav", dav(":8091")),
        (plans.plan_confirm,),
        (plans.plan_server_state, "web", "node3", "drain"),
        (plans.plan_add_server, "dav", NODE2),
        (plans.plan_revert,),
        (plans.plan_server_state, "web", "node3", "ready"),
        (plans.plan_server_state, "web", "node2", "maint"),
        (plans.plan_weight, "web", "node1", 7),
        (plans.plan_remove_server, "web", "node3"),
        (plans.plan_confirm,),
        (plans.plan_server_state, "web", "node2", "ready"),
        (plans.plan_add_server, "web", NODE3),
        (plans.plan_confirm,),
        (plans.plan_weight, "web", "node1", 1),
        (plans.plan_change, "dav", dav(":8091", ":8092")),
        (plans.plan_confirm,),
        (plans.plan_delete, "dav"),
        (plans.plan_confirm,),
    )
    with client_traffic(cluster, ADDRESS) as clients:
        for change, *wish in changes:
            run_plan(session, change, *wish)  # type: ignore[arg-type]
    assert clients.lost == []
    assert sum(clients.answers.values()) > 1000
    with client_traffic(cluster, ADDRESS) as clients:
        run_plan(session, plan_move_vip, "web", "node2")
        run_plan(session, plan_move_vip, "web", "node1")
    assert len(clients.lost) <= 2 * 8  # the requests that were in flight when the virtual IP moved
    assert sum(clients.answers.values()) > 100
