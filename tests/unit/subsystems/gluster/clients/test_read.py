"""Clients of a volume: classifying and grouping them, and naming them in plans that make the volume unavailable."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.clients import read
from nasclustergui.subsystems.gluster.clients.model import ClientKind
from nasclustergui.subsystems.gluster.clients.read import read_clients, read_connected_clients
from nasclustergui.subsystems.gluster.clients.view.rows import client_rows, summary, warnings
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients, client_consequences
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.volumes import plans
from tests.recorded import pools
from tests.recorded.fake_gluster import DOWN, FakeNodes, Reply, answer, recorded

# Output of ss and /proc on node1 of the recording: a self-heal daemon, a mount and Samba.
SOCKETS = """0 0 10.241.0.11:49146 10.241.0.11:57507 users:(("glusterfs",pid=512,fd=10))
0 0 10.241.0.11:49116 10.241.0.12:57643 users:(("glusterfs",pid=512,fd=11))
0 0 [::ffff:10.241.0.11]:49133 [::ffff:10.241.0.11]:57507 users:(("glusterfs",pid=600,fd=10))
0 0 10.241.0.11:49131 10.241.0.12:57643 users:(("glusterfs",pid=600,fd=11))
0 0 10.241.0.11:700 10.241.0.9:22 users:(("smbd",pid=70,fd=1))
@ps
512 /usr/sbin/glusterfs\037-s\037localhost\037--process-name\037glustershd\037--client-pid=-6
600 /usr/sbin/glusterfs\037--process-name\037fuse\037--volfile-server=localhost\037--volfile-id=/rep3\037/mnt/data
70 /usr/sbin/smbd\037-D
"""


class ClientNodes(FakeNodes):
    """Fake nodes of which only node1 can list its processes."""

    def __init__(self, reported: Reply | None = None) -> None:
        super().__init__(self.answer)
        self.reported = reported or recorded("volume-status-rep3-clients-with-mount")

    def answer(self, node: str, words: tuple[str, ...]) -> Reply:
        if words[:1] == ("sh",):
            return Result(0, SOCKETS) if node == "node1" else Result(4, "", "ss is not installed")
        if words[:1] == ("getent",):
            return Result(0, "10.241.0.14 web4.example.org web4\n")
        return self.reported


def pool_of(nodes: FakeNodes) -> Pool:
    return Pool(GlusterClient(nodes), nodes, lambda _job: pools.state(), lambda _job: pools.state())


REP3 = replace(
    pools.volume(name="rep3"),
    bricks=tuple(replace(b, path="/bricks/d1/rep3") for b in pools.volume(name="rep3").bricks),
)


def test_connections_are_parsed_with_their_bricks() -> None:
    connections, reported = read.parse_clients(answer("volume-status-rep3-clients-with-mount"))
    assert reported == tuple(f"node{n}:/bricks/d1/rep3" for n in (1, 2, 3))
    assert len(connections) == 15
    busiest = max(connections, key=lambda connection: connection.bytes_sent)
    assert (busiest.address, busiest.port, busiest.brick_port, busiest.bytes_sent) == (
        "10.241.0.11",
        "49133",
        57507,
        6952216,
    )


def test_bricks_without_client_data_are_not_listed() -> None:
    connections, reported = read.parse_clients(answer("volume-status-rep3-client-list"))
    assert (connections, reported) == ((), ())


def test_count_mismatch_is_rejected() -> None:
    found = answer("volume-status-rep3-clients-with-mount")
    cut = replace(found, result=replace(found.result, stdout=found.result.stdout.replace("Count>5", "Count>9")))
    with pytest.raises(UnexpectedOutput):
        read.parse_clients(cut)


def test_processes_are_classified_by_command_line() -> None:
    found = read.parse_processes(GlusterResponse(Command(("ss",)), Result(0, SOCKETS), "node1"))
    assert {p.pid: (p.kind, p.mount_point) for p in found} == {
        512: (ClientKind.DAEMON, ""),
        600: (ClientKind.MOUNT, "/mnt/data"),
        70: (ClientKind.GFAPI_PROGRAM, ""),
    }
    assert ("10.241.0.11", "49133", "57507") in next(p.endpoints for p in found if p.pid == 600)
    with pytest.raises(UnexpectedOutput, match="ss is not installed"):
        read.parse_processes(GlusterResponse(Command(("ss",)), Result(4, "", "ss is not installed")))


def test_clients_are_grouped_by_process_and_host() -> None:
    found = read_clients(pool_of(ClientNodes()), REP3, Job("t"))
    known = {(c.host, c.kind, c.mount_point): c for c in found.clients}
    mount = known["node1", ClientKind.MOUNT, "/mnt/data"]
    assert mount.bricks == ("node1:/bricks/d1/rep3", "node2:/bricks/d1/rep3")
    assert mount.pid == 600
    assert known["web4.example.org", ClientKind.EXTERNAL_HOST, ""].min_process_count == 1
    assert found.node_errors == {"node2": "ss is not installed", "node3": "ss is not installed"}
    assert found.connected_clients().hosts[0] == "10.241.0.11"
    assert "not connected to node3:/bricks/d1/rep3" in " ".join(warnings(found))
    rows = client_rows(found, include_daemons=False)
    assert all(child.data.kind is not ClientKind.DAEMON for row in rows for child in row.children)  # type: ignore[attr-defined]
    assert len(client_rows(found, include_daemons=True)) >= len(rows)
    assert "daemon" in summary(found)


def test_stop_and_delete_plans_name_connected_clients() -> None:
    volume = pools.volume()
    state = pools.state(pools.volume())
    used = ConnectedClients(("node2", "web4"), 3)
    for plan in (
        plans.plan_stop(volume, state, "lab", used),
        plans.plan_delete(volume, state, "lab", used),
    ):
        assert "3 clients are connected: node2, web4" in [meaning.title for meaning in plan.consequences]
        assert [m.severity for m in plan.consequences] == sorted((m.severity for m in plan.consequences), reverse=True)
    unknown = plans.plan_stop(volume, state, "lab", ConnectedClients(unknown_reason="The lock is taken."))
    assert any(m.severity is Severity.WARN and m.text == "The lock is taken." for m in unknown.consequences)
    nobody = plans.plan_stop(volume, state, "lab", ConnectedClients())
    assert any(m.title == "No client is connected to data" for m in nobody.consequences)
    stopped = replace(volume, status=VolumeStatus.STOPPED)
    quiet = plans.plan_delete(stopped, state, "lab", ConnectedClients())
    assert not any("client is connected" in m.title for m in quiet.consequences)


def test_long_host_list_is_truncated() -> None:
    (consequence,) = client_consequences("data", ConnectedClients(tuple(f"h{n}" for n in range(9)), 9))
    assert consequence.title == "9 clients are connected: h0, h1, h2, h3, h4, h5 and 3 more"
    assert client_consequences("data", None) == ()


def test_clients_are_unknown_if_gluster_cannot_list_them() -> None:
    assert (
        "glusterd is not running" in read_connected_clients(pool_of(ClientNodes(DOWN)), REP3, Job("t")).unknown_reason
    )
    assert (
        read_connected_clients(pool_of(ClientNodes()), replace(REP3, status=VolumeStatus.STOPPED), Job("t"))
        == ConnectedClients()
    )
    silent = read_connected_clients(pool_of(ClientNodes(recorded("volume-status-rep3-client-list"))), REP3, Job("t"))
    assert silent.unknown_reason == "No brick of the volume reported its clients."


def test_reading_clients_times_out() -> None:
    pool = pool_of(ClientNodes())
    with pool.client._locking_slot.hold_slot(Job("first")):  # another of the application's commands is running
        found = read_connected_clients(pool, REP3, Job("t"), timeout=0.15)
    assert "did not respond within" in found.unknown_reason
