"""The facts from which an installation of packages is planned."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.machines.packages import PackageFacts
from nasclustergui.machines.scripts import shell

GEO_REPLICATION_PACKAGE = "glusterfs-geo-replication"
DEBIAN_GSYNCD_PACKAGE = "glusterfs-common"  # Debian and Ubuntu have no separate package for geo-replication
HAS_GSYNCD_COMMAND = shell(
    'for folder in /usr/lib/*/glusterfs /usr/libexec/glusterfs; do [ ! -x "$folder/gsyncd" ] || exit 0; done; exit 1'
).as_side_effect_free()


@dataclass(frozen=True)
class NodePackages:
    """What one node has.

    Attributes:
        needed: The requested packages, as its distribution names them.
        has_gsyncd: Whether it has the geo-replication daemon. Only read if that was requested.
    """

    needed: tuple[str, ...]
    facts: PackageFacts
    has_gsyncd: bool = False


@dataclass(frozen=True)
class InstallationFacts:
    """A request for packages, and what was found on each node that responds. `unread_nodes` are the others."""

    cluster: str
    request: MissingPackages
    nodes: Mapping[str, NodePackages] = field(default_factory=dict)
    unread_nodes: tuple[str, ...] = ()
