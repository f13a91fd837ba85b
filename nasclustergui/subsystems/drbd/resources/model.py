"""The description of a new resource."""

import secrets
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.secret import Secret


class ReplicationProtocol(StrEnum):
    SYNCHRONOUS = "C"
    MEMORY_SYNCHRONOUS = "B"
    ASYNCHRONOUS = "A"


@dataclass(frozen=True)
class ReplicaSpec:
    """One node of a new resource. Without an `address`, it replicates over the one that the profile uses."""

    node: str
    device: str
    address: str = ""


@dataclass(frozen=True)
class ResourceSpec:
    """A new resource. Its first node becomes primary. Without `port` or `minor`, the lowest free one is used."""

    name: str
    replicas: tuple[ReplicaSpec, ...]
    protocol: ReplicationProtocol = ReplicationProtocol.SYNCHRONOUS
    port: int | None = None
    minor: int | None = None
    overwrite: bool = False
    shared_secret: Secret = field(default_factory=lambda: Secret(secrets.token_hex(24)), repr=False)
