"""Check that sshd would still admit the application once it starts with the configuration that is now on disk."""

from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from ipaddress import ip_address, ip_network
from pathlib import PurePosixPath
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.machines.unit_files import read_service_start_config
from nasclustergui.remote.node import Node

SSH_UNITS = ("ssh.service", "sshd.service")
_PRINT_LOGIN = Command(
    ("sh", "-c", 'echo "$USER $SSH_CONNECTION"'),
    needs_root=False,  # sudo would hide both
    include_in_recording=False,
    read_only=True,
)

LoginFacts = Mapping[str, Sequence[str]]  # by the tags of ssh_login.sh


class SshLogin(NamedTuple):
    """The application's connection, as the node sees it."""

    user: str
    client: str
    client_port: str
    server: str
    server_port: str


def check_ssh_login(node: Node, unit: str, job: Job) -> Iterator[FailureEffect]:
    """Yield a reason if the unit's sshd would refuse a login like the current one. Raises NasError."""
    words = node.run(_PRINT_LOGIN, job).stdout.strip().rpartition("\n")[2].rsplit(maxsplit=4)
    argv = read_service_start_config(node, unit, job).argv
    if len(words) != len(SshLogin._fields) or not argv or PurePosixPath(argv[0]).name != "sshd":
        return
    login = SshLogin(*words)
    facts = run_tagged_script(node, job, load_compact_script("reboot", "ssh_login.sh"), unit, *login, *argv)
    if keywords := [*_access_obstacles(login, facts), *_method_obstacles(facts), *_listen_obstacles(login, facts)]:
        text = _("At its next start, sshd would lock out {user} from {address}. Check in sshd_config: {keywords}.")
        yield FailureEffect(
            Harm.OUTAGE,
            _("{node} would be unreachable after the reboot").format(node=node.name),
            text.format(user=login.user, address=login.client, keywords=", ".join(keywords)),
            _("Fix this first, then repeat the check."),
        )


def _access_obstacles(login: SshLogin, facts: LoginFacts) -> Iterator[str]:
    def lists_user(keyword: str) -> bool:
        return any(_matches_user(pattern, login, facts["client_name"][0]) for pattern in facts.get(keyword, ()))

    def lists_group(keyword: str) -> bool:
        return any(fnmatchcase(name, pattern) for name in facts.get("group", ()) for pattern in facts.get(keyword, ()))

    if lists_user("denyusers"):
        yield "DenyUsers"
    if "allowusers" in facts and not lists_user("allowusers"):
        yield "AllowUsers"
    if lists_group("denygroups"):
        yield "DenyGroups"
    if "allowgroups" in facts and not lists_group("allowgroups"):
        yield "AllowGroups"
    if "forcecommand" in facts:
        yield "ForceCommand"


def _matches_user(pattern: str, login: SshLogin, client_name: str) -> bool:
    """Match USER or USER@HOST,HOST…, where a HOST that starts with "!" excludes the client."""
    user, hosts = pattern.rsplit("@", 1) if "@" in pattern else (pattern, "*")
    matching = [host for host in hosts.split(",") if _matches_host(host.removeprefix("!"), login.client, client_name)]
    return fnmatchcase(login.user, user) and bool(matching) and not any(host.startswith("!") for host in matching)


def _matches_host(pattern: str, address: str, name: str) -> bool:
    try:
        return ip_address(address) in ip_network(pattern)
    except ValueError:
        return fnmatchcase(address, pattern) or fnmatchcase(name, pattern.lower())


def _method_obstacles(facts: LoginFacts) -> Iterator[str]:
    """The authentication method is known only if the journal still has the login."""
    method = facts.get("method", [""])[0]
    uses_password = method in ("password", "keyboard-interactive")
    root_login = facts["permitrootlogin"][0] if facts.get("uid") == ["0"] else "yes"
    if root_login in ("no", "forced-commands-only") or (uses_password and root_login != "yes"):
        yield "PermitRootLogin"
    if method == "publickey" and facts.get("pubkeyauthentication") == ["no"]:
        yield "PubkeyAuthentication"
    if uses_password and facts.get("passwordauthentication") == facts.get("kbdinteractiveauthentication") == ["no"]:
        yield "PasswordAuthentication"


def _listen_obstacles(login: SshLogin, facts: LoginFacts) -> Iterator[str]:
    hosts = (f"[{login.server}]", "[::]") if ":" in login.server else (login.server, "0.0.0.0")
    suitable = {f"{host}:{login.server_port}" for host in hosts}
    configured = {line.split()[0] for line in facts.get("listenaddress", ())}
    if configured and "socket_activated" not in facts and suitable.isdisjoint(configured):
        yield from ("Port", "ListenAddress")
