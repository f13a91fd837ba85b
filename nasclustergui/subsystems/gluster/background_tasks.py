"""The background work that a plan step can wait for.

The names are stored in plans and must not change. Each selects a function in `GlusterManager.wait_for_task` or in a
feature's `driver` module.
"""


class WaitFor:
    """The values of `Step.background_task`: the outcome that the step waits for after the command."""

    REBALANCE_FINISHED = "rebalance"
    HEAL_FINISHED = "heal"
    BRICKS_ONLINE = "bricks_up"
    BENCHMARK_RESULTS = "benchmark_results"
    BITROT_HEALED = "bitrot_healed"
    BRICKS_DRAINED = "removal"
    NEW_BRICK_SETTLED = "disk_settled"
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
