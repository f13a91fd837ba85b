"""How long the battery must last for a shutdown."""

# The primary tells the UPS to cut the power when it halts, so the other nodes get this many seconds more.
PRIMARY_DELAY = 20
_HALT_SECONDS = 30  # An allowance for the operating system's own shutdown


def shutdown_seconds(stage_seconds: int) -> int:
    """Return the time from the signal of a low battery until the last node is off."""
    return stage_seconds + PRIMARY_DELAY + _HALT_SECONDS
