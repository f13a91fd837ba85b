"""The desired settings of load balancers and virtual IPs, as dialogs, presets and the command line pass them
to plans.
"""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class ServerSpec:
    """The desired settings of a backend server.

    `address` is like "10.0.0.11:8080". A `weight` of None means HAProxy's default of 1.
    """

    name: str
    address: str
    weight: int | None = None
    backup: bool = False


@dataclass(frozen=True)
class BalancerSpec:
    """The desired settings of a load balancer.

    Attributes:
        binds: For example "10.0.0.100:8080" or ":8080".
        path: A prefix such as "/api" to receive only the requests below it; requires `frontend`.
        frontend: The existing frontend that routes the requests for `path`; "" creates a `listen` section.
        balance: The algorithm; "" for the default.
        check: The health check: "", "tcp", or a path such as "/health".
        expect: The expected HTTP status, such as "200" or "200-399".
        certificate: A PEM file on the HAProxy nodes; "" for no TLS.
        redirect: Whether http is redirected to https.
        sticky: Session persistence: "", "source" or "cookie".
        timeouts: Pairs such as ("client", "30s").
        comment: The comment above the section.
        redispatch: Whether a failed connection is retried on another server.
    """

    name: str
    mode: str = "http"
    binds: tuple[str, ...] = ()
    servers: tuple[ServerSpec, ...] = ()
    path: str = ""
    frontend: str = ""
    balance: str = ""
    check: str = ""
    expect: str = ""
    certificate: str = ""
    redirect: bool = False
    sticky: str = ""
    timeouts: tuple[tuple[str, str], ...] = ()
    comment: str = ""
    redispatch: bool = False


@dataclass(frozen=True)
class VirtualIpSpec:
    """The desired settings of a virtual IP.

    The first of `nodes` is preferred. `interface_by_node` maps nodes to interface names.
    """

    name: str
    address: str
    router_id: int
    nodes: tuple[str, ...]
    interface_by_node: dict[str, str] = field(default_factory=dict)
