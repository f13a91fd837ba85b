"""The status and the reboot check name the cause of a fault, and not only what follows from it."""

from dataclasses import replace

from nasclustergui.cluster.probes.reboot import probe_effects
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.events import Problem, Severity
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.remote.procfs import parse_df
from nasclustergui.subsystems.ceph.cephfs.health import problems as cephfs_problems
from tests.recorded.ceph_troubles.cephfs import with_evicted_client
from tests.recorded.discovery_problems import reinstalled, running
from tests.support import cluster_scenes
from tests.support.probe_states import blocked_port, probes_state, share

DF_HEADER = "Filesystem Type 1-blocks Used Available Capacity Mounted on\n"


def test_peer_that_has_lost_only_its_glusterd_files_is_sent_to_the_rebuild() -> None:
    scan = NodeDaemons(has_no_gluster_peers=True)
    actions = {problem.title: problem.action.id for problem in find_problems(running(reinstalled(), node4=scan))}
    assert actions["node4 has lost its GlusterFS configuration"] == "node.rebuild"
    assert "gluster.peers" not in actions.values()
    just_joined = running(cluster_scenes.healthy(), node4=scan)
    assert "nodes/node4/reinstalled" not in [problem.key for problem in find_problems(just_joined)]


def test_overlay_counts_only_as_a_full_root() -> None:
    for line, mounts in (("900 100 90% /", []), ("1000 0 100% /merged", []), ("1000 0 100% /", ["/"])):
        assert [each.mount for each in parse_df(f"{DF_HEADER}{DF_HEADER}overlay overlay 1000 {line}\n")] == mounts


def test_reboot_check_names_the_problem_behind_a_failed_probe() -> None:
    status = share("team", blocked_port())
    status = replace(status, endpoint=replace(status.endpoint, explained_by=("full/",)))
    problems = [Problem("other", Severity.WARN, "Unrelated"), Problem("full/pool", Severity.CRITICAL, "A pool is full")]
    (reason,) = probe_effects(probes_state(status), ["node1"], problems)
    assert reason.effect.text.endswith("Probable cause: A pool is full.")


def test_evicted_client_is_noted_unless_it_is_on_one_of_cephs_own_hosts() -> None:
    state = with_evicted_client()
    assert [problem.title for problem in cephfs_problems(state)] == ["Ceph has evicted clients on 10.0.0.31"]
    assert not list(cephfs_problems(replace(state, monitors=(replace(state.monitors[0], address="10.0.0.31"),))))
