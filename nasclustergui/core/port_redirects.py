"""Ports that a service takes in a node's packet filter. Another program can still bind them, but gets no clients."""

from dataclasses import dataclass


@dataclass(frozen=True)
class PortRedirect:
    """A redirected TCP port.

    Attributes:
        target: What gets the clients, such as "Service kube-system/traefik".
        advice: How to free the port.
        address: The only address that is redirected, or "" for all of the node's.
    """

    node: str
    port: int
    target: str
    advice: str = ""
    address: str = ""
