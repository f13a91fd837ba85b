"""Resource paths name what a plan changes: "gluster/data" contains "gluster/data/bricks".

Plans with overlapping paths run one after another.
"""

from collections.abc import Collection, Iterable


def resource_path(*names: str) -> str:
    """Join names into a resource path, escaping slashes within a name."""
    return "/".join(name.replace("/", "%2F") for name in names)


def resources_overlap(paths: Iterable[str], others: Collection[str]) -> bool:
    """Return whether any of the paths equals, contains or lies within one of the others."""
    return any(
        f"{path}/".startswith(f"{other}/") or f"{other}/".startswith(f"{path}/") for path in paths for other in others
    )
