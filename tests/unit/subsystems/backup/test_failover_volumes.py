"""Backup jobs whose sources are on failover volumes."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.backup.health import problems
from nasclustergui.subsystems.backup.lifecycle import join_steps
from nasclustergui.subsystems.backup.model import BackupState, JobNode, RepositorySummary
from nasclustergui.subsystems.backup.plans.jobs import plan_create_job
from nasclustergui.subsystems.backup.plans.runs import plan_run_backup
from nasclustergui.subsystems.backup.validation import default_job, validated_job
from tests.support.backup_jobs import FAILOVER_JOB, JOB, NO_JOBS, credentials, state, with_failover_volume, with_node

FRESH = with_failover_volume(NO_JOBS)


def titles(items) -> list[str]:
    return [item.title for item in items]


@pytest.mark.parametrize(
    ("backups", "action"),
    [
        (NO_JOBS, "backup.create"),
        (state(JOB), "backup.create"),
        (state(FAILOVER_JOB, repository=RepositorySummary(), results=()), "backup.show"),
        (state(FAILOVER_JOB), None),
    ],
)
def test_volume_is_a_problem_until_a_repository_has_it(backups: BackupState, action: str | None) -> None:
    found = {problem.key: problem.action.id for problem in problems(with_failover_volume(backups), ())}
    assert found.get("backup/volume:fast") == action


def test_repository_that_no_node_has_listed_is_not_called_empty() -> None:
    unlisted = with_failover_volume(state(FAILOVER_JOB, repository=RepositorySummary(), results=()))
    assert "No backup of failover volume fast is known" in titles(problems(unlisted, ()))


def test_job_without_glusterfs_knows_its_nodes_by_their_numbers_in_ctdb() -> None:
    without_pool = replace(FRESH, nodes=tuple(replace(node, uuid="", volumes=("fast",)) for node in FRESH.nodes))
    job = replace(default_job(without_pool, "nightly", JOB.target), sources=FAILOVER_JOB.sources)
    nodes = validated_job(without_pool, job, credentials()).nodes
    assert nodes == tuple(JobNode(f"node{number + 1}", "", number) for number in range(3))
    with pytest.raises(ServiceDown, match="CTDB does not respond on node2"):
        validated_job(with_node(without_pool, "node2", ctdb_number=None), job, credentials())


def test_job_without_failover_volumes_stays_as_earlier_releases_stored_it() -> None:
    assert validated_job(FRESH, JOB, credentials()).nodes == JOB.nodes


def test_plan_says_when_backups_would_move_the_volume() -> None:
    plan = plan_create_job(FRESH, FAILOVER_JOB, credentials(), "lab")
    assert "A backup moves its failover volumes away from node3" in titles(plan.consequences)


@pytest.mark.parametrize(("holder", "node", "moves"), [("node2", "node2", False), ("node3", "node1", True)])
def test_manual_backup_runs_on_the_holder_if_it_can(holder: str, node: str, moves: bool) -> None:
    plan = plan_run_backup(with_failover_volume(state(FAILOVER_JOB), holder), "nightly", "lab")
    assert plan.steps[0].node == node
    assert ("The backup moves failover volume fast to node1" in titles(plan.consequences)) is moves


@pytest.mark.parametrize(("job", "warns"), [(FAILOVER_JOB, True), (JOB, False)])
def test_added_node_is_told_that_backups_would_move_the_volume(job, warns: bool) -> None:
    (consequence,) = join_steps(with_failover_volume(state(job)), "node9").consequences
    assert ("disconnects the clients" in consequence.text) is warns
