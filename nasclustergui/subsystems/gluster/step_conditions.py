"""What a plan step can require before its command runs, and what it can wait for afterwards.

The values are stored in plans and must not change. Each selects a function in `preconditions`, in
`GlusterManager.wait_for_task` or in a feature's `driver` module.
"""

from __future__ import annotations


class Require:
    """The values of `Step.precondition`, checked just before the command. Combine several with `all_of`."""

    VOLUME_ABSENT = "volume_absent"
    VOLUME_EXISTS = "volume_exists"
    VOLUME_UUID_UNCHANGED = "same_volume"
    VOLUME_STARTED = "volume_started"
    VOLUME_NOT_STARTED = "volume_not_started"
    NO_REBALANCE_OR_REMOVAL_RUNNING = "no_task"
    REBALANCE_RUNNING = "rebalance_running"
    BRICKS_UNUSED = "bricks_unused"
    PEERS_CONNECTED = "peers_connected"
    BITROT_ENABLED = "bitrot_on"
    BITROT_DISABLED = "bitrot_off"
    SCRUBBERS_RUNNING = "bitrot_scrubbers_run"
    GOOD_COPIES_VERIFIED = "bitrot_good_copies"
    BRICK_DIRECTORY_UNCHANGED = "places_as_seen"
    BRICKS_NOT_ONLY_GOOD_COPY = "not_only_copy"
    NO_UNCOMMITTED_REMOVAL = "no_removal"
    SAME_BRICKS_BEING_REMOVED = "same_removal"
    BRICK_LIST_UNCHANGED = "same_shape"
    BRICKS_EMPTIED = "bricks_emptied"
    BRICK_DIRECTORIES_EMPTY = "dirs_empty"
    DISK_UNCHANGED = "disk_as_seen"
    EMPTY_DIRECTORY_ON_PLANNED_DISK = "disk_ready"
    OLD_BRICK_NOT_ONLY_GOOD_COPY = "disk_not_only_copy"
    GEO_SESSION_EXISTS = "georep_exists"
    GEO_SESSION_ABSENT = "georep_absent"
    OPTION_UNCHANGED = "option_unchanged"
    PEER_ABSENT = "peer_absent"
    PEER_PRESENT = "peer_present"
    PEER_WITHOUT_BRICKS = "peer_without_bricks"
    PEER_REJECTED = "peer_rejected"
    GLUSTERD_UNRESPONSIVE = "glusterd_hangs"
    QUORUM_UNCHANGED = "quorum_unchanged"
    QUOTA_ENABLED = "quota_on"
    QUOTA_DISABLED = "quota_off"
    LIMIT_UNCHANGED = "limit_unchanged"
    ORPHANED_REBALANCE_RUNNING = "rebalance_left_over"
    NO_ORPHANED_REBALANCE = "no_rebalance_left_over"
    SNAPSHOT_ABSENT = "snapshot_absent"
    BELOW_SNAPSHOT_LIMIT = "snapshot_room"
    SNAPSHOT_NOT_REPLACED = "same_snapshot"
    SNAPSHOT_ACTIVE = "snapshot_active"
    SNAPSHOT_INACTIVE = "snapshot_inactive"
    SNAPSHOT_BRICKS_RUNNING = "snapshot_running"
    SNAPSHOT_LIST_UNCHANGED = "same_snapshots"
    SPLIT_BRAIN_UNCHANGED = "split_brain_unchanged"


class WaitFor:
    """The values of `Step.background_task`: the outcome that the step waits for after the command."""

    REBALANCE_FINISHED = "rebalance"
    HEAL_FINISHED = "heal"
    BRICKS_ONLINE = "bricks_up"
    BENCHMARK_RESULTS = "benchmark_results"
    BITROT_HEALED = "bitrot_healed"
    BRICKS_DRAINED = "removal"
    NEW_BRICK_ONLINE = "disk_up"
    NEW_BRICK_HEALED = "disk_heal"
    NEW_BRICK_VERIFIED = "disk_verify"
    GEO_SESSION_STARTED = "georep_started"
    GEO_SESSION_STOPPED = "georep_stopped"
    GEO_SESSION_PAUSED = "georep_paused"
    OPTION_APPLIED = "option_applied"
    PEER_JOINED = "peer_joined"
    PEER_HOSTNAME_KNOWN = "peer_named"
    PEER_LEFT = "peer_left"
    PEER_REPAIRED = "peer_mended"
    GLUSTERD_RESPONDING = "glusterd_answers"
    ORPHANED_REBALANCE_FINISHED = "rebalance_left_over"
    SPLIT_BRAIN_RESOLVED = "split_brain_resolved"
    COPIES_IDENTICAL = "split_brain_equal"


def all_of(*preconditions: str) -> str:
    """Combine preconditions, which are checked in the given order. Empty ones are left out."""
    return " ".join(filter(None, preconditions))
