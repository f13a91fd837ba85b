"""The steps that create and delete the computer account, and that make a node a member or a standalone server."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, sharing_earlier_undo
from nasclustergui.core.postcondition import command_succeeds, unit_is_active
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.config.domain import (
    ASSERTED_IDENTITY_SIDS,
    COMPLETE_BACKENDS,
    MAP_ASSERTED_IDENTITIES,
    allocates_default_ids,
    domain_id_option,
)
from nasclustergui.subsystems.share.domain.commands import (
    TIMEOUT,
    domain_script,
    is_unregistered_command,
    locate_command,
    net_ads_command,
)
from nasclustergui.subsystems.share.domain.errors import DNS_UPDATE_FAILED
from nasclustergui.subsystems.share.model.domain import ComputerAccount, DomainJoinSpec, DomainLogin
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import DRIVER

_JOIN = 'user=$1; shift; net_ads join --no-dns-updates --user="$user" "$@" >&2'
_REGISTER = f'net_ads dns register "$@" --machine-pass >&2 || exit {DNS_UPDATE_FAILED}'
_REACH = 'net_ads info || { echo "No domain controller of $realm was found. Check /etc/resolv.conf." >&2; exit 1; }'
_AWAIT_TRUST = "for try in $(seq 10); do wbinfo --check-secret && exit; sleep 3; done; exit 1"
# 513 is the relative ID of the group Domain Users, whatever its name.
_HAS_UNIX_GROUP = """sid=$(wbinfo --domain-info="$1" | sed -n "s/^SID *: //p")
gid=$(wbinfo --sid-to-gid="$sid-513") && getent group "$gid\""""
_IS_STANDALONE = "testparm -s 2>&1 | grep ROLE_STANDALONE"


def login_step(node: str, account: ComputerAccount, login: DomainLogin, *, account_may_exist: bool) -> Step:
    title = _("Check the login of {user} in {domain}").format(user=login.user, domain=account.realm)
    mode = "may-exist" if account_may_exist else "must-be-new"
    command = net_ads_command(account, domain_script("check_login"), account.name, mode, login=login)
    return Step(title, node, command, DRIVER)


def account_steps(
    node: str, account: ComputerAccount, spec: DomainJoinSpec, addresses: Sequence[str]
) -> Iterator[Step]:
    """Yield the steps that change the domain, once for all nodes. A rollback keeps an account that may be older."""
    options = [f"dnshostname={account.dns_name}"]
    if spec.organizational_unit:
        options.append(f"createcomputer={spec.organizational_unit}")
    registered = addresses if spec.updates_dns else ()
    is_accepted = command_succeeds(
        _("The domain accepts the computer account"), net_ads_command(account, "net_ads testjoin"), timeout=60.0
    )
    step = Step(
        title=_("Join {domain} with the computer account {name}").format(domain=account.realm, name=account.name),
        node=node,
        command=replace(net_ads_command(account, _JOIN, *options, login=spec.login), finishes_before_undo=True),
        driver=DRIVER,
        postconditions=(is_accepted,),
    )
    yield step if spec.reuses_account else undone_by(step, delete_account_step(node, account, spec.login, registered))
    if registered:
        dns = dns_step(node, account, registered, login=spec.login)
        yield dns if spec.reuses_account else _undone_with_account(dns, account)


def _undone_with_account(dns: Step, account: ComputerAccount) -> Step:
    """Deleting the account removes only the records that it owns, so the rollback looks the name up."""
    description = _("{name} no longer resolves").format(name=account.dns_name)
    is_removed = command_succeeds(description, is_unregistered_command(account), timeout=10.0)
    return sharing_earlier_undo(dns).with_postconditions(after_undo=[is_removed])


def undone_by(step: Step, undo: Step) -> Step:
    return replace(step, undo_command=undo.command, undo_postconditions=undo.postconditions)


def dns_step(
    node: str, account: ComputerAccount, addresses: Sequence[str], *, name: str = "", login: DomainLogin | None = None
) -> Step:
    """`name` is by default that of the server."""
    name = name or account.dns_name
    is_registered = command_succeeds(
        _("{name} resolves to the floating addresses").format(name=name),
        locate_command(account.realm, name, expected_addresses=addresses),
        timeout=60.0,
    )
    title = _("Enter the floating addresses in DNS as {name}").format(name=name)
    script = domain_script("register_dns") if login else _REGISTER
    command = net_ads_command(account, script, name, *addresses, login=login)
    return Step(title, node, command, DRIVER, postconditions=(is_registered,))


def delete_account_step(node: str, account: ComputerAccount, login: DomainLogin, addresses: Sequence[str]) -> Step:
    is_invalid = command_succeeds(
        _("The computer account no longer works"), net_ads_command(account, "net_ads info && ! net_ads testjoin")
    )
    return Step(
        title=_("Delete the computer account {name} and the DNS records that it owns").format(name=account.name),
        node=node,
        command=net_ads_command(account, domain_script("delete_account"), account.dns_name, *addresses, login=login),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
        postconditions=(is_invalid,),
    )


def reachability_step(node: str, account: ComputerAccount) -> Step:
    title = _("Check that a domain controller of {domain} responds").format(domain=account.realm)
    return Step(title, node, net_ads_command(account, _REACH), driver="nodes")


def configure_step(node: str, settings: Mapping[str, str]) -> Step:
    lines = (f"{name} = {value}" for name, value in settings.items())
    command = _file_command(domain_script("set_section") + 'set_section "$@"', *lines)
    return Step(_("Configure Samba as a domain member"), node, command, driver="nodes")


def enable_winbind_step(node: str) -> Step:
    """Return the step for a node on which CTDB is yet to start."""
    command = _file_command(domain_script("enable_winbind"), "later")
    return Step(_("Enable winbind"), node, command, driver="nodes")


def restart_step(node: str) -> Step:
    command = _file_command(domain_script("enable_winbind"), "restart")
    step = Step(_("Enable winbind and restart Samba"), node, command, driver="nodes", risk=Risk.CAUTION)
    step = step.with_daemon_stop(DaemonStop("smbd"))
    return step.with_postconditions(unit_is_active("winbind"), unit_is_active("smbd"))


def trust_step(node: str, settings: Mapping[str, str]) -> Step:
    step = Step(_("Check the trust with the domain"), node, shell(_AWAIT_TRUST, timeout=2 * TIMEOUT), driver="nodes")
    if domain_id_option(ShareNode(node, global_parameters=settings), "backend") not in COMPLETE_BACKENDS:
        return step
    query = shell(_HAS_UNIX_GROUP, settings["workgroup"])
    return step.with_postconditions(command_succeeds(_("The domain's accounts have Unix IDs"), query, timeout=TIMEOUT))


def kerberos_id_steps(node: str, settings: Mapping[str, str]) -> Iterator[Step]:
    """CTDB shares the database, so run this on one node after the other."""
    if allocates_default_ids(settings):
        command = shell(domain_script("map_sids"), *ASSERTED_IDENTITY_SIDS, timeout=TIMEOUT)
        is_mapped = command_succeeds(_("winbind can look up these SIDs"), Command(MAP_ASSERTED_IDENTITIES))
        title = _("Map the built-in SIDs of Kerberos tickets")
        yield Step(title, node, command, driver="nodes", postconditions=(is_mapped,))


def standalone_step(node: str, *, keep_winbind: bool = False) -> Step:
    mode = "keep-winbind" if keep_winbind else "stop-winbind"
    is_standalone = command_succeeds(_("Samba is in no domain"), shell(_IS_STANDALONE))
    return Step(
        title=_("Restart Samba without the domain"),
        node=node,
        command=_file_command(domain_script("set_section", "make_standalone"), mode),
        driver="nodes",
        risk=Risk.CAUTION,
        postconditions=(is_standalone, unit_is_active("smbd")),
    )


def _file_command(script: str, *args: str) -> Command:
    return replace(shell(with_replace_file(script), *args, timeout=TIMEOUT), finishes_before_undo=True)
