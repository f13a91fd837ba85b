"""The parsers, tested with recorded GlusterFS output."""

import pytest

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.subsystems.gluster.commands import heal, misc, peers, status, tasks, volumes
from nasclustergui.subsystems.gluster.model import PeerState, TaskKind, TaskState, VolumeStatus, VolumeType
from tests.recorded.fake_gluster import FOLDER, answer, make_response, xml


def test_volume_info_of_arbiter_volume() -> None:
    (volume,) = volumes.parse_volumes(answer("volume-info-arb"))
    assert (volume.name, volume.type, volume.status) == ("arb", VolumeType.ARBITER, VolumeStatus.STARTED)
    assert (volume.replica, volume.arbiter, volume.set_size, volume.transport) == (3, 1, 3, "tcp")
    assert [brick.arbiter for brick in volume.bricks] == [False, False, True]
    assert volume.bricks[2].name == "node3:/bricks/d2/arb"
    assert volume.bricks[0].host_uuid == "d0f80b2e-8f74-4603-9579-ea2f3689e400"
    assert volume.options["cluster.granular-entry-heal"] == "on"


@pytest.mark.parametrize(
    ("name", "kind", "sets", "size"),
    [
        ("volume-info-dist", VolumeType.DISTRIBUTE, 2, 1),
        ("volume-info-dist-4-bricks", VolumeType.DISTRIBUTE, 4, 1),
        ("volume-info-dr22", VolumeType.REPLICATE, 2, 2),
        ("volume-info-disp", VolumeType.DISPERSE, 1, 4),
        ("volume-info-distributed-disperse", VolumeType.DISPERSE, 2, 4),
    ],
)
def test_volume_info_groups_bricks_into_sets(name: str, kind: VolumeType, sets: int, size: int) -> None:
    (volume,) = volumes.parse_volumes(answer(name))
    assert volume.type is kind
    assert len(volume.brick_sets) == sets
    assert {len(group) for group in volume.brick_sets} == {size}


def test_volume_info_reports_status_and_snapshot_count() -> None:
    (created,) = volumes.parse_volumes(answer("volume-info-created-not-started"))
    (stopped,) = volumes.parse_volumes(answer("volume-info-stopped"))
    (with_snapshots,) = volumes.parse_volumes(answer("volume-info-with-snapshots"))
    assert (created.status, stopped.status) == (VolumeStatus.CREATED, VolumeStatus.STOPPED)
    assert with_snapshots.snapshot_count == 2


def test_plain_volume_info_matches_xml() -> None:
    plain = """
Volume Name: arb
Type: Distributed-Replicate
Volume ID: 64d5d4f1-c50b-4292-9ad5-84eeda9ab99c
Status: Started
Snapshot Count: 0
Number of Bricks: 2 x (2 + 1) = 6
Transport-type: tcp
Bricks:
Brick1: node1:/bricks/d2/arb
Brick2: node2:/bricks/d2/arb
Brick3: node3:/bricks/d2/lat\udce9n (arbiter)
Brick4: node1:/bricks/d3/arb
Brick5: node2:/bricks/d3/arb
Brick6: node3:/bricks/d3/arb (arbiter)
Options Reconfigured:
nfs.disable: on

Volume Name: disp
Type: Disperse
Volume ID: 3b3d309c-f5bd-4b4a-bcb1-54a251e79590
Status: Created
Number of Bricks: 1 x (3 + 1) = 4
Transport-type: tcp
Bricks:
Brick1: node1:/b/disp
Brick2: node2:/b/disp
Brick3: node3:/b/disp
Brick4: node4:/b/disp
"""
    arbiter, disperse = volumes.parse_volumes_plain(make_response("gluster volume info", plain))
    assert (arbiter.type, arbiter.replica, arbiter.arbiter, len(arbiter.brick_sets)) == (VolumeType.ARBITER, 3, 1, 2)
    assert arbiter.bricks[2].path == "/bricks/d2/lat\udce9n"
    assert arbiter.bricks[2].arbiter
    assert arbiter.options == {"nfs.disable": "on"}
    assert (disperse.disperse, disperse.redundancy, disperse.status) == (4, 1, VolumeStatus.CREATED)
    assert volumes.parse_volumes_plain(make_response("gluster volume info", "No volumes present\n")) == ()


def test_volume_that_is_listed_twice_is_returned_once() -> None:
    listing = "".join(
        "<volume><name>data</name><id>5b</id><status>2</status><brickCount>1</brickCount>"
        f"<bricks><brick><name>node1:{path}</name></brick></bricks></volume>"
        for path in ("/old", "/restored")
    )
    output = xml(f"<volInfo><volumes>{listing}<count>2</count></volumes></volInfo>")
    (volume,) = volumes.parse_volumes(make_response("gluster --xml volume info", output))
    assert volume.bricks[0].path == "/restored"


def test_volume_that_is_listed_twice_in_plain_output_is_returned_once() -> None:
    head = "Volume Name: data\nType: Distribute\nVolume ID: 5b\nStatus: Stopped\nNumber of Bricks: 1\n"
    output = f"{head}Brick1: node1:/old\n\n{head}Brick1: node1:/restored\n"
    (volume,) = volumes.parse_volumes_plain(make_response("gluster volume info", output))
    assert volume.bricks[0].path == "/restored"


TIERED = """<name>old</name><typeStr>Tier</typeStr><brickCount>2</brickCount><bricks>
<hotBricks><hotBrickType>Distribute</hotBrickType><brick>node1:/fast/old<name>node1:/fast/old</name></brick></hotBricks>
<coldBricks><coldBrickType>Distribute</coldBrickType><brick>node2:/b/old<name>node2:/b/old</name></brick></coldBricks>
</bricks>"""
STRIPED = "<name>old</name><typeStr>Stripe</typeStr><brickCount>2</brickCount><stripeCount>2</stripeCount><bricks/>"


@pytest.mark.parametrize(("volume", "kind"), [(TIERED, "tiered"), (STRIPED, "striped")])
def test_tiered_and_striped_volumes_are_rejected(volume: str, kind: str) -> None:
    output = xml(f"<volInfo><volumes><volume>{volume}</volume><count>1</count></volumes></volInfo>")
    with pytest.raises(UnexpectedOutput, match=f"volume old is {kind}, which is not supported after GlusterFS 5"):
        volumes.parse_volumes(make_response("gluster --xml volume info", output))


def test_tiered_volume_is_rejected_in_plain_output() -> None:
    output = "\nVolume Name: old\nType: Tier\nVolume ID: 5b\nStatus: Started\nNumber of Bricks: 2\nHot Tier :\n"
    with pytest.raises(UnexpectedOutput, match="volume old is tiered"):
        volumes.parse_volumes_plain(make_response("gluster volume info", output))


def test_ipv6_brick_is_split_at_path() -> None:
    assert volumes.split_brick("2001:db8::1:/bricks/d1") == ("2001:db8::1", "/bricks/d1")


def test_status_with_offline_brick() -> None:
    (report,) = status.parse_status(answer("volume-status-rep3-brick-down"))
    assert [(b.host, b.online, b.port, b.pid) for b in report.bricks] == [
        ("node1", True, 57507, 512),
        ("node2", False, None, None),
        ("node4", True, 60575, 894),
    ]
    assert {daemon.kind for daemon in report.daemons} == {status.SELF_HEAL_DAEMON}
    assert len(report.daemons) == 4


def test_status_omits_disconnected_peers() -> None:
    reports = {report.volume: report for report in status.parse_status(answer("volume-status-all-node4-off"))}
    assert {brick.host for brick in reports["disp"].bricks} == {"node1", "node2", "node3"}


def test_status_detail_has_no_size_for_missing_directory() -> None:
    (report,) = status.parse_status(answer("volume-status-detail-brick-dir-missing"))
    assert report.bricks[0].size == 1006632960
    assert report.bricks[0].inodes_free == 520624
    assert (report.bricks[0].filesystem, report.bricks[0].device) == ("xfs", "/dev/loop3")
    assert report.bricks[2].size is None
    assert report.bricks[2].online


def test_status_reports_tasks_and_bricks_being_removed() -> None:
    (report,) = status.parse_status(answer("remove-brick-volume-status-tasks-inprogress"))
    (task,) = report.tasks
    assert (task.kind, task.state) == (TaskKind.REMOVE_BRICK, TaskState.RUNNING)
    assert task.bricks == ("node4:/bricks/d2/dist",)


@pytest.mark.parametrize("code", [9, 10], ids=["replace-brick", "reset-brick"])
def test_status_omits_a_rebalance_that_a_brick_change_has_reset(code: int) -> None:
    task = f"<tasks><task><type>Rebalance</type><id>1</id><status>{code}</status></task></tasks>"
    body = f"<volStatus><volumes><volume><volName>data</volName>{task}</volume></volumes></volStatus>"
    (report,) = status.parse_status(make_response("gluster --xml volume status data", xml(body)))
    assert report.tasks == ()
    assert tasks.task_state(code) == (TaskState.NOT_STARTED, False)


def test_status_separates_daemons_from_bricks() -> None:
    (report,) = status.parse_status(answer("volume-status-arb-with-bitd"))
    assert len(report.bricks) == 3
    assert {daemon.kind for daemon in report.daemons} == {"Self-heal Daemon", "Bitrot Daemon", "Scrubber Daemon"}


def test_rebalance_status_per_node() -> None:
    task = tasks.parse_rebalance(answer("rebalance-status-inprogress-2s"))
    assert (task.kind, task.state) == (TaskKind.REBALANCE, TaskState.RUNNING)
    assert sum(node.lookups for node in task.node_progress) == 1016
    assert [node.state for node in task.node_progress] == [
        TaskState.RUNNING,
        TaskState.COMPLETED,
        TaskState.COMPLETED,
        TaskState.RUNNING,
    ]
    assert task.node_progress[3].node == "localhost"
    assert task.node_progress[3].run_time_seconds == 5.0


def test_rebalance_status_reports_fix_layout_and_stop() -> None:
    fix_layout = tasks.parse_rebalance(answer("rebalance-fix-layout-status-inprogress"))
    stopped = tasks.parse_rebalance(answer("rebalance-stop-ok"))
    assert (fix_layout.kind, fix_layout.state) == (TaskKind.FIX_LAYOUT, TaskState.RUNNING)
    assert stopped.state is TaskState.STOPPED
    assert sum(node.files for node in stopped.node_progress) == 181


def test_rebalance_that_failed_on_one_node_is_failed() -> None:
    text = (FOLDER / "rebalance-status-poll-last.xml").read_text()
    one_failed = text.replace("<status>3</status>", "<status>4</status>", 1)
    task = tasks.parse_rebalance(make_response("gluster --xml volume rebalance dist status", one_failed))
    assert task.state is TaskState.FAILED


def test_task_not_running_is_recognised() -> None:
    assert tasks.reports_no_task(answer("rebalance-status-never-started"))
    assert tasks.reports_no_task(answer("remove-brick-status-after-stop"))
    assert not tasks.reports_no_task(answer("rebalance-status-inprogress-2s"))
    assert not tasks.reports_no_task(answer("volume-status-no-such-volume"))


def test_pool_list_and_peer_states() -> None:
    pool = peers.parse_peers(answer("pool-list-node4-off"))
    assert [(p.hostnames[0], p.state) for p in pool] == [
        ("node2", PeerState.CONNECTED),
        ("node3", PeerState.CONNECTED),
        ("node4", PeerState.DISCONNECTED),
        ("localhost", PeerState.CONNECTED),
    ]
    rejected = peers.parse_peers(answer("peer-status-rejected"))
    assert [p.state for p in rejected] == [PeerState.CONNECTED, PeerState.CONNECTED, PeerState.REJECTED]
    assert all(p.connected for p in rejected)


def test_peer_can_have_several_host_names() -> None:
    pool = peers.parse_peers(answer("peer-status-from-node4"))
    assert any(len(peer.hostnames) > 1 for peer in pool)


def test_heal_info_with_disconnected_brick() -> None:
    bricks = heal.parse_heal_info(answer("heal-info-node4-off"))
    assert [(b.brick, b.connected, b.entry_count) for b in bricks] == [
        ("node1:/bricks/d1/rep3", True, 0),
        ("node2:/bricks/d1/rep3", True, 0),
        ("node4:/bricks/d1/rep3n", False, None),
    ]


def test_heal_summary_with_concatenated_status() -> None:
    bricks = heal.parse_heal_info(answer("heal-info-summary-brick-down"))
    assert [(b.entry_count, b.pending_count, b.split_brain_count) for b in bricks] == [
        (3025, 3025, 0),
        (None, None, None),
        (3025, 3025, 0),
    ]
    assert not bricks[1].connected


def test_heal_info_lists_files_with_special_characters() -> None:
    bricks = heal.parse_heal_info(answer("heal-info-split-brain-partly-resolved"))
    assert ("2238bdd8-2e37-459a-bbcd-8ac4b13398d0", '/d/we <ird> & na"me é') in bricks[0].files


def test_plain_heal_info_keeps_names_that_are_not_utf8() -> None:
    text = (FOLDER / "heal-info-with-split-brain.plain").read_bytes().decode("utf-8", "surrogateescape")
    body = text.partition("--- stdout\n")[2].partition("\n--- stderr")[0]
    bricks = heal.parse_heal_info_plain(make_response("gluster volume heal sb info", body))
    assert [(b.entry_count, b.split_brain_count) for b in bricks] == [(9, 7), (9, 7)]
    assert ("", "/d/latin\udce9") in bricks[0].files
    assert ("", '/d/we <ird> & na"me é') in bricks[0].files
    assert bricks[0].brick == "node1:/bricks/d3/sb"


def test_heal_count() -> None:
    assert heal.parse_heal_count(answer("heal-statistics-heal-count-replica")) == {
        "node1:/bricks/d1/rep3": 3025,
        "node2:/bricks/d1/rep3": None,
        "node4:/bricks/d1/rep3n": 3025,
    }


def test_heal_indices_are_parsed_line_by_line() -> None:
    assert heal.parse_indices(make_response("sh -c x", "2 client-0:data: ab=1\n-\n0\n"), 3) == (
        heal.HealIndex(2, frozenset({"client-0:data:", "ab=1"})),
        heal.HealIndex(None),
        heal.HealIndex(0),
    )


def test_crawl_statistics() -> None:
    crawls = heal.parse_crawls(answer("heal-statistics"))
    assert [(c.kind, c.running, c.failed) for c in crawls[:3]] == [
        ("INDEX", False, 0),
        ("INDEX", False, 1),
        ("INDEX", False, 0),
    ]
    running = (
        "Crawl statistics for brick no 0\n\nStarting time of crawl: x\n\nCrawl is in progress\nType of crawl: FULL\n"
    )
    (crawl,) = heal.parse_crawls(make_response("gluster volume heal v statistics", running))
    assert (crawl.running, crawl.kind) == (True, "FULL")


def test_partly_successful_split_brain_resolution_is_accepted() -> None:
    heal.require_split_brain_resolved(
        answer("split-brain-resolve-source-brick-all")
    )  # five files were resolved and one failed
    heal.require_split_brain_resolved(answer("split-brain-resolve-gfid-mismatch"))


def test_version() -> None:
    assert misc.parse_version(answer("version")) == "10.3"


def test_brick_processes_are_parsed() -> None:
    text = (
        "/usr/sbin/glusterfsd -s node1 --volfile-id d.node1.b-d -p /run/d.pid --brick-name /bricks/d1/dd -l /x.log\n"
        "/usr/sbin/glusterfsd -s node1 --volfile-id r.node1.b-r -p /run/r.pid --brick-name /bricks/d1/rep --x 5\n"
    )
    expected = status.BrickProcesses(frozenset({"/bricks/d1/dd", "/bricks/d1/rep"}))
    assert status.parse_brick_processes(make_response("ps -C glusterfsd", text)) == expected
    assert status.parse_brick_processes(make_response("ps -C glusterfsd", status=1)) == status.BrickProcesses()


def test_option_help() -> None:
    option = "<defaultValue>on</defaultValue><description>What</description><name>a.b</name>"
    text = f"<options><option>{option}</option></options>"
    assert misc.parse_option_help(make_response("gluster --xml volume set help-xml", text)) == (
        misc.OptionHelp("a.b", "on", "What"),
    )
