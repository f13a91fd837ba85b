"""A connected cluster without any: what it makes, and what is left of it once it is closed."""

from functools import partial

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, InvalidInput
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.logs.subsystem import LOGS

PROFILE = Profile("lab", (NodeProfile("node1", "127.0.0.1"),))


def test_a_service_that_the_cluster_has_not_says_what_to_do() -> None:
    session = Session(PROFILE)
    assert not session.has(ETCD)
    with pytest.raises(InvalidInput, match="names no etcd endpoint") as refused:
        session.of(ETCD)
    assert "settings" in refused.value.hint
    assert set(session.managers()) == {"gluster", "docker", "monitoring"}
    assert session.manager(LOGS) is None
    session.close()


def test_after_its_end_nothing_is_made_and_what_was_made_can_be_told() -> None:
    """A node's link may change in the very moment in which the window is closed."""
    session = Session(Profile("lab", PROFILE.nodes, etcd=EtcdProfile(("127.0.0.1:1",))))
    made = session.managers()
    assert set(made) == {"gluster", "docker", "etcd", "monitoring", "scaling"}
    session.close()
    assert session.managers() == made
    late = Session(PROFILE)
    late.close()
    with pytest.raises(Cancelled):
        late.of(GLUSTER)


@pytest.mark.parametrize(
    ("driver", "touches", "expired"),
    [
        ("gluster", ("gluster/data", "node/node1/bricks"), {"gluster"}),
        ("etcd", ("monitoring",), {"etcd", "monitoring"}),
        ("nodes", ("node/node1/system",), {"gluster", "docker", "etcd", "monitoring", "scaling"}),
    ],
)
def test_after_a_plan_only_what_it_may_have_changed_is_asked_anew(driver, touches, expired, monkeypatch) -> None:
    session, asked = Session(Profile("lab", PROFILE.nodes, etcd=EtcdProfile(("127.0.0.1:1",)))), set()
    for name, manager in session.managers().items():
        monkeypatch.setattr(manager, "expire", partial(asked.add, name))
    session.expire(Plan("Change", "lab", (Step("Change", "node1", Command(("true",)), driver),), touches=touches))
    assert asked == expired
    session.expire()
    assert asked == set(session.managers())
    session.close()
