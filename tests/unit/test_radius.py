"""What stops where nodes and disks are thought away, whom that hits, and which losses a cluster survives."""

from __future__ import annotations

from dataclasses import replace

import pytest

from nasclustergui.cluster.impact.radius import data, disks_of, radius, survival
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.impact import Harm, survives
from nasclustergui.subsystems.gluster.model import VolumeType
from tests.impact_worlds import cluster, healed, voters
from tests.recorded.pools import state, volume, with_bricks


def pairs(*names: str) -> tuple[frozenset[str], ...]:
    return tuple(frozenset(name.split()) for name in names)


@pytest.mark.parametrize(
    ("broken", "nodes", "said"),
    [
        ((), 5, "Survives any 2 nodes"),
        (("a c",), 5, "Survives any 1 node, any 2 but a + c"),
        (("a c", "b d"), 5, "Survives any 1 node, any 2 but a + c, b + d"),
        (("a b", "a c", "b c"), 3, "Survives any 1 node, but not any 2"),
        (("a b",), 2, "Survives any 1 node"),
        (("b", "a c"), 5, "Does not survive the loss of b"),
        (("a", "b", "c", "d"), 5, "Does not survive the loss of any of a, b, c and 1 more"),
    ],
)
def test_one_line_says_what_is_survived(broken: tuple[str, ...], nodes: int, said: str) -> None:
    assert survives(pairs(*broken), nodes) == said


def test_nodes_that_must_not_fail_then_are_named() -> None:
    seen = cluster(gluster=state(healed(volume(nodes=(1, 2, 3)))))
    one, two = radius(seen, ["node1"]), radius(seen, ["node1", "node2"])
    assert one.hits == dict.fromkeys(("node2", "node3"), Harm.LESS)
    assert two.hits == {"node3": Harm.STOPS}
    assert two.found[0].effect.title == "Nobody reaches the files of data"
    assert radius(seen, ["node4"]).hits == {}


def test_majorities_name_their_voters() -> None:
    seen = cluster(etcd=voters(True, True, True))
    assert radius(seen, ["node1"]).hits == dict.fromkeys(("node2", "node3"), Harm.LESS)
    assert radius(seen, ["node1", "node2"]).hits == {"node3": Harm.STOPS}


def test_a_disk_does_not_come_back() -> None:
    spread = healed(volume(VolumeType.DISTRIBUTE, (1, 2)))
    spread = with_bricks(spread, {"device": "/dev/sdb1"}, {"device": "/dev/sdb1"})
    seen = cluster(gluster=state(spread))
    assert disks_of(seen, "node1") == {"/dev/sdb1": ("data",)}
    found = data(radius(seen, [], [("node1", "/dev/sdb1")]))
    assert found["harm"] == "loses"
    assert found["disks"] == [{"node": "node1", "device": "/dev/sdb1"}]


def test_survival_says_what_it_does_not_know() -> None:
    seen = cluster(gluster=state(healed(volume(nodes=(1, 2, 3)))))
    found = survival(seen)
    assert (found.state, found.text, len(found.broken)) == ("ok", "Survives any 1 node, but not any 2", 3)
    old = survival(replace(seen, errors={"gluster": ServiceDown("glusterd does not run on node1")}))
    assert (old.state, old.doubt) == ("unknown", "GlusterFS cannot be read")
    assert old.text.endswith("as far as is known")
    assert survival(replace(seen, states={})).text == ""
