"""Tests of adding, promoting and removing members and transferring leadership, against a real etcd."""

import os
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd.commands import members as commands
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd, wait_for


class EtcdHarness:
    """A cluster in which only m0 runs; m1 and m2 have reserved addresses."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self.cluster = cluster
        pki = cluster.pki
        profile = EtcdProfile(cluster.endpoints, pki.path("ca.crt"), pki.path("server.crt"), pki.path("server.key"))
        self.client = EtcdClient(profile)
        self.manager = EtcdManager(self.client, {}, NO_NODES)

    def run(self, command: Command) -> str:
        return self.manager.run("", command, Job("test")).stdout

    def follow(self, i: int) -> None:
        step = Step(
            "",
            "",
            Command(()),
            "etcd",
            background_task="members.caught_up",
            driver_args={"peer_url": self.cluster.peer(i)},
        )
        self.manager.wait_for_task(step, Job("test"))

    def state(self) -> EtcdState:
        return self.manager.read()

    def member(self, i: int) -> Member:
        url = self.cluster.peer(i)
        return next(m for m in self.state().members if url in m.peer_urls)


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdHarness]:
    require_etcd()
    folder = tmp_path_factory.mktemp("members")
    cluster = EtcdCluster(folder / "etcd", Pki(folder / "pki"), size=3)
    cluster.folder.mkdir()
    cluster.start(0, (0,))
    made = EtcdHarness(cluster)
    try:
        wait_for(lambda: made.client.status(cluster.endpoint(0)).leader_id)
        yield made
    finally:
        made.client.close()
        cluster.stop()


def etcdctl(cluster: EtcdCluster, command: Command) -> str:
    """Run the command with the real etcdctl."""
    pki = cluster.pki
    environment = {
        "PATH": os.environ["PATH"],
        "ETCDCTL_API": "3",
        "ETCDCTL_ENDPOINTS": cluster.endpoint(0),
        "ETCDCTL_CACERT": pki.path("ca.crt"),
        "ETCDCTL_CERT": pki.path("server.crt"),
        "ETCDCTL_KEY": pki.path("server.key"),
    }
    done = subprocess.run(command.argv, env=environment, capture_output=True, text=True, check=False, timeout=30)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_member_is_added_promoted_made_leader_and_removed(etcd: EtcdHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    url = etcd.cluster.peer(1)
    out = etcd.run(commands.member_add("m1", [url], learner=True))
    assert f'ETCD_INITIAL_CLUSTER="m0={etcd.cluster.peer(0)},m1={url}"' in out
    added = etcd.member(1)
    assert (added.is_learner, added.name, added.healthy) == (True, "", False)

    monkeypatch.setattr("nasclustergui.subsystems.etcd.members.driver._PROMOTE_TIMEOUT", 0.0)
    with pytest.raises(StoreError, match="has not caught up with the leader"):
        etcd.run(commands.member_promote(added.id))
    monkeypatch.undo()

    with pytest.raises(StoreError, match="one learner at a time"):
        etcd.run(commands.member_add("m2", [etcd.cluster.peer(2)], learner=True))

    etcd.cluster.join(1, 0)
    etcd.follow(1)
    assert etcd.run(commands.member_promote_by_url(url)) == f"Member {added.id:x} promoted\n"
    assert not etcd.member(1).is_learner
    with pytest.raises(StoreError, match="is already a voting member"):
        etcd.run(commands.member_promote(added.id))

    etcd.run(commands.move_leader(added.id))
    wait_for(lambda: (leader := etcd.state().leader) and leader.id == added.id)
    assert "is already the leader" in etcd.run(commands.move_leader(added.id))

    with pytest.raises(StoreError, match="member with this peer URL already exists"):
        etcd.run(commands.member_add("again", [url], learner=True))

    etcd.run(commands.move_leader(etcd.member(0).id))
    wait_for(lambda: (leader := etcd.state().leader) and leader.name == "m0")
    assert etcd.run(commands.member_remove(added.id)) == f"Member {added.id:x} removed\n"
    wait_for(lambda: [m.name for m in etcd.state().members] == ["m0"])
    with pytest.raises(StoreError, match="not in etcd's member list"):
        etcd.run(commands.member_remove(added.id))


def test_addition_is_undone_by_peer_url(etcd: EtcdHarness) -> None:
    url = etcd.cluster.peer(2)
    etcd.run(commands.member_add("m2", [url], learner=True))
    etcd.run(commands.member_remove_by_url(url))
    assert len(etcd.state().members) == 1
    assert "No member" in etcd.run(commands.member_remove_by_url(url))


def test_commands_work_with_real_etcdctl(etcd: EtcdHarness) -> None:
    """The commands that are shown and exported have the same effect when etcdctl runs them."""
    url = "https://127.0.0.1:9"
    assert "added to cluster" in etcdctl(etcd.cluster, commands.member_add("m9", [url], learner=True))
    added = next(m for m in etcd.state().members if url in m.peer_urls)
    assert added.is_learner
    assert f"Member {added.id:>16x} removed" in etcdctl(etcd.cluster, commands.member_remove_by_url(url))
    assert len(etcd.state().members) == 1


def test_member_can_be_readded_immediately_after_removal(etcd: EtcdHarness) -> None:
    """etcd derives the ID from the URL and the current second and rejects removed IDs, so the driver retries."""
    url = etcd.cluster.peer(2)
    for _again in range(2):
        etcd.run(commands.member_add("m2", [url], learner=True))
        etcd.run(commands.member_remove_by_url(url))


@pytest.mark.parametrize("done", [False, True], ids=["dropped by etcd", "answer lost"])
def test_unanswered_change_is_applied_exactly_once(
    etcd: EtcdHarness, monkeypatch: pytest.MonkeyPatch, done: bool
) -> None:
    """etcd silently drops a membership change while it is still applying the previous one."""
    url = etcd.cluster.peer(2)
    unanswered: list[str] = []

    def silent_once(name: str) -> None:
        real = getattr(EtcdClient, name)

        def call(client: EtcdClient, *words: Any, **more: Any) -> Any:
            if name in unanswered:
                return real(client, *words, **more)
            unanswered.append(name)
            if done:
                real(client, *words, **more)
            raise StoreError("No answer.", outcome_unknown=True)

        monkeypatch.setattr(EtcdClient, name, call)

    silent_once("member_add")
    silent_once("member_remove")
    etcd.run(commands.member_add("m2", [url], learner=True))
    assert etcd.member(2).is_learner
    etcd.run(commands.member_remove_by_url(url))
    assert len(etcd.state().members) == 1
    assert unanswered == ["member_add", "member_remove"]
