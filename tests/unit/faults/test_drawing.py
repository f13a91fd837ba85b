"""Discovery of targets, and the drawing of faults."""

from collections import Counter
from dataclasses import replace

import pytest

from tests.faults.draws import Draw, draw_fault, find_draw
from tests.faults.inventory import Daemon, Listener, parse_inventory
from tests.faults.kinds import Fault, Kind, Option, possible_faults
from tests.lab.paths import LabError

DISCOVERED = """\
process     1     0   90 init.scope          systemd
process     7     2   90 -                   drbd_r_r0
process    40     1   90 ssh.service         sshd
process    51     1   80 glusterd.service    glusterfsd
process    60     1   70 smbd.service        smbd
process    61    60   70 smbd.service        smbd
process    70     1   60 -                   httpd
process    99    60    0 smbd.service        testparm
socket tcp LISTEN 0 128  0.0.0.0:22     0.0.0.0:* users:(("sshd",pid=40,fd=3))
socket tcp LISTEN 0 50      [::]:445       [::]:* users:(("smbd",pid=60,fd=9))
socket tcp LISTEN 0 1024 0.0.0.0:53211  0.0.0.0:* users:(("glusterfsd",pid=51,fd=11))
socket udp UNCONN 0 0  127.0.0.1:8600   0.0.0.0:* users:(("consul",pid=52,fd=11))
mount overlay / overlay rw 0 0
mount tmpfs /run tmpfs rw 0 0
mount /dev/loop3 /bricks/d1 xfs rw 0 0
mount localhost:/files /srv/gluster/files fuse.glusterfs rw 0 0
path f /etc/samba/smb.conf
path d /srv/gluster/files/team
program iptables
"""
INVENTORY = parse_inventory(DISCOVERED)
NODES = [1, 2, 3]
FAULTS = possible_faults(dict.fromkeys(NODES, INVENTORY), [Option("worm", "set", "reset")])
BY_NAME = {fault.name: fault for fault in FAULTS}


def draw(seed: int, faults: list[Fault] = FAULTS, kinds: tuple[Kind, ...] = tuple(Kind)) -> Draw:
    return draw_fault("shares", faults, NODES, seed=str(seed), kinds=kinds, reboot_rate=0.25)


def test_inventory_omits_the_system_and_short_lived_processes() -> None:
    assert INVENTORY.daemons == {
        "glusterfsd": Daemon("glusterd.service", [51]),
        "smbd": Daemon("smbd.service", [60, 61]),
        "httpd": Daemon("", [70]),
    }
    assert INVENTORY.listeners == {
        "tcp/445": Listener("tcp", {445}, is_local=False),
        "tcp/glusterfsd": Listener("tcp", {53211}, is_local=False),
        "udp/8600": Listener("udp", {8600}, is_local=True),
    }
    assert list(INVENTORY.file_system_types) == ["/", "/bricks/d1", "/srv/gluster/files"]


def test_every_kind_finds_a_target_and_names_are_unique() -> None:
    assert {fault.kind for fault in FAULTS} == set(Kind)
    assert len(BY_NAME) == len(FAULTS)
    assert BY_NAME["hang:all:smbd"].actions == dict.fromkeys(NODES, ("hang", "60", "61"))
    assert "10.77.0.13" in BY_NAME["drop-between:node1+node3:tcp/445"].actions[1]


@pytest.mark.parametrize(
    "name",
    ["freeze:node1:/", "remount:node1:/", "drop-between:node1+node2:udp/8600", "remove:node2:/srv/gluster/files/team"],
)
def test_kind_is_not_applied_to_a_target_that_it_does_not_fit(name: str) -> None:
    assert name not in BY_NAME


def test_nodes_without_iptables_are_separated_by_routing_rules() -> None:
    faults = possible_faults(dict.fromkeys((1, 2), replace(INVENTORY, has_iptables=False)), [])
    actions = {action[0] for fault in faults for action in fault.actions.values()}
    assert "blackhole" in actions
    assert "drop" not in actions


def test_seed_decides_whatever_the_order_and_the_other_targets() -> None:
    for seed in range(20):
        drawn = draw(seed)
        others = [fault for position, fault in enumerate(FAULTS) if position % 2 or fault == drawn.fault]
        assert draw(seed, others[::-1]) == drawn


def test_kinds_are_about_equally_likely_and_a_sample_is_rebooted() -> None:
    draws = [draw(seed) for seed in range(40 * len(Kind))]
    counts = Counter(drawn.fault.kind for drawn in draws)
    assert all(20 < counts[kind] < 60 for kind in Kind)
    assert 0.2 < sum(drawn.reboots for drawn in draws) / len(draws) < 0.3
    assert {drawn.reboot_node for drawn in draws} == set(NODES)


def test_kinds_can_be_restricted() -> None:
    assert {draw(seed, kinds=(Kind.KILL,)).fault.kind for seed in range(5)} == {Kind.KILL}
    with pytest.raises(LabError, match="no target"):
        draw(1, kinds=())


def test_draw_is_found_again_by_its_name() -> None:
    drawn = draw(7)
    assert find_draw(drawn.name, FAULTS, NODES, reboots=drawn.reboots) == drawn
    with pytest.raises(LabError, match="--list"):
        find_draw("shares:hang:node1:nmbd:node1", FAULTS, NODES, reboots=False)
