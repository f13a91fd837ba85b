"""The status and advice for each recorded state of DRBD 8.4, and for synthetic outputs of DRBD 9."""

import pytest

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.drbd.events import events
from nasclustergui.subsystems.drbd.generations import DataRelation, GenerationIds, compare_generations
from nasclustergui.subsystems.drbd.health import main_finding, problems
from nasclustergui.subsystems.drbd.model import DrbdState, SyncProgress, slowest_progress
from nasclustergui.subsystems.drbd.overview import version
from tests.recorded.drbd_states import (
    CONFIGURATION,
    MOUNTED,
    RECORDINGS,
    SECRET,
    files,
    recorded,
    recorded_tags,
    state_of,
    synthetic_version_9,
)

# The status, a part of the advice, and the nodes whose data is current
EXPECTED = {
    "up-without-metadata": ("no-valid-data", "needs metadata", ""),
    "create-md-refused": ("no-valid-data", "needs metadata", ""),
    "waiting-for-peer": ("no-valid-data", "Bring back the node", ""),
    "both-inconsistent": ("never-synced", "Force the promotion", ""),
    "first-sync": ("syncing", "node2 is unusable until", "node1"),
    "sync-paused": ("sync-paused", "Resume", "node1"),
    "primary-secondary": ("healthy", "", "node1 node2"),
    "mounted": ("healthy", "", "node1 node2"),
    "primary-lost": ("no-primary", "node1 is off before you promote node2", "node2"),
    "survivor-promoted": ("degraded", "Bring node1 back", "node2"),
    "old-primary-back": ("syncing", "node1 is unusable until", "node2"),
    "cut-off-both-primary": ("split-brain", "whose data survives", "node1 node2"),
    "split-brain": ("split-brain", "whose data survives", "node1 node2"),
    "split-brain-repaired": ("healthy", "", "node1 node2"),
    "disconnected-manually": ("disconnected", "not a split-brain. node1 has older data", "node2"),
    "outdated": ("disconnected", "node1 has older data", "node2"),
    "verifying": ("verifying", "stays available", "node1 node2"),
    "verify-found-differences": ("out-of-sync", "Repair the resource", "node1 node2"),
    "differences-repaired": ("healthy", "", "node1 node2"),
    "dual-primary": ("healthy", "", "node1 node2"),
    "resize-begins": ("syncing", "node1 is unusable until", "node2"),
    "detach-refused-while-syncing": ("syncing", "node1 is unusable until", "node2"),
    "primary-diskless": ("diskless", "replace the disk", "node1"),
    "reconnect-of-two-secondaries": ("out-of-sync", "Repair the resource", "node1 node2"),
    "another-file-is-broken": ("out-of-sync", "Repair the resource", "node1 node2"),
}


def status(state: DrbdState) -> str:
    (resource,) = state.resources
    return main_finding(resource).status


def edited(tags, old: str, new: str):
    return tags | {"event": [line.replace(old, new) for line in tags["event"]]}


@pytest.mark.parametrize("name", [name for name in RECORDINGS if name != "nothing-configured"])
def test_recorded_state(name):
    expected_status, advice, current = EXPECTED[name]
    state = recorded(name)
    finding = main_finding(state.resource("r0"))
    assert finding.status == expected_status
    assert advice in f"{finding.text} {finding.advice}"
    assert [replica.node for replica in state.resource("r0").replicas_with_newest_data] == current.split()
    assert from_json_data(DrbdState, to_json_data(state)) == state
    assert SECRET not in repr(state)


def test_nothing_configured_is_no_problem():
    state = recorded("nothing-configured")
    assert (state.resources, problems(state)) == ((), ())


def test_forced_promotion_is_advised_if_all_disks_are_outdated():
    nodes = recorded_tags("both-inconsistent").items()
    state = state_of(**{node: edited(tags, "Inconsistent", "Outdated") for node, tags in nodes})
    assert status(state) == "no-valid-data"
    assert "Force the promotion" in main_finding(state.resource("r0")).advice


def test_broken_file_is_named():
    assert any("/etc/drbd.d/bad.res:1" in problem.text for problem in problems(recorded("another-file-is-broken")))


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_split_brain_stays_critical_when_a_node_is_lost(node):
    assert status(recorded("split-brain", offline=node)) == "split-brain"


def test_split_brain_between_secondaries_is_found_from_the_identifiers():
    nodes = recorded_tags("split-brain").items()
    assert (
        status(state_of(**{node: edited(tags, "Primary", "Secondary") | {"kernel": []} for node, tags in nodes}))
        == "split-brain"
    )


def test_wrong_secret_is_found_in_the_files_or_in_the_kernel_log():
    other_secret = files(r0=CONFIGURATION.replace(SECRET, "other"))
    failure = "[  12.5] drbd r0: Authentication of peer failed"
    handshake = "[  13.5] drbd r0: Handshake successful: Agreed network protocol version 101"
    assert status(recorded("disconnected-manually", node1=other_secret)) == "wrong-secret"
    assert status(recorded("disconnected-manually", node1={"kernel": [failure]})) == "wrong-secret"
    assert status(recorded("disconnected-manually", node1={"kernel": [failure, handshake]})) == "disconnected"


@pytest.mark.parametrize(
    ("own", "peer", "relation"),
    [
        ("A1 0 0", "A0 0 0", DataRelation.SAME),
        ("B1 A0 0", "A0 0 0", DataRelation.AHEAD),
        ("A0 0 0", "C0 B0 A0", DataRelation.BEHIND),
        ("4 0 0", "A0 0 0", DataRelation.BEHIND),
        ("B0 A0 0", "C0 A1 0", DataRelation.DIVERGED),
        ("B0 0 A0", "C0 D0 A0", DataRelation.DIVERGED),
        ("B0 0 4", "C0 0 4", DataRelation.UNRELATED),
    ],
)
def test_generations(own, peer, relation):
    ids = [GenerationIds(current, bitmap, (history,)) for current, bitmap, history in (own.split(), peer.split())]
    assert compare_generations(*ids) is relation


def test_progress_has_speed_and_time_left():
    progress = slowest_progress(recorded("verifying").resource("r0").peer_volumes)
    assert progress == SyncProgress(1 - 64072 / 65496, bytes_per_second=472 * 1024, seconds_left=120)


def test_ordinary_file_system_on_two_primaries_is_critical():
    shared = {"mount": [MOUNTED["mount"][0].replace("ext4", "ocfs2")]}
    assert status(recorded("dual-primary", node1=MOUNTED, node2=MOUNTED)) == "unsafe-mount"
    assert status(recorded("dual-primary", node1=shared, node2=shared)) == "healthy"


def test_promotion_is_not_offered_against_a_cluster_manager():
    finding = main_finding(recorded("primary-lost", node2={"Pacemaker": ["r0"]}).resource("r0"))
    assert finding.action is None
    assert "Pacemaker" in finding.advice


def test_peer_outside_the_profile_is_never_healthy():
    (problem,) = problems(state_of(node1=recorded_tags("mounted")["node1"]))
    assert problem.severity is Severity.WARN
    assert "Add node2" in problem.advice[0]


def test_independent_pairs_with_one_name_stay_apart():
    other_pair = files(r0=CONFIGURATION.replace("node1", "node3").replace("node2", "node4"))
    healthy = recorded_tags("mounted")
    state = state_of(**healthy, node3=healthy["node1"] | other_pair, node4=healthy["node2"] | other_pair)
    assert [(resource.name, resource.drbd_name) for resource in state.resources] == [
        ("r0@node1", "r0"),
        ("r0@node3", "r0"),
    ]
    assert problems(state) == ()


def test_running_resource_is_shown_although_its_own_file_is_broken():
    broken = files(r0="resource r0 {")
    assert status(recorded("split-brain", node1=broken, node2=broken)) == "split-brain"


def test_role_changes_are_events():
    titles = [event.title for event in events(recorded("mounted"), recorded("split-brain-repaired"))]
    assert titles == ["node1 is no longer primary of DRBD resource r0", "node2 became primary of DRBD resource r0"]
    assert events(recorded("mounted"), recorded("primary-lost")) == ()


def test_synthetic_version_9_output():
    nodes = {node: synthetic_version_9(node) for node in ("node1", "node2", "node3")}

    def with_first_node(old: str, new: str) -> DrbdState:
        return state_of(**nodes | {"node1": edited(nodes["node1"], old, new)})

    assert status(state_of(**nodes)) == "healthy"
    assert "not tested" in version(state_of(**nodes))
    assert status(with_first_node("quorum:yes", "quorum:no")) == "no-quorum"
    assert status(with_first_node("suspended:no", "suspended:fencing")) == "suspended"
    assert status(with_first_node("node2 connection:Connected", "node2 connection:Timeout")) == "connecting"
    syncing = with_first_node(
        "Established peer-disk:UpToDate", "SyncSource peer-disk:Inconsistent done:25.00 dbdt1:2.00 eta:68"
    )
    assert slowest_progress(syncing.resources[0].peer_volumes) == SyncProgress(0.25, 2 << 20, seconds_left=68)
