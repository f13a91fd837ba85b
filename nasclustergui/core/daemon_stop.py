"""What a step declares when it restarts or stops a daemon. See docs/design/plans.md."""

from dataclasses import dataclass


@dataclass(frozen=True)
class DaemonStop:
    """A running daemon that a step takes down on its node.

    Attributes:
        unit: Its systemd service, without ".service".
        restarts: Whether it must come back.
        promises_takeover: Whether the plan says that others serve its clients meanwhile.
        port: The port at which a load balancer reaches it, or 0.
    """

    unit: str
    restarts: bool = True
    promises_takeover: bool = False
    port: int = 0
