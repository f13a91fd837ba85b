"""The engine on a real Swarm: installed by its plan, it follows real load up and down while its leader's node dies."""

from __future__ import annotations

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
from nasclustergui.subsystems.scaling.model import Policy, ScalingState
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 0, "peer": False, "docker": 3, "swarm": True, "prometheus": 2}
NODES = ("node1", "node2", "node3")
DROP_IN = "/etc/systemd/system/nascluster-scaling.service.d"
# Each page costs it a few milliseconds of the tenth of a core that a task has.
WEB = r"""mkdir -p /www/cgi-bin
printf '#!/bin/sh\necho; echo; i=0; while [ $i -lt 5000 ]; do i=$((i+1)); done; echo done\n' > /www/cgi-bin/work
chmod +x /www/cgi-bin/work; trap 'exit 0' TERM; httpd -f -p 80 -h /www & wait $!"""
LIMITS = ("--limit-cpu=0.1", "--limit-memory=64M", "--stop-grace-period=1s")
VISIT = "while :; do curl -s -m 2 -o /dev/null http://{host}:8081/cgi-bin/work || sleep 0.3; done"


def read(session: Session) -> ScalingState:
    return ScalingManager(session).fresh(Job("read", quiet=True))


def run(session: Session, make: Callable[..., Plan], *wish: object) -> ScalingState:
    plan = make(read(session), *wish, session.profile.name)
    session.executor.run(plan, Job("run"), confirmed=required_confirmation(plan, session.profile))
    return read(session)


@contextmanager
def visitors(lab: Lab) -> Iterator[None]:
    """One for each node, for four minutes at most."""
    lines = [VISIT.format(host=lab.address(n)) for n in (1, 2, 3)]
    there = [subprocess.Popen(hub_command(lab.paths, ["timeout", "240", "sh", "-c", line])) for line in lines]
    try:
        yield
    finally:
        for each in there:
            each.terminate()
        for each in there:
            each.wait()


def tasks(lab: Lab) -> int:
    form = "--format={{.Spec.Mode.Replicated.Replicas}}"
    return int(lab.exec(1, "docker", "service", "inspect", form, "web").stdout)


def test_the_engine_is_installed_and_leads(cluster: Lab, session: Session) -> None:
    for n in (1, 2, 3):
        cluster.sh(n, f"mkdir {DROP_IN}; printf '[Service]\nEnvironment=SCALING_SECONDS=3\n' > {DROP_IN}/lab.conf")
    assert run(session, plans.plan_install, ("node3",)).leader == "node3"
    now = run(session, plans.plan_install, NODES)
    assert [(each.running, each.current, each.manages) for each in now.engines] == [(True, True, True)] * 3
    assert now.leader == "node3"


def test_it_follows_the_load_though_its_leader_dies(cluster: Lab, session: Session) -> None:
    port = "--publish=mode=host,published=8081,target=80"
    cluster.exec(1, "docker", "service", "create", "-d", "--name=web", port, *LIMITS, "web:1", "sh", "-c", WEB)
    policy = Policy("web", high=20, low=5, seconds=3, cooldown=5, maximum=3, observe=False)
    run(session, plans.plan_policy, policy)
    with visitors(cluster):
        assert wait_until(lambda: tasks(cluster) == 2, 120, pause=0.3), read(session)
        cluster.poweroff(3)
        assert wait_until(lambda: tasks(cluster) == 3, 120, pause=0.3), read(session)
    assert wait_until(lambda: tasks(cluster) == 1, 120, pause=0.3), read(session)
    assert wait_until(lambda: read(session).decisions[0].state == "done", 30, pause=0.5)
    told = read(session).decisions[::-1]
    assert [each.number for each in told] == list(range(1, len(told) + 1))
    assert [each.before for each in told] == [1, *(each.after for each in told[:-1])], "each begins where one ended"
    assert {each.state for each in told} == {"done"}
    assert told[0].by == "node3" != told[-1].by
    assert all(each.reason.startswith("CPU was at") for each in told)


def test_a_query_is_asked_of_prometheus(session: Session) -> None:
    policy = Policy("web", "query", "count(up) * 0 + 80", seconds=0, cooldown=0)
    run(session, plans.plan_policy, policy)
    assert wait_until(lambda: read(session).decisions[0].state == "observed", 30, pause=0.5), read(session)
    assert read(session).decisions[0].reason.startswith("The query was at 80.0")
    tried = partial(ScalingManager(session).would_have, policy, 7.0, Job("try", quiet=True))
    wait_until(lambda: len(tried().decisions) > 1, 130, pause=3.0)  # of a week there is one value a minute
    assert [each.after for each in tried().decisions[:2]] == [2, 3], "what Prometheus knows of the last week"
    run(session, plans.plan_policy, Policy("web", "query", "nothing"))
    assert wait_until(lambda: any(each.fault for each in read(session).standings), 30, pause=0.5), read(session)


def test_removed_it_leaves_nothing(cluster: Lab, session: Session) -> None:
    now = run(session, plans.plan_remove, NODES[:2])
    assert [each.version for each in now.engines] == [0, 0, 0]
    left = "find /etc /usr/local /var/lib/systemd -name '*nascluster-scaling*'"
    assert cluster.sh(1, left).stdout.split() == [DROP_IN], "what the test itself wrote"
