"""The paths of Ceph's objects. Pages that load at startup import this instead of `objects`, which is slow to load."""

from nasclustergui.core.resource_paths import resource_path


def ceph_path(tab: str, row_key: str | int) -> str:
    """Return the path of the object that has this row in a tab of the Ceph page."""
    return resource_path("ceph", tab, str(row_key))
