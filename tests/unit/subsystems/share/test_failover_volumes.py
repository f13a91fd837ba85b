"""What the application makes of failover volumes: their status, their plans, and the shares on them."""

import json
from dataclasses import replace

import pytest

from nasclustergui.cluster.file_server.protection.sources import require_share_source
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.share_volume import GlusterShareVolume
from nasclustergui.machines.programs.catalog import CHANGE_COLLECTOR
from nasclustergui.session.desired.needs import uncovered_needs
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.monitoring.scraping.probes import monitored_probes
from nasclustergui.subsystems.share.access.routes import entry_points
from nasclustergui.subsystems.share.availability import serving_nodes, share_status
from nasclustergui.subsystems.share.config.parameters import edited_parameters, new_parameters, share_spec
from nasclustergui.subsystems.share.ctdb.address_plans import plan_change_floating_addresses
from nasclustergui.subsystems.share.domain.plans import plan_update_dns
from nasclustergui.subsystems.share.domain.volume_names import plan_register_volume_name
from nasclustergui.subsystems.share.endpoints import endpoints, lasting_endpoints
from nasclustergui.subsystems.share.failover.desired import failover_needs
from nasclustergui.subsystems.share.failover.move_plans import (
    plan_change_volume_address,
    plan_grow_failover_volume,
    plan_move_failover_volume,
)
from nasclustergui.subsystems.share.failover.plans import plan_create_failover_volume, plan_delete_failover_volume
from nasclustergui.subsystems.share.health import problems
from nasclustergui.subsystems.share.holders.facts import HolderFacts, OsdDisk, PoolFacts
from nasclustergui.subsystems.share.holders.validation import parse_volume_size
from nasclustergui.subsystems.share.impact import impact
from nasclustergui.subsystems.share.lifecycle import lifecycle_steps, pending_recovery
from nasclustergui.subsystems.share.merge import NodeReport, build_state
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.failover import AgentPhase, FailoverVolumeSpec
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.shares import BIN_PREPARER
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.failover import parse_agents
from nasclustergui.subsystems.share.parse.status import NodeStatus
from nasclustergui.subsystems.share.removal.plans import plan_remove_smb
from nasclustergui.subsystems.share.round_trips import enable_steps
from nasclustergui.subsystems.share.samba.bin_guard import bin_guard_needs
from nasclustergui.subsystems.share.smb.connect import server_addresses, server_names
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.smb.presets import preset_spec
from nasclustergui.subsystems.share.storage.conversion import convert_share
from nasclustergui.subsystems.share.storage.failover import FILE_ID_PARAMETERS
from nasclustergui.ui.theme.states import DisplayState
from tests.plans.failover_volumes import LOGIN, SPEC
from tests.support import subvolume_states
from tests.support.failover_states import (
    ADDRESS,
    DNS_NAME,
    GIB,
    GIVEN_UP,
    HEALTHY,
    HOLDER,
    HOLDER_UNREAD,
    IN_DOMAIN,
    LOCAL_LOCKS,
    MOVING,
    POOL,
    PROJECTS,
    REGISTERED,
    SIZE,
    STANDBY,
    TROUBLES,
    WITHOUT_SHARE,
    facts,
    with_agents,
    with_holder,
)
from tests.support.shares import CTDB, NODES, OFFICE, PROFILE


def commands(plan: Plan) -> str:
    return "\n".join(f"{step.node}: {' '.join(step.command.argv)} {step.command.stdin!r}" for step in plan.steps)


def harms(state: ShareState, *nodes: str) -> set[Harm]:
    return {effect.harm for effect in impact(state, FailureScenario(frozenset(nodes)))}


def test_healthy_volume_adds_no_problem() -> None:
    assert problems(HEALTHY) == problems(OFFICE)
    assert serving_nodes(HEALTHY, PROJECTS) == ["node2"]
    assert share_status(HEALTHY, PROJECTS)[0] is DisplayState.OK


@pytest.mark.parametrize("title", TROUBLES)
def test_each_fault_is_reported(title: str) -> None:
    assert title in [problem.title for problem in problems(TROUBLES[title])]


@pytest.mark.parametrize("phase", sorted(set(AgentPhase) - {AgentPhase.MOUNTED, AgentPhase.SILENT}))
def test_share_is_unavailable_unless_its_volume_is_served(phase: AgentPhase) -> None:
    assert share_status(with_holder(phase=phase), PROJECTS)[0] is DisplayState.CRITICAL


def test_mount_on_a_node_without_the_address_serves_nobody() -> None:
    state = with_agents(address_node="node1")
    assert serving_nodes(state, PROJECTS) == []
    assert any(problem.fails_clients for problem in problems(state))


def test_each_kind_of_share_has_its_own_addresses() -> None:
    assert server_addresses(HEALTHY, PROJECTS, PROFILE) == [ADDRESS]
    assert ADDRESS not in server_addresses(HEALTHY, OFFICE.shares[0], PROFILE)


def test_probes_go_only_to_the_holder_and_none_that_lasts_needs_the_mount() -> None:
    (endpoint,) = (endpoint for endpoint in endpoints(HEALTHY, PROFILE) if endpoint.name == "projects")
    assert {probe.node for probe in endpoint.probes} == {"node2"}
    (lasting,) = (endpoint for endpoint in lasting_endpoints(HEALTHY, PROFILE) if endpoint.name == "projects")
    with_path = [(probe.node, probe.arguments["holder_mount"]) for probe in lasting.probes if "path" in probe.arguments]
    assert with_path == [(node, "/srv/failover/fast") for node in ("node1", "node2", "node3")]
    moved = lasting_endpoints(with_agents("node3"), PROFILE)
    assert (
        monitored_probes(moved, NODES).checksum == monitored_probes(lasting_endpoints(HEALTHY, PROFILE), NODES).checksum
    )
    checking = [probe.arguments["holder_mount"] for probe in lasting.probes if probe.arguments.get("checks_path")]
    assert checking == ["/srv/failover/fast"] * 3


def test_holder_may_reboot_only_if_every_successor_is_ready() -> None:
    assert not harms(HEALTHY, "node2") & {Harm.OUTAGE, Harm.UNKNOWN}
    assert Harm.OUTAGE in harms(with_agents(node3=replace(STANDBY, phase=AgentPhase.STUCK)), "node2")
    assert Harm.OUTAGE in harms(with_agents(node3=None), "node2")
    assert Harm.UNKNOWN in harms(MOVING, "node1")


def test_drain_flushes_the_volume_before_the_address_moves() -> None:
    flush, disable = lifecycle_steps(HEALTHY, "node2", LifecycleEvent.DRAIN).steps
    assert flush.command.argv[-2:] == ("flush", "fast")
    assert "failover-volume-mounted" in [condition.verifier for condition in disable.postconditions]


def test_maintenance_waits_for_the_agent_but_not_for_the_volume_to_return() -> None:
    def pending(state: ShareState) -> list[str]:
        return list(pending_recovery(HEALTHY, state, None, None, "node2", None))

    assert pending(with_agents("node1", node1=HOLDER, node2=STANDBY)) == []
    silent = replace(STANDBY, phase=AgentPhase.SILENT)
    assert pending(with_agents("node1", node1=HOLDER, node2=silent)) == ["/srv/failover/fast"]


def test_node_without_the_definition_gets_it() -> None:
    assert list(failover_needs(HEALTHY)) == []
    assert [need.node for need in failover_needs(with_agents(node3=None))] == ["node3"]


def test_agent_that_has_stopped_reporting_is_silent() -> None:
    status = {"phase": "mounted", "error": "", "ceph_error": "", "is_given_up": False, "limits_unwritten_data": True}
    status |= {"size": SIZE, "space": None, "pool": None, "uptime": 100.5}
    files = {"definition": json.dumps({"format": 1, "address": ADDRESS}), "status": json.dumps(status)}
    volumes = {"fast": files, "damaged": {"definition": "{", "status": ""}}

    def phases(uptime: int) -> list[AgentPhase]:
        return [agent.phase for agent in parse_agents({"volumes": volumes, "mounts": [], "uptime": uptime})]

    assert (phases(110), phases(200)) == ([AgentPhase.MOUNTED], [AgentPhase.SILENT])


@pytest.mark.parametrize(
    ("hosts", "gibibytes"),
    [
        ([[1000], [1000], [1000]], 850),
        ([[4000], [1000], [1000]], 850),  # Each host holds one copy.
        ([[1000, 1000]] * 3, 1700),
        ([[1000, 2000], [2000, 500], [3000]], 2125),
        ([[1000]] * 4, 1133),
        ([[1000]] * 7, 1983),
        ([[1000], [1000]], 0),
    ],
)
def test_capacity_holds_three_copies_on_three_hosts(hosts: list[list[int]], gibibytes: int) -> None:
    disks = tuple(OsdDisk(f"node{n}", size * GIB) for n, sizes in enumerate(hosts) for size in sizes)
    assert PoolFacts(disks).capacity == gibibytes * GIB


def test_volumes_together_get_no_more_than_the_pool_holds() -> None:
    assert plan_create_failover_volume(facts(), FailoverVolumeSpec("second", 750 * GIB)).steps
    with pytest.raises(InvalidInput, match=r"at most 750\.0"):
        plan_create_failover_volume(facts(), FailoverVolumeSpec("second", 751 * GIB))
    crowded = replace(facts(), pool=replace(facts().pool, other_pools_bytes=300 * GIB))
    with pytest.raises(InvalidInput, match=r"at most 750\.0"):
        plan_grow_failover_volume(crowded, "fast", 751 * GIB)


@pytest.mark.parametrize(
    ("node", "message"),
    [
        ({"system": "debian-12"}, "Debian 13"),
        ({"missing_drivers": ("rbd",)}, "module rbd"),
        ({"is_ceph_admin": False}, "admin keyring"),
    ],
)
def test_node_that_could_not_hold_the_volume_is_refused(node: dict[str, object], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        plan_create_failover_volume(facts(OFFICE, **node), SPEC)


def test_testing_release_counts_as_recent() -> None:
    assert HolderFacts("debian-").has_recent_system


@pytest.mark.parametrize(
    ("spec", "error"),
    [
        (SPEC, AlreadyInEffect),
        (replace(SPEC, size=2 * SIZE), NameTaken),
        (replace(SPEC, name="FILES"), NameTaken),
        (replace(SPEC, name="Fast"), NameTaken),
        (replace(SPEC, name="../etc"), InvalidInput),
        (replace(SPEC, name="second", address="10.20.0.201"), InvalidInput),
        (replace(SPEC, name="second", address="192.0.2.1"), InvalidInput),
    ],
)
def test_creation_is_refused(spec: FailoverVolumeSpec, error: type[Exception]) -> None:
    with pytest.raises(error) as refusal:
        plan_create_failover_volume(facts(), spec)
    assert type(refusal.value) is error


def test_interrupted_creation_is_completed() -> None:
    assert "node3: systemctl enable" in commands(plan_create_failover_volume(facts(with_agents(node3=None)), SPEC))


def test_without_glusterfs_the_locks_are_in_ceph_and_on_the_holder() -> None:
    plan = plan_create_failover_volume(facts(ShareState()), SPEC)
    assert "ctdb_mutex_ceph_rados_helper ceph client.nascluster-volumes" in commands(plan)
    assert "ctdb:locking.tdb = no" in commands(plan)
    assert "samba-vfs-glusterfs" not in commands(plan)
    assert "ctdb:locking.tdb" not in commands(plan_create_failover_volume(facts(OFFICE), SPEC))


def test_glusterfs_share_first_makes_the_nodes_share_their_locks() -> None:
    plan = plan_create_share(replace(LOCAL_LOCKS, shares=(PROJECTS,)), ShareSpec("scans", "files", "scans"), "office")
    text = commands(plan)
    restarts = [text.index(f"{node}: systemctl restart") for node in NODES]
    assert text.index("ctdb:locking.tdb yes") < min(restarts)
    assert max(restarts) < text.index("nascluster:locallocks no") < text.index("path = /srv/gluster/files/scans")


def test_timeouts_stay_on_hard_disks_and_on_request() -> None:
    hard_disks = replace(POOL, disks=tuple(replace(disk, is_rotational=True) for disk in POOL.disks))
    assert "osd_heartbeat_grace=" in commands(plan_create_failover_volume(facts(OFFICE), SPEC))
    for plan in (
        plan_create_failover_volume(replace(facts(OFFICE), pool=hard_disks), SPEC),
        plan_create_failover_volume(facts(OFFICE), replace(SPEC, keeps_ceph_timeouts=True)),
    ):
        assert "osd_heartbeat_grace=" not in commands(plan)


def test_plan_states_the_promise_and_warns_of_little_memory() -> None:
    titles = [item.title for item in plan_create_failover_volume(facts(OFFICE, memory=4 * GIB), SPEC).consequences]
    assert "Each change is flushed to Ceph before it is confirmed" in titles
    assert "node1 has too little memory" in titles


def test_move_flushes_first_and_a_failed_volume_is_tried_again() -> None:
    flush, move = plan_move_failover_volume(HEALTHY, "fast", "node3", "office").steps
    assert (flush.node, move.command.argv) == ("node2", ("ctdb", "moveip", ADDRESS, "2"))
    (retry,) = plan_move_failover_volume(GIVEN_UP, "fast", "node2", "office").steps
    assert retry.command.argv[-2:] == ("retry", "fast")
    with pytest.raises(InvalidInput, match="cannot take over"):
        plan_move_failover_volume(with_agents(node3=None), "fast", "node3", "office")


def test_nothing_that_a_volume_needs_can_be_removed() -> None:
    with pytest.raises(InvalidInput, match="projects"):
        plan_delete_failover_volume(facts(), "fast")
    with pytest.raises(InvalidInput, match="fast needs"):
        plan_change_floating_addresses(HEALTHY, facts().addresses, [], [ADDRESS], "office")
    with pytest.raises(InvalidInput, match="need CTDB"):
        plan_remove_smb(HEALTHY, facts().smb)
    with pytest.raises(InvalidInput, match="cannot shrink"):
        plan_grow_failover_volume(facts(), "fast", SIZE // 2)


def test_image_is_deleted_last() -> None:
    plan = plan_delete_failover_volume(facts(WITHOUT_SHARE), "fast")
    assert [step.risk is Risk.DESTRUCTIVE for step in plan.steps] == [False] * (len(plan.steps) - 1) + [True]


@pytest.mark.parametrize("purpose", SharePurpose)
def test_every_preset_is_created_on_the_holder(purpose: SharePurpose) -> None:
    spec = preset_spec(HEALTHY, purpose, name="new", volume="fast")
    plan = plan_create_share(subvolume_states.HEALTHY, replace(spec, admins=("alice",), size_limit=GIB), "office")
    assert [step.node for step in plan.steps[:2]] == ["node2", "node2"]
    own_steps = (step for step in plan.steps if CHANGE_COLLECTOR.main_file not in step.command.argv)  # It serves both.
    assert "glusterfs" not in commands(replace(plan, steps=tuple(own_steps)))


def test_share_is_a_source_for_backups() -> None:
    assert require_share_source(HEALTHY, "projects").location == "fast/projects"


def test_share_can_flush_every_write() -> None:
    assert "sync always = yes" in commands(plan_edit_share(HEALTHY, "projects", {"flush_writes": True}, "office"))


def test_fast_writes_say_what_a_crash_loses_and_can_be_turned_off() -> None:
    plan = plan_edit_share(HEALTHY, "projects", {"fast_writes": True}, "office")
    assert "fileid:nolock_paths = .nascluster-fast-writes" in commands(plan)
    assert plan.consequences[0].title == "With fast writes, a crash of the volume's node loses files"
    spec = share_spec(PROJECTS)
    fast = replace(PROJECTS, parameters=edited_parameters(PROJECTS, replace(spec, fast_writes=True)))
    assert (spec.fast_writes, share_spec(fast).fast_writes) == (False, True)
    assert edited_parameters(fast, spec) == PROJECTS.parameters
    moved = convert_share(fast, GlusterShareVolume("files"), "/srv/gluster/files")
    assert not share_spec(moved).fast_writes


def test_repeated_creation_accepts_the_limited_share_of_an_earlier_release() -> None:
    spec = ShareSpec("projects", "fast", "projects", recycle_bin=True, size_limit=GIB)
    parameters = new_parameters(spec, "/srv/failover/fast", {}) | FILE_ID_PARAMETERS
    parameters |= {"recycle:keeptree": "no", "root preexec": f"/usr/bin/python3 -ISB {BIN_PREPARER} '%P' '%U' '%u'"}
    with pytest.raises(AlreadyInEffect):
        plan_create_share(replace(HEALTHY, shares=(replace(PROJECTS, parameters=parameters),)), spec, "office")


def test_fast_writes_need_a_failover_volume_and_exclude_flushing_every_write() -> None:
    with pytest.raises(InvalidInput, match="Only a share on a failover volume"):
        plan_create_share(HEALTHY, ShareSpec("scratch", "files", "scratch", fast_writes=True), "office")
    with pytest.raises(InvalidInput, match="cannot have fast writes and also flush"):
        plan_edit_share(HEALTHY, "projects", {"fast_writes": True, "flush_writes": True}, "office")


def test_node_whose_samba_does_not_flush_needs_the_library_and_a_restart() -> None:
    (need,) = failover_needs(with_holder(flushes_changes=False))
    assert need.node == "node2"
    assert any("try-restart smbd" in " ".join(step.command.argv) for step in need.steps)
    assert need.consequences[0].title == "Samba restarts on each node in turn"


def test_one_restart_gives_smbd_the_library_and_the_guard() -> None:
    state = with_holder(flushes_changes=False)
    share = replace(PROJECTS, parameters=edited_parameters(PROJECTS, replace(share_spec(PROJECTS), recycle_bin=True)))
    nodes = tuple(replace(node, lacks_bin_guard=node.name == "node2") for node in state.nodes)
    state = replace(state, nodes=nodes, shares=(share,))
    needs = [*failover_needs(state), *bin_guard_needs(state)]
    assert (len(needs), uncovered_needs(needs)) == (2, needs[:1])


def test_clients_are_given_the_name_only_once_it_is_registered() -> None:
    assert server_names(IN_DOMAIN, PROJECTS, PROFILE) == [ADDRESS]
    assert server_names(REGISTERED, PROJECTS, PROFILE) == [DNS_NAME, ADDRESS]
    assert not [problem for problem in problems(REGISTERED) if "dns-name" in problem.key]


def test_name_is_recorded_last() -> None:
    plan = plan_register_volume_name(IN_DOMAIN, "fast", LOGIN, "office")
    assert f"HOST/{DNS_NAME} HOST/nas-fast " in commands(plan)
    assert plan.steps[-1].command.argv[-2:] == ("nascluster:dnsname:fast", DNS_NAME)
    with pytest.raises(InvalidInput, match="not members"):
        plan_register_volume_name(HEALTHY, "fast", LOGIN, "office")


def test_registered_name_follows_the_volume() -> None:
    assert f"{DNS_NAME} 10.20.0.211" in commands(plan_change_volume_address(facts(REGISTERED), "fast", "10.20.0.211"))
    assert f"{DNS_NAME} {ADDRESS}" in commands(plan_update_dns(REGISTERED, "office"))
    deletion = commands(plan_delete_failover_volume(facts(replace(REGISTERED, shares=OFFICE.shares)), "fast"))
    assert "dns unregister" in deletion
    assert "delparm global nascluster:dnsname:fast" in deletion


def test_round_trips_are_prepared_on_the_holder() -> None:
    steps = enable_steps(HEALTHY, prepared_roots=(), locked_shares=()).steps
    assert [step.node for step in steps if step.title.startswith("Prepare the directory /srv/failover")] == ["node2"]
    (endpoint,) = (endpoint for endpoint in endpoints(HEALTHY, PROFILE) if endpoint.name == PROJECTS.name)
    round_trips = (probe for probe in endpoint.probes if probe.kind == "smb_login.round_trip")
    assert [(probe.node, probe.arguments["host"]) for probe in round_trips] == [("node2", ADDRESS)]


def test_holder_that_cannot_be_read_is_not_called_unavailable() -> None:
    assert share_status(HOLDER_UNREAD, PROJECTS)[0] is DisplayState.UNKNOWN
    assert not [problem for problem in problems(HOLDER_UNREAD) if problem.key.endswith("/unavailable")]


def test_failover_volume_is_no_route_for_glusterfs_clients() -> None:
    native = (point.volume for point in entry_points(HEALTHY) if not point.share and not point.export)
    assert list(native) == ["files"]


@pytest.mark.parametrize(
    ("text", "message"), [("+1GB", "whole size"), ("100MB", "too small"), ("1,500GB", "not a valid")]
)
def test_size_is_refused_with_its_cause(text: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        parse_volume_size(text)


def test_size_may_have_a_decimal_comma() -> None:
    assert parse_volume_size("1,5 GB") == 3 * GIB // 2


@pytest.mark.parametrize(("other_flags", "expected"), [((), False), ((CtdbFlag.DISCONNECTED,), True)])
def test_recovery_of_a_banned_node_is_not_that_of_the_cluster(other_flags: tuple[CtdbFlag], expected: bool) -> None:
    banned, *others = CTDB.members
    members = (replace(banned, flags=(CtdbFlag.BANNED,)), *(replace(other, flags=other_flags) for other in others))
    status = NodeStatus(ctdb=replace(CTDB, members=members, in_recovery=True), private_address=banned.node)
    assert build_state([NodeReport("node1", status)], {}).ctdb.in_recovery is expected
