"""Keep LVM from reading the RBD devices of failover volumes, on which it would hang while Ceph serves no reads."""

from collections.abc import Mapping, Sequence
from enum import StrEnum

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell

LVM_CONFIGURATION = "/etc/lvm/lvm.conf"
_FUNCTIONS = load_compact_script("disks", "lvm_filter.sh")
# Prints "@lvm-filter …" on a node that can hold a failover volume.
LVM_FILTER_SCRIPT = f"""{_FUNCTIONS}for definition in /etc/nascluster-volumes/*.json; do
[ ! -e "$definition" ] || echo "@lvm-filter $(pending_lvm_filter)"
break
done
"""


class LvmFilterState(StrEnum):
    SAFE = "safe"  # The node has the filter, no LVM or no failover volume.
    MISSING = "missing"
    TAKEN = "taken"  # The administrator has set both of LVM's filters, and neither rejects RBD devices.


def parse_lvm_filter(tags: Mapping[str, Sequence[str]]) -> LvmFilterState:
    """Interpret the output of `LVM_FILTER_SCRIPT`."""
    pending = tags.get("lvm-filter", [""])[0]
    if pending == LvmFilterState.TAKEN:
        return LvmFilterState.TAKEN
    return LvmFilterState.MISSING if pending else LvmFilterState.SAFE


def lvm_filter_step(node: str) -> Step:
    """The node decides whether it needs the filter, since the same plan may only just have installed LVM."""
    title = _("Add a filter for RBD devices to {path}, if LVM needs one").format(path=LVM_CONFIGURATION)
    command = shell(with_replace_file(_FUNCTIONS + 'add_lvm_filter "$1"'), FAILOVER_POOL)
    is_added = command_succeeds(_("No filter is left to add"), shell(_FUNCTIONS + "check_lvm_filter"))
    return Step(title, node, command, driver="nodes").with_postconditions(is_added)
