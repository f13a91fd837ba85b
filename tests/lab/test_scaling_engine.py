"""The engine on a real swarm: installed by its plan, it scales with real load even when its leader's node dies."""

import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

import pytest

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, required_confirmation
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import plans
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingPolicy, ScalingState
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 0, "peer": False, "docker": 3, "swarm": True, "prometheus": 2}
NODES = ("node1", "node2", "node3")
DROP_IN = "/etc/systemd/system/nascluster-scaling.service.d"
# Each request takes a few milliseconds of the 0.1 CPU that a task may use.
WEB = r"""mkdir -p /www/cgi-bin
printf '#!/bin/sh\necho; echo; i=0; while [ $i -lt 5000 ]; do i=$((i+1)); done; echo done\n' > /www/cgi-bin/work
chmod +x /www/cgi-bin/work; trap 'exit 0' TERM; httpd -f -p 80 -h /www & wait $!"""
LIMITS = ("--limit-cpu=0.1", "--limit-memory=64M", "--stop-grace-period=1s")
VISIT = "while :; do curl -s -m 2 -o /dev/null http://{host}:8081/cgi-bin/work || sleep 0.3; done"


def read(session: Session) -> ScalingState:
    return ScalingManager(session).read_or_raise(Job("read", unlisted=True))


def run(session: Session, make: Callable[..., Plan], *arguments: object) -> ScalingState:
    plan = make(read(session), *arguments, session.profile.name)
    session.executor.run(plan, Job("run"), typed_confirmation=required_confirmation(plan, session.profile))
    return read(session)


@contextmanager
def generate_load(lab: Lab) -> Iterator[None]:
    """Generate load on each node, for at most four minutes."""
    lines = [VISIT.format(host=lab.address(n)) for n in (1, 2, 3)]
    clients = [subprocess.Popen(hub_command(lab.paths, ["timeout", "240", "sh", "-c", line])) for line in lines]
    try:
        yield
    finally:
        for each in clients:
            each.terminate()
        for each in clients:
            each.wait()


def tasks(lab: Lab) -> int:
    form = "--format={{.Spec.Mode.Replicated.Replicas}}"
    return int(lab.exec(1, "docker", "service", "inspect", form, "web").stdout)


def test_engine_is_installed_and_elects_leader(cluster: Lab, session: Session) -> None:
    for n in (1, 2, 3):
        cluster.sh(n, f"mkdir {DROP_IN}; printf '[Service]\nEnvironment=SCALING_SECONDS=3\n' > {DROP_IN}/lab.conf")
    assert run(session, plans.plan_install_engine, ("node3",)).leader == "node3"
    now = run(session, plans.plan_install_engine, NODES)
    assert [(each.running, each.up_to_date, each.is_swarm_manager) for each in now.engines] == [(True, True, True)] * 3
    assert now.leader == "node3"


def test_scaling_follows_load_despite_leader_failure(cluster: Lab, session: Session) -> None:
    port = "--publish=mode=host,published=8081,target=80"
    cluster.exec(1, "docker", "service", "create", "-d", "--name=web", port, *LIMITS, "web:1", "sh", "-c", WEB)
    policy = ScalingPolicy("web", high=20, low=5, seconds=3, cooldown=5, maximum=3, observe_only=False)
    run(session, plans.plan_save_policy, policy)
    with generate_load(cluster):
        assert wait_until(lambda: tasks(cluster) == 2, 120, pause=0.3), read(session)
        cluster.poweroff(3)
        assert wait_until(lambda: tasks(cluster) == 3, 120, pause=0.3), read(session)
    assert wait_until(lambda: tasks(cluster) == 1, 120, pause=0.3), read(session)
    assert wait_until(lambda: read(session).decisions[0].state == "done", 30, pause=0.5)
    decisions = read(session).decisions[::-1]
    assert [each.number for each in decisions] == list(range(1, len(decisions) + 1))
    assert [each.replicas_before for each in decisions] == [1, *(each.replicas_after for each in decisions[:-1])], (
        "each begins where one ended"
    )
    assert {each.state for each in decisions} == {"done"}
    assert decisions[0].by == "node3" != decisions[-1].by
    assert all(each.reason.startswith("CPU was at") for each in decisions)


def test_query_policy_uses_prometheus(session: Session) -> None:
    policy = ScalingPolicy("web", "query", "count(up) * 0 + 80", seconds=0, cooldown=0)
    run(session, plans.plan_save_policy, policy)
    assert wait_until(lambda: read(session).decisions[0].state == "observed", 30, pause=0.5), read(session)
    assert read(session).decisions[0].reason.startswith("The query was at 80.0")
    tried = partial(ScalingManager(session).preview_policy, policy, 7.0, Job("try", unlisted=True))
    wait_until(lambda: len(tried().decisions) > 1, 130, pause=3.0)  # A week of history has one value per minute
    assert [each.replicas_after for each in tried().decisions[:2]] == [2, 3], "what Prometheus knows of the last week"
    run(session, plans.plan_save_policy, ScalingPolicy("web", "query", "nothing"))
    assert wait_until(lambda: any(each.has_error for each in read(session).statuses), 30, pause=0.5), read(session)


def test_removal_leaves_no_files(cluster: Lab, session: Session) -> None:
    now = run(session, plans.plan_remove_engine, NODES[:2])
    assert [each.installed_version for each in now.engines] == [0, 0, 0]
    left = "find /etc /usr/local /var/lib/systemd -name '*nascluster-scaling*'"
    assert cluster.sh(1, left).stdout.split() == [DROP_IN], "what the test itself wrote"
