"""Mixed GlusterFS versions in a pool, and how to complete the upgrade.

The order follows the GlusterFS upgrade guide: servers one at a time with a heal in between (dispersed and
non-replicated volumes are stopped first), then clients, then the op-version.
"""

from collections.abc import Mapping, Sequence

from nasclustergui.core.i18n import _


def group_by_version(versions: Mapping[str, str]) -> dict[str, tuple[str, ...]]:
    """Group the nodes by version, oldest first. Nodes with an unknown version are omitted."""
    groups: dict[str, tuple[str, ...]] = {}
    for node, version in sorted(versions.items(), key=lambda item: _parse_version(item[1])):
        if version:
            groups[version] = (*groups.get(version, ()), node)
    return groups


def major_versions(versions: Sequence[str]) -> set[int]:
    """Return the major versions, such as 10 for "10.3". Volume configuration files may differ between them."""
    return {_parse_version(version)[0] for version in versions if version}


def format_versions(versions: Mapping[str, tuple[str, ...]]) -> str:
    """Format the groups, such as "9.4 (node1, node2), 10.0 (node3)"."""
    return ", ".join(f"{version} ({', '.join(nodes)})" for version, nodes in versions.items() if version)


def upgrade_advice() -> tuple[str, ...]:
    """Return the steps that complete an upgrade, in order."""
    return (
        _(
            "Upgrade the servers with the older version one at a time, and wait for all heals to finish in "
            "between. Dispersed and non-replicated volumes must be stopped first."
        ),
        _("Then upgrade the clients."),
        _(
            "Finally, raise the op-version: “gluster volume get all cluster.max-op-version” shows the number "
            "to use with “gluster volume set all cluster.op-version”."
        ),
    )


def _parse_version(version: str) -> tuple[int, ...]:
    """Parse "10.3" as (10, 3). A part that is not a number becomes 0."""
    parts = version.split(".")
    return tuple(int(part) if part.isdigit() else 0 for part in parts)
