"""The steps that make a node an etcd member or remove it: on the node, in etcd and in the profile."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled, verified_by_task_waiter
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.machines.files import (
    replace_file_command,
    with_replace_file,
)
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.machines.heartbeat.files import UNIT as HEARTBEAT_UNIT
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystems.etcd.commands import format_id, members, on_node
from nasclustergui.subsystems.etcd.members.checks import (
    MembersUnchanged,
)
from nasclustergui.subsystems.etcd.members.plans import membership_step
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.checks import NotVoting, QuorumRemains
from nasclustergui.subsystems.etcd.node_roles.model import FileUpload, PromotionCandidate
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE, EtcdSettings, format_environment_file
from nasclustergui.subsystems.etcd.planning import etcd_step

ETCD_UNIT = "etcd.service"
BACKUP_SUFFIX = ".before-nascluster"  # appended to replaced files and directories
_STOP_TIMEOUT = 120.0  # seconds; etcd transfers leadership before it stops

# The arguments of these scripts are $0, $1 and so on. A repeated promotion keeps the first backup.
_WRITE_SETTINGS_SCRIPT = with_replace_file(
    'cp -pn -- "$0" "$0.before-nascluster" 2> /dev/null; replace_file --backup none "$0" printf "%s\\n" "$@"'
)
_RESTORE_SETTINGS_SCRIPT = (
    'mv -fT -- "$0" "$0.as-manager"; [ ! -e "$0.before-nascluster" ] || mv -fT -- "$0.before-nascluster" "$0"'
)
_DISABLE_SCRIPT = 'systemctl disable --now "$0" && { systemctl reset-failed "$0" 2> /dev/null || true; }'
_IS_DISABLED_SCRIPT = '! systemctl is-active "$0" && [ "$(systemctl is-enabled "$0")" != enabled ]'
_SET_VARIABLE_SCRIPT = with_replace_file(
    'replace_file --backup none "$2" sed "s|^$0=.*|$0=$1|" "$2" && systemctl reload-or-restart "$3"'
)


def _shell(script: str, *arguments: str, timeout: float = 30.0) -> Command:
    return Command(("sh", "-c", script, *arguments), timeout=timeout)


# ---- Steps on the node


def install_etcd(node: str, version: str) -> Step:
    """Install etcd from the node's package sources. The next step stops the instance that the package starts."""
    undo_text = _("Undo: apt-get remove etcd-server")
    step = install_step(node, [f"etcd-server={version}"])
    return replace(step, title=_("Install etcd"), undo_text=undo_text, risk=Risk.CAUTION)


def stop_etcd(node: str) -> Step:
    """Stop and disable etcd. A removed member has already exited, which systemd records as a failure."""
    title = _("Stop and disable etcd")
    command = _shell(_DISABLE_SCRIPT, ETCD_UNIT, timeout=_STOP_TIMEOUT)
    stop_step = etcd_step(
        title, command, _("Reversible"), risk=Risk.CAUTION, preconditions=[NotVoting(node)], node=node
    )
    return stop_step.with_postconditions(
        command_succeeds(_("etcd is stopped and does not start at boot"), _shell(_IS_DISABLED_SCRIPT, ETCD_UNIT))
    )


def move_data_aside(node: str, data_dir: str, user: str, timestamp: float) -> Step:
    """Rename the data directory and create an empty one. The given Unix time becomes part of the new name."""
    backup_dir = f"{data_dir}{BACKUP_SUFFIX}-{time.strftime('%Y%m%d-%H%M%S', time.localtime(timestamp))}"
    command = on_node.move_data_aside(data_dir, backup_dir, user)
    undo_command = on_node.restore_data(data_dir, backup_dir)
    rename = etcd_step(
        title=_("Rename the etcd data directory"),
        command=command,
        undo_text=_("Reversible"),
        undo_command=undo_command,
        risk=Risk.CAUTION,
        preconditions=[NotVoting(node)],
        node=node,
    )
    no_data = Command(("test", "!", "-e", f"{data_dir}/member"))
    return rename.with_postconditions(
        command_succeeds(_("{path} contains no member data").format(path=data_dir), no_data)
    )


def create_data_dir(node: str, data_dir: str, user: str) -> Step:
    arguments = ("install", "-d", "-m", "0700", "-o", user, "--", data_dir)
    return etcd_step(_("Create the data directory"), Command(arguments), node=node)


def upload_file(node: str, upload: FileUpload, user: str) -> Step:
    """Upload a file. A key is readable only by etcd, and its contents are never shown or logged."""
    mode = "0600" if upload.is_secret else "0644"
    command = replace_file_command(
        upload.path, upload.content, mode=mode, owner=user, backup_suffix=BACKUP_SUFFIX, follow_link=False
    )
    return etcd_step(upload.title, command, _("An existing file is kept as a backup"), node=node)


def grant_file_access(node: str, paths: Sequence[str], user: str) -> Iterator[Step]:
    """Give etcd's group access to files and directories that belong to root's group."""
    yield etcd_step(_("Assign the certificates to etcd's group"), Command(("chgrp", "--", user, *paths)), node=node)
    yield etcd_step(
        _("Make the certificates readable by etcd's group"), Command(("chmod", "g+rX", "--", *paths)), node=node
    )


def write_settings(node: str, settings: EtcdSettings) -> Step:
    command = _shell(_WRITE_SETTINGS_SCRIPT, ENVIRONMENT_FILE, *format_environment_file(settings))
    undo = _shell(_RESTORE_SETTINGS_SCRIPT, ENVIRONMENT_FILE)
    return etcd_step(_("Write the etcd settings"), command, _("The old file is kept as a backup"), undo, node=node)


def restore_settings(node: str) -> Step:
    """Restore the settings from before the promotion, if there were any."""
    undo_text = _("The current settings are kept as {name}").format(name="etcd.as-manager")
    return etcd_step(
        _("Restore the previous settings"), _shell(_RESTORE_SETTINGS_SCRIPT, ENVIRONMENT_FILE), undo_text, node=node
    )


def start_etcd(node: str, peer_url: str) -> Step:
    command = unit_command(UnitVerb.ENABLE_NOW, ETCD_UNIT, wait=False)
    undo = unit_command(UnitVerb.DISABLE_NOW, ETCD_UNIT)
    title = _("Start etcd and wait until it has caught up")
    args = {"node": node, "peer_url": peer_url}
    start_step = etcd_step(
        title, command, _("Reversible"), undo, driver_args=args, background_task="roles.joined", node=node
    )
    caught_up = verified_by_task_waiter(_("etcd on {node} has caught up with the leader").format(node=node))
    return start_step.with_postconditions(caught_up, unit_is_enabled(ETCD_UNIT))


# ---- Steps in etcd


def add_learner(candidate: PromotionCandidate) -> Step:
    urls = candidate.settings["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")
    title = _("Add {node} as a learner").format(node=candidate.node)
    command = members.member_add(candidate.node, urls, learner=True)
    undo_command = members.member_remove_by_url(candidate.peer_url)
    return membership_step(candidate.state, title, command, _("Reversible"), undo_command, Risk.CAUTION)


def promote_learner(candidate: PromotionCandidate) -> Step:
    member = candidate.member
    url = candidate.peer_url
    command = members.member_promote(member.id) if member is not None else members.member_promote_by_url(url)
    title = _("Promote {node} to voting member").format(node=candidate.node)
    undo_text = _("Undo: demote the node")
    args = {"node": candidate.node, "peer_url": url}
    return etcd_step(title, command, undo_text, risk=Risk.CAUTION, driver_args=args, background_task="roles.voting")


def transfer_leadership(leader: Member, successor: Member) -> Step:
    title = _("Transfer leadership from {node} to {other}").format(other=successor.label, node=leader.label)
    return etcd_step(title, members.move_leader(successor.id), _("Reversible"))


def remove_member(member: Member, state: EtcdState | None, risk: Risk) -> Step:
    """Remove the member, provided that quorum remains. `state` is None if the plan itself changes the member list."""
    title = _("Remove {node} from etcd").format(node=member.label)
    undo_text = _("Undo: promote the node again")
    preconditions = [*([MembersUnchanged.since(state)] if state else ()), QuorumRemains(format_id(member.id))]
    return etcd_step(title, members.member_remove(member.id), undo_text, risk=risk, preconditions=preconditions)


# ---- Steps for the registered role and the profile


def set_heartbeat_role(node: str, role: str) -> Step:
    """Change the role in the settings of the heartbeat service, which then registers it."""
    title = _("Set the role in the heartbeat of {node} to {role}").format(node=node, role=role)
    command = _shell(_SET_VARIABLE_SCRIPT, "NODE_ROLE", role, SETTINGS_PATH, HEARTBEAT_UNIT)
    args = {"node": node, "role": role}
    change = etcd_step(title, command, _("Reversible"), driver_args=args, background_task="roles.registered", node=node)
    return change.with_postconditions(
        verified_by_task_waiter(_("{node} is registered as {role}").format(node=node, role=role))
    )


def set_heartbeat_endpoints(node: str, urls: Sequence[str]) -> Step:
    title = _("Point the heartbeat of {node} to the other members").format(node=node)
    command = _shell(_SET_VARIABLE_SCRIPT, "ETCDCTL_ENDPOINTS", ",".join(urls), SETTINGS_PATH, HEARTBEAT_UNIT)
    return etcd_step(title, command, node=node)


def put_role_key(node: str, role: str) -> Step:
    """Write the role key directly, keeping its lease, for a node without the application's heartbeat service."""
    command = Command(("etcdctl", "put", "--ignore-lease", "--", f"{NODES_PREFIX}{node}/role", role), needs_root=False)
    return etcd_step(_("Register {node} as {role}").format(node=node, role=role), command, _("Reversible"))


def change_profile_endpoint(url: str, *, add: bool) -> Step:
    title = (
        _("Add the etcd endpoint {url} to the profile") if add else _("Remove the etcd endpoint {url} from the profile")
    )
    return _profile_step(title.format(url=url), "endpoint", "add" if add else "remove", url)


def set_profile_role(node: str, role: str) -> Step:
    title = _("Set the role of {node} to {role} in the profile").format(node=node, role=role)
    return _profile_step(title, "role", node, role)


def _profile_step(title: str, *arguments: str) -> Step:
    return profile_step(title, *arguments, undo_text=_("Reversible"))
