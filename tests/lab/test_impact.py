"""Compares the reboot check's answers with what clients experience when nodes lose power while they write to many kinds
of volumes.

By default a few volumes and one pair of nodes are drawn at random; IMPACT=SEED draws others. IMPACT=all tests every
node alone, every pair, and every node while another is offline, with all volumes, and reports the share of wrong
answers.
"""

import os
import random
import sys
import time
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

import pytest

from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, decide_reboot
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.volume_zoo import (
    ALL,
    BRICK_NODES,
    UNHEALED,
    VOLUMES,
    Clients,
    brick,
    create_volumes,
    gluster,
    kill_brick,
    set_healing,
    start_bricks,
)
from tests.recorded.states import having

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=len(BRICK_NODES) + 1, joined=len(BRICK_NODES), disks=1, disk_mb=400, etcd=False)
LOSSES = (  # Two nodes that fail in turn, and the server quorum ratio.
    ((1, 2), "51%"),
    ((2, 3), "51%"),
    ((3, 4), "50%"),
    ((4, 1), "51%"),
    ((1, 3), "90%"),
    ((2, 4), "50%"),
)
# Checks during which a WAIT may end, and the seconds between them.
MAX_CHECKS = 5
PAUSE = 2.0
# Seconds that clients write after a power cut, and the time limit for healing.
SETTLE_SECONDS = 5.0
HEAL_TIMEOUT = 240.0
MAX_WRONG_SHARE = 0.02  # The share of answers that may be NO or WAIT although clients would not notice.
Nodes = tuple[int, ...]
Predictions = dict[tuple[Nodes, str], RebootDecision]


class Observation(NamedTuple):
    """The answer for these nodes while `away` was already offline, and whether the volume's clients noticed the
    failure.
    """

    volume: str
    nodes: Nodes
    away: Nodes
    prediction: RebootDecision
    noticed: bool

    @property
    def wrong(self) -> str:
        return "" if self.noticed is (self.prediction.answer is not RebootAnswer.GO) else self.prediction.answer.name

    def __str__(self) -> str:
        why = self.prediction.reasons[0].effect
        told = f"{self.prediction.answer.name}: {why.title}. {why.text}"
        return f"{self.volume} without {self.nodes}, {self.away} away, felt {self.noticed}: {told}"


def draw_scenario() -> tuple[Collection[tuple[Nodes, str]], Collection[str]]:
    """Return the failures and the volumes to test."""
    seed = os.environ.get("IMPACT", "1")
    if seed == "all":
        return LOSSES, ALL
    rng = random.Random(seed)
    return [rng.choice(LOSSES)], [*rng.sample([*VOLUMES], 7), *rng.sample([*UNHEALED], 2)]


def read_cluster(session: Session) -> ClusterState:
    return session.read_all_with_details(Job("look", unlisted=True))


def pool_of(seen: ClusterState) -> GlusterState:
    pool = seen.state_of(GLUSTER)
    assert pool is not None
    return pool


def predict(session: Session, questions: Iterable[Nodes]) -> Predictions:
    """Run the reboot check for each volume as if it were the only one, repeating it for a while if it says WAIT."""
    predictions: Predictions = {}
    session.invalidate_cache()
    # GlusterFS can be slow.
    assert wait_until(lambda: not pool_of(read_cluster(session)).status_error, HEAL_TIMEOUT, PAUSE)
    for _look in range(MAX_CHECKS):
        seen = read_cluster(session)
        for volume in pool_of(seen).volumes:
            alone = having(seen, gluster=replace(pool_of(seen), volumes=(volume,)))
            for nodes in questions:
                if (nodes, volume.name) not in predictions or predictions[
                    nodes, volume.name
                ].answer is RebootAnswer.WAIT:
                    found = decide_reboot(alone, [f"node{n}" for n in nodes], LockStatus())
                    predictions[nodes, volume.name] = found
        if not any(
            found.answer is RebootAnswer.WAIT for (_nodes, name), found in predictions.items() if name in VOLUMES
        ):
            break
        time.sleep(PAUSE)
    return predictions


def wait_until_healed(session: Session, clients: Clients, unhealed: Collection[str] = ()) -> None:
    """Wait until clients find all acknowledged writes, all bricks are online and only the `unhealed` volumes have
    pending heals.
    """
    session.invalidate_cache()
    begun = wall_time()
    odd: list[str] = []

    def whole() -> bool:
        pool = pool_of(read_cluster(session))
        waits = {volume.name for volume in pool.volumes if volume.heal_pending}
        odd[:] = [*(b.name for volume in pool.volumes for b in volume.bricks if not b.online), *(waits ^ {*unhealed})]
        for name in waits - {*unhealed}:  # The self-heal daemons check dispersed volumes only once a minute.
            clients.lab.exec(BRICK_NODES[0], "gluster", "volume", "heal", name, check=False)
        told = not pool.status_error and pool.status_read_at > begun
        odd.extend([] if unhealed else clients.lost())  # The clients' lookups also heal what the daemons leave.
        return told and not odd

    assert wait_until(whole, HEAL_TIMEOUT, PAUSE), "\n".join(
        [*odd, *(backlog(clients.lab, n) for n in odd if n in ALL)]
    )


def backlog(lab: Lab, volume: str) -> str:
    """Return the volume's pending heals, and the extended attributes of those entries on every brick."""
    said = [lab.exec(BRICK_NODES[0], "gluster", "volume", "heal", volume, "info", check=False).stdout]
    places = [(node, f"{brick(volume, number)}/.glusterfs") for number, node in enumerate(ALL[volume].nodes)]
    listed = {name for node, path in places for name in lab.exec(node, "ls", f"{path}/indices/xattrop").stdout.split()}
    handles = [f"{gfid[:2]}/{gfid[2:4]}/{gfid}" for gfid in sorted(listed) if not gfid.startswith("xattrop")][:10]
    for node, path in places:
        files = [f"{path}/{handle}" for handle in handles]
        marks = lab.exec(node, "getfattr", "-d", "-m", "trusted.(ec|afr|gfid2path)", "-e", "hex", *files, check=False)
        said.append(f"node{node}\n{marks.stdout}{marks.stderr}")
    return "\n".join(said)


def leave_unhealed(lab: Lab, session: Session, clients: Clients, turn: int) -> None:
    """Make one brick, a different one each round, miss some writes."""
    late = [name for name in clients.known_files if name in UNHEALED]
    set_healing(lab, late, False)
    with clients.writing(f"late{turn}", late) as found:
        time.sleep(PAUSE)
        for name in late:
            kill_brick(lab, name, turn % len(ALL[name].nodes))
        time.sleep(SETTLE_SECONDS)
    assert not any(told["errors"] for told in found.values()), found
    start_bricks(lab, late)
    wait_until_healed(session, clients, late)


def power_off(
    lab: Lab, session: Session, clients: Clients, *questions: Nodes
) -> tuple[Predictions, Mapping[str, bool]]:
    """Power off the node of the first question.

    Return the answers from just before, and which volumes' clients noticed.
    """
    ((n,), *_others) = questions
    with clients.writing(f"without{n}-{time.monotonic():.0f}") as found:
        time.sleep(PAUSE)
        said = predict(session, questions)
        lab.poweroff(n)
        time.sleep(SETTLE_SECONDS)
    return said, {name: bool(told["errors"] or told["lost"]) for name, told in found.items()}


def fail_in_turn(lab: Lab, session: Session, clients: Clients, first: int, second: int) -> list[Observation]:
    """Power off one node, then the other."""
    pair = (first, second)
    said, one = power_off(lab, session, clients, (first,), pair)
    later, two = power_off(lab, session, clients, (second,))
    seen = [Observation(name, (first,), (), said[(first,), name], felt) for name, felt in one.items()]
    seen += [Observation(name, pair, (), said[pair, name], felt or one[name]) for name, felt in two.items()]
    # A volume that is already inaccessible cannot show a further failure.
    return seen + [
        Observation(n, (second,), (first,), later[(second,), n], felt) for n, felt in two.items() if not one[n]
    ]


def power_on(lab: Lab, session: Session, clients: Clients, nodes: Nodes) -> None:
    """Power the nodes on again and wait until no acknowledged write is missing."""
    for n in nodes:
        lab.poweron(n)
    set_healing(lab, [name for name in clients.known_files if name in UNHEALED], True)
    # A volume may have lost a brick process while regaining server quorum.
    start_bricks(lab, [name for name in clients.known_files if "server-quorum" in ALL[name].options])
    wait_until_healed(session, clients)
    clients.forget()


def test_reboot_check_matches_client_experience(cluster: Lab, session: Session) -> None:
    losses, names = draw_scenario()
    create_volumes(cluster, names)
    clients = Clients(cluster, names)
    seen: list[Observation] = []
    for turn, ((first, second), ratio) in enumerate(losses):
        gluster(cluster, f"set all cluster.server-quorum-ratio {ratio}")
        leave_unhealed(cluster, session, clients, turn)
        began = time.monotonic()
        found = fail_in_turn(cluster, session, clients, first, second)
        print(f"\n{first}, then {second}: {len(found)} answers in {time.monotonic() - began:.0f} s", flush=True)
        print(*(f"  wrong {each}" for each in found if each.wrong), sep="\n", flush=True)
        seen += found
        clients.forget_logs({each.volume for each in found if each.noticed})
        power_on(cluster, session, clients, (first, second))
    wrong = Counter(each.wrong for each in seen if each.wrong)
    answers = Counter(each.prediction.answer.name for each in seen)
    print(f"{len(names)} volumes, {len(seen)} answers {dict(answers)}, wrong among them {dict(wrong)}")
    assert not wrong["GO"], [str(each) for each in seen if each.wrong == "GO"]
    assert sum(wrong.values()) <= max(1, MAX_WRONG_SHARE * len(seen)), [str(each) for each in seen if each.wrong]


def test_exit_status_matches_answer(cluster: Lab, session: Session) -> None:
    """Uses the volumes created by the previous test."""
    answer = decide_reboot(read_cluster(session), ["node1"], LockStatus()).answer
    words = ("--cluster", str(cluster.profile_path), "node", "may-reboot", "node1")
    done = cluster.hub(sys.executable, "-m", "nasclustergui", *words, check=False)
    assert done.returncode == {RebootAnswer.GO: 0, RebootAnswer.WAIT: 75, RebootAnswer.NO: 1}[answer], done.stdout
