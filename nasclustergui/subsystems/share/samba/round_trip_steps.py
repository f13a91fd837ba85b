"""The steps that create and remove what SMB round trips need. All are safe to repeat. See docs/design/shares.md."""

import posixpath
from collections.abc import Iterable, Iterator, Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT, PROBE_DIRECTORY, probe_share_name
from nasclustergui.subsystems.share.samba.account_steps import ensure_accounts_steps
from nasclustergui.subsystems.share.samba.steps import store_share_command

_TIMEOUT = 90.0
_ACCOUNT_IDS = range(60999, 60705, -1)  # Neither Debian nor systemd allocates these.
# The password is thrown away: the probe logs in with its hash. printf is built into the shell, so it is in no argv.
_ADD_LOGIN = """set -e
password=Aa1-$(head -c 30 /dev/urandom | base64)
printf '%s\\n' "$password" "$password" | smbpasswd -s -a -- "$1"
pdbedit --user="$1" --account-control='[X]' >/dev/null
"""
_LOGIN_COUNT = 'list=$(pdbedit -L) && echo "$list" | cut -d: -f1 | grep -Fx -- "$1" | wc -l'
_SHARE_COUNT = 'list=$(net conf listshares) && echo "$list" | grep -Fx -- "$1" | wc -l'
_REMOVE_UNIX_ACCOUNT = """! getent passwd "$1" >/dev/null || userdel --force "$1" || exit
! getent group "$1" >/dev/null || groupdel "$1"
"""
_HAS_NO_UNIX_ACCOUNT = '! getent passwd "$1" && ! getent group "$1"'


def can_prepare(state: ShareState, volume: str) -> bool:
    """Return whether the volume is suitable for round trips, and root can create their directory in it."""
    known = state.volumes.get(volume)
    if known is None:
        return state.is_started(state.share_volume(volume))
    return not known.write_restrictions and state.allows_round_trips(volume)


def probe_account_id(nodes: Sequence[ShareNode]) -> int:
    """Return the ID of the probe's Unix user and group: the present one, or else one that is free on all nodes."""
    if existing := next(filter(None, (node.user(PROBE_ACCOUNT) for node in nodes)), None):
        return existing.uid
    used = {user.uid for node in nodes for user in node.users} | {group.gid for node in nodes for group in node.groups}
    return next(number for number in _ACCOUNT_IDS if number not in used)


def unix_account_steps(nodes: Iterable[ShareNode], account_id: int) -> tuple[Step, ...]:
    user = LocalUser(PROBE_ACCOUNT, uid=account_id, gid=account_id)
    group = LocalGroup(PROBE_ACCOUNT, account_id)
    steps = (step for node in nodes for step in ensure_accounts_steps(node, [user], [group]))
    return in_parallel(_("Create the probe's Unix account"), steps)


def remove_unix_account_steps(nodes: Iterable[ShareNode]) -> tuple[Step, ...]:
    title = _("Delete the probe's Unix account")
    is_gone = command_succeeds(_("The probe's Unix account does not exist"), shell(_HAS_NO_UNIX_ACCOUNT, PROBE_ACCOUNT))
    steps = (
        Step(title, node.name, shell(_REMOVE_UNIX_ACCOUNT, PROBE_ACCOUNT), DRIVER).with_postconditions(is_gone)
        for node in nodes
        if node.user(PROBE_ACCOUNT) or node.group(PROBE_ACCOUNT)
    )
    return in_parallel(title, steps)


def login_step(node: str, *, enable: bool) -> Step:
    remove = Command(("pdbedit", "--delete", f"--user={PROBE_ACCOUNT}"), timeout=_TIMEOUT)
    if enable:
        title = _("Create the SMB user {name} with a random password")
        expected = _("SMB user {name} is enabled")
    else:
        title = _("Delete the SMB user {name}")
        expected = _("SMB user {name} does not exist")
    command = shell(_ADD_LOGIN, PROBE_ACCOUNT, timeout=_TIMEOUT) if enable else remove
    step = Step(title.format(name=PROBE_ACCOUNT), node, command, DRIVER, undo_command=remove if enable else None)
    count = shell(_LOGIN_COUNT, PROBE_ACCOUNT)
    return step.with_postconditions(
        command_succeeds(expected.format(name=PROBE_ACCOUNT), count, expected_output=str(int(enable)))
    )


def lockout_entry(account_id: int) -> str:
    """Return the entry of a share's permissions that denies the probe's Unix user everything."""
    return f"S-1-22-1-{account_id}:DENIED/0x0/FULL"


def lockout_step(node: str, account_id: int, shares: Sequence[str], *, enable: bool) -> Step:
    """Return the step that keeps the probe's account out of the users' shares, or that takes the entries away."""
    if enable:
        title = _("Deny the probe's account access to the users' shares")
        expected = _("The share permissions deny the probe's account")
    else:
        title = _("Remove the probe's account from the share permissions")
        expected = _("The share permissions do not name the probe's account")
    arguments = ("--add" if enable else "--remove", lockout_entry(account_id), *shares)
    step = Step(title, node, shell(load_script("share", "change_permissions.sh"), *arguments, timeout=300.0), DRIVER)
    read_back = shell(load_script("share", "has_permissions.sh"), *arguments, timeout=300.0)
    return step.with_postconditions(command_succeeds(expected, read_back))


def probe_directory_step(node: str, root: str, account_id: int) -> Step:
    path = f"{root}/{PROBE_DIRECTORY}"
    step = Step(
        _("Prepare the directory {path}").format(path=path),
        node,
        _directory_command("create", root, account_id),
        DRIVER,
    )
    return step.with_postconditions(
        command_succeeds(_("{path} exists").format(path=path), Command(("test", "-d", path)))
    )


def remove_probe_directory_step(node: str, root: str) -> Step:
    path = f"{root}/{PROBE_DIRECTORY}"
    step = Step(_("Delete the directory {path}").format(path=path), node, _directory_command("remove", root), DRIVER)
    return step.with_postconditions(
        command_succeeds(_("{path} does not exist").format(path=path), Command(("test", "!", "-e", path)))
    )


def _directory_command(action: str, root: str, *owner: int) -> Command:
    script = load_compact_script("share", "probe_directory.sh")
    return shell(script, action, root, *posixpath.split(PROBE_DIRECTORY), *map(str, owner), timeout=_TIMEOUT)


def probe_share_step(node: str, volume: str, root: str) -> Step:
    parameters = probe_share_parameters(f"{root}/{PROBE_DIRECTORY}")
    return store_hidden_share_step(node, probe_share_name(volume), parameters)


def probe_share_parameters(path: str) -> dict[str, str]:
    """Return the parameters of a hidden share for the probe's account. They override what [global] could set."""
    neutral = ("invalid users", "read list", "force user", "force group", "hosts allow", "hosts deny", "veto files")
    scripts = ("preexec", "postexec", "root preexec", "root postexec")
    return {
        # By default, CTDB takes a node out of service if any share's path is missing, unless that path has a variable.
        "path": path.replace(f"/.{PROBE_ACCOUNT}/", "/.%U/"),
        "comment": "Round trips of NAS Cluster GUI",
        "browseable": "no",
        "read only": "no",
        "guest ok": "no",
        "valid users": PROBE_ACCOUNT,
        "max connections": "0",
        **dict.fromkeys((*neutral, *scripts, "vfs objects"), ""),
    }


def store_hidden_share_step(node: str, name: str, parameters: Mapping[str, str]) -> Step:
    step = Step(
        _("Store {name} in Samba's registry").format(name=name), node, store_share_command(name, parameters), DRIVER
    )
    expected = _("Samba has the share {name} as shown").format(name=name)
    return step.with_postconditions(command_succeeds(expected, shell(_SHARE_COUNT, name), expected_output="1"))


def remove_hidden_share_step(node: str, name: str) -> Step:
    title = _("Remove {name} from Samba's registry").format(name=name)
    expected = _("Samba no longer has the share {name}").format(name=name)
    is_gone = command_succeeds(expected, shell(_SHARE_COUNT, name), expected_output="0")
    return Step(title, node, store_share_command(name, None), DRIVER).with_postconditions(is_gone)


def remove_probe_share_steps(node: ShareNode) -> Iterator[Step]:
    return (remove_hidden_share_step(node.name, name) for name in node.probe_shares)
