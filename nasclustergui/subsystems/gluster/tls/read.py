"""Read the nodes' TLS settings. It works while glusterd is stopped or not installed."""

from base64 import b64decode
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.machines.certificates import describe_certificate_problem
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.gluster.tls.model import EXPIRY_WARNING_SECONDS, NodeTls


@dataclass(frozen=True)
class TlsSurvey:
    """The nodes' settings, compared with the CA on this workstation.

    Attributes:
        foreign_nodes: Those with a certificate that the stored CA has not issued.
    """

    nodes: Mapping[str, NodeTls] = field(default_factory=dict)
    has_authority: bool = False
    foreign_nodes: frozenset[str] = frozenset()

    @property
    def requiring_nodes(self) -> frozenset[str]:
        return frozenset(name for name, node in self.nodes.items() if node.is_required)


def read_tls_survey(nodes: Mapping[str, Node], profile: Profile, job: Job) -> TlsSurvey:
    """Raises NasError if a node cannot be read."""
    from nasclustergui.local.authority import StoredAuthority  # Slow to import
    from nasclustergui.local.certificates import is_signed_by

    readings = gather_or_raise({name: partial(_read_node, node) for name, node in nodes.items()}, job)
    stored = StoredAuthority.for_profile(profile)
    authority = stored.load_certificate().pem if stored.exists() else b""
    certificates = {name: pem for name, (_tls, pem) in readings.items() if pem}
    return TlsSurvey(
        nodes={name: readings[name][0] for name in nodes},
        has_authority=bool(authority),
        foreign_nodes=frozenset(
            name for name, pem in certificates.items() if not (authority and is_signed_by(pem, authority))
        ),
    )


def poll_tls(nodes: Nodes, names: Iterable[str], earlier: Mapping[str, NodeTls], job: Job) -> dict[str, NodeTls]:
    """Return the nodes that require TLS. One that cannot be read keeps its earlier entry."""
    results = gather_outcomes({name: partial(_read_node, nodes[name]) for name in names}, job)
    found = {name: earlier.get(name) if isinstance(result, NasError) else result[0] for name, result in results.items()}
    return {name: node for name, node in found.items() if node and node.is_required}


def _read_node(node: Node, job: Job) -> tuple[NodeTls, bytes]:
    """Return the settings, and the certificate or b""."""
    script = Script(
        load_compact_script("gluster", "tls_status.sh") + load_compact_script("reboot", "certificate.sh"),
        name="gluster/tls",
    )
    tags = run_tagged_script(node, job, script)
    stem = tags.get("file", [""])[0].removesuffix(".pem")
    fault = describe_certificate_problem(
        node.name, tags, certificate=f"{stem}.pem", key=f"{stem}.key", authority=f"{stem}.ca"
    )
    is_required = "required" in tags
    if "certificate" in tags:
        from nasclustergui.local.certificates import parse_certificate  # Slow to import

        with suppress(InvalidInput, ValueError):
            certificate = parse_certificate(b64decode(tags["certificate"][0]))
            expires_soon = 0 < certificate.not_after - wall_time() < EXPIRY_WARNING_SECONDS
            return NodeTls(is_required, certificate.not_after, fault, expires_soon), certificate.pem
    return NodeTls(is_required, fault=fault), b""
