"""Plan a failover volume's own name in the domain. No I/O.

The server's name can lead to any node, and Kerberos needs a name that belongs to the computer account.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.domain import steps, validation
from nasclustergui.subsystems.share.domain.commands import TIMEOUT, domain_script, net_ads_command
from nasclustergui.subsystems.share.domain.dns_renewal import dns_renewal_steps
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.model.domain import ComputerAccount, DomainLogin
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.steps import global_parameter_step

_IS_FREE = """present=$(getent -s dns ahostsv4 "$1." | cut -d" " -f1 | sort -u)
[ "${present:-$2}" = "$2" ] || { echo "$1 already resolves to" $present >&2; exit 1; }"""
_HAS_PRINCIPAL = 'net_ads setspn list "$1" --machine-pass | tr -d " \\t" | grep -ixF "$2"'
# The server refuses this for a record that was entered by hand.
_UNREGISTER = 'net_ads dns unregister "$1" --machine-pass >&2 || echo "$1 stays in DNS." >&2'
_LACKS_PARAMETER = 'list=$(net conf list) && ! printf "%s\\n" "$list" | grep -iF "$1 = "'


@rebuildable_from_fresh_state
def plan_register_volume_name(state: ShareState, volume_name: str, login: DomainLogin, cluster: str) -> Plan:
    """Plan the name, or repair it. Raises InvalidInput."""
    volume = state.require_failover_volume(volume_name)
    member = validation.require_domain_member(replace(state, nodes=require_all_members(state)))
    validation.check_login(login)
    account = settings.computer_account(member)
    registered = settings.volume_dns_name(state, volume.name)
    name = registered or _proposed_name(account, volume.name)
    others = (settings.volume_dns_name(state, other) for other in state.failover_volumes if other != volume.name)
    if name in others:
        raise NameTaken(_("Another failover volume already has the name {name}.").format(name=name))
    title = _("Check that no other machine is named {name}").format(name=name)
    is_free = Step(title, member.name, shell(_IS_FREE, name, volume.address, timeout=TIMEOUT), driver="nodes")
    parameter = settings.volume_name_parameter(volume.name)
    effect = _("{name} then resolves only to {addresses}").format(name=name, addresses=volume.address)
    text = _("Clients that use this name log in with Kerberos. The address keeps working, with NTLM.")
    return Plan(
        title=_("Register failover volume {volume} as {name}").format(volume=volume.name, name=name),
        cluster=cluster,
        steps=(
            steps.login_step(member.name, account, login, account_may_exist=True),
            *(() if registered else (is_free,)),
            _principal_step(member.name, account, name, login),
            steps.dns_step(member.name, account, [volume.address], name=name, login=login),
            *dns_renewal_steps(node.name for node in state.clustered_nodes),
            global_parameter_step(member.name, parameter, old=registered, new=name),
        ),
        consequences=(Consequence(Severity.INFO, effect, text),),
        undo_text=_("The name is removed with the volume, or when the cluster leaves the domain."),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        locked_resources=("share/addresses",),
        icon="globe",
    )


def _proposed_name(account: ComputerAccount, volume: str) -> str:
    label = f"{account.name}-{volume}".replace("_", "-").rstrip("-")
    return f"{label}.{account.realm}".lower()


def _principal_step(node: str, account: ComputerAccount, name: str, login: DomainLogin) -> Step:
    """A HOST principal also stands for cifs. Windows asks for the name as it was typed, with or without the domain."""
    principal = f"HOST/{name}"
    arguments = (account.name, principal, principal.partition(".")[0])
    names = {"principal": principal, "name": account.name}
    is_added = command_succeeds(
        _("The computer account {name} has {principal}").format(**names),
        net_ads_command(account, _HAS_PRINCIPAL, account.name, principal),
        timeout=TIMEOUT,
    )
    title = _("Add {principal} to the computer account {name}").format(**names)
    command = net_ads_command(account, domain_script("add_principals"), *arguments, login=login)
    return Step(title, node, command, DRIVER, postconditions=(is_added,))


def name_update_steps(state: ShareState, volume: str, address: str) -> Iterator[Step]:
    """Yield the step that points the volume's name to this address, if it has a name."""
    if name := settings.volume_dns_name(state, volume):
        member = validation.require_domain_member(state)
        yield steps.dns_step(member.name, settings.computer_account(member), [address], name=name)


def name_removal_steps(state: ShareState, volume: str, *, contacts_domain: bool = True) -> Iterator[Step]:
    """The principals stay with the computer account, since only an administrator can remove them."""
    name = settings.volume_dns_name(state, volume)
    if not name:
        return
    member = validation.require_domain_member(state)
    if contacts_domain:
        command = net_ads_command(settings.computer_account(member), _UNREGISTER, name)
        yield Step(_("Ask the DNS server to delete {name}").format(name=name), member.name, command, DRIVER)
    parameter = settings.volume_name_parameter(volume)
    title = _("Remove {name} from Samba's registry").format(name=parameter)
    description = _("Samba's registry lacks {name}").format(name=parameter)
    is_removed = command_succeeds(description, shell(_LACKS_PARAMETER, parameter))
    command = Command(("net", "conf", "delparm", "global", parameter), timeout=TIMEOUT)
    yield Step(title, member.name, command, DRIVER, postconditions=(is_removed,))
