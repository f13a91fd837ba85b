"""The commands that talk to a domain."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.domain import ComputerAccount, DomainLogin

TIMEOUT = 180.0
LOOKUP_TIMEOUT = 5.0  # Seconds for each DNS or LDAP request
_READ_PASSWORD = "IFS= read -r PASSWD && export PASSWD || exit\n"


def domain_script(*names: str) -> str:
    return load_compact_script("share", *(f"domain/{name}.sh" for name in names))


def python_command(name: str, *args: str) -> Command:
    argv = ("python3", "-ISc", bundled_script("share", "domain", f"{name}.py"), *args)
    return Command(argv, timeout=TIMEOUT, include_in_recording=False)


def locate_command(
    realm: str, host: str, *, timeout: float = LOOKUP_TIMEOUT, expected_addresses: Sequence[str] = ()
) -> Command:
    return python_command("locate", realm, host, str(timeout), *expected_addresses).as_side_effect_free()


def is_unregistered_command(account: ComputerAccount) -> Command:
    return locate_command(account.realm, account.dns_name, expected_addresses=["none"])


def net_ads_command(account: ComputerAccount, script: str, *args: str, login: DomainLogin | None = None) -> Command:
    """Return a command for a script that calls `net_ads`. A login's user is its first argument."""
    prologue = domain_script("net_ads")
    if login:
        prologue += _READ_PASSWORD
        args = (login.user, *args)
    secret = login.password if login else None
    return shell(prologue + script, account.realm, account.workgroup, *args, timeout=TIMEOUT, secret=secret)
