"""The floating address that a failover volume follows."""

from collections.abc import Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.ctdb.address_plans import floating_addresses, plan_change_floating_addresses
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.setup.model import SmbNodeFacts
from nasclustergui.subsystems.share.setup.validation import parse_addresses, require_interface


def usable_address(facts: FailoverFacts, text: str, nodes: Sequence[SmbNodeFacts]) -> str:
    """Return the address without a prefix length. Raises InvalidInput."""
    try:
        (address,) = map(str, parse_addresses([text]))
        for node in nodes:
            require_interface(node.name, node.interfaces, text)
    except InvalidInput as error:
        raise InvalidInput(str(error), field="address", hint=error.hint) from None
    if address not in facts.shared_addresses and address in floating_addresses(facts.addresses):
        message = _("{address} is a floating address of the other shares.").format(address=address)
        raise InvalidInput(message, field="address", hint=_("Choose an unused address."))
    return address


def address_addition(facts: FailoverFacts, address: str) -> LifecycleSteps:
    """Return the steps that give the running CTDB the address, if it lacks it."""
    try:
        plan = plan_change_floating_addresses(facts.state, facts.addresses, [address], [], facts.smb.profile.name)
    except AlreadyInEffect:
        return LifecycleSteps()
    return LifecycleSteps(plan.steps, plan.consequences)


def address_removal(facts: FailoverFacts, volume: FailoverVolume) -> LifecycleSteps:
    """Keep an address that another volume needs, and CTDB's last one."""
    addresses = floating_addresses(facts.addresses)
    if len(facts.state.volumes_at(volume.address)) > 1 or volume.address not in addresses or len(addresses) == 1:
        return LifecycleSteps()
    state = facts.state.without_failover_volume(volume.name)
    plan = plan_change_floating_addresses(state, facts.addresses, [], [volume.address], facts.smb.profile.name)
    return LifecycleSteps(plan.steps, plan.consequences)
