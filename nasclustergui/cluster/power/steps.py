"""What the power plans have in common."""

from collections.abc import Collection

from nasclustergui.cluster.power.model import MAC_ADDRESSES_FILE, PowerFacts
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, as_bookkeeping, in_parallel
from nasclustergui.core.profile import Profile
from nasclustergui.machines.files import NO_BACKUP, replace_file_step
from nasclustergui.registry import subsystems


def all_resources() -> tuple[str, ...]:
    return ("node", *(subsystem.id for subsystem in subsystems()))


def require_known_names(profile: Profile, names: Collection[str]) -> None:
    for name in names:
        if profile.node(name) is None:
            text = _("The profile {cluster} has no node “{node}”.")
            raise InvalidInput(text.format(cluster=profile.name, node=name), field="node")


def store_mac_addresses_steps(facts: PowerFacts) -> tuple[Step, ...]:
    """Tell every node the MAC addresses of all, so that whichever is switched on first can wake the others."""
    addresses = facts.nodes_by_mac_address
    content = "".join(f"{mac} {name}\n" for mac, name in sorted(addresses.items()))
    title = _("Store the MAC addresses for Wake-on-LAN")
    steps = (
        as_bookkeeping(replace_file_step(name, title, MAC_ADDRESSES_FILE, content, backup_suffix=NO_BACKUP))
        for name, node in facts.nodes.items()
        if node.stored_mac_addresses != addresses
    )
    return in_parallel(title, steps)
