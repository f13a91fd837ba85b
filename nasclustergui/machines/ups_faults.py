"""The faults of a UPS. The code is that of the nodes, in `nascluster_node/ups.py`, so notifications agree with it."""

from typing import TYPE_CHECKING

from nasclustergui.core.node_library import load_library_module

__all__ = ["UpsFault", "find_ups_faults"]

if TYPE_CHECKING:
    from nascluster_node.ups import UpsFault, find_ups_faults
else:
    load_library_module("ups", globals())
