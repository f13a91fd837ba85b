"""Commands and plan steps that inspect, install and remove the heartbeat service.

The heartbeat is a systemd service on each node that keeps the node registered in etcd or Consul, under a lease.
A step's `background_task` names what the store's driver waits for after the command.
"""

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import NasError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import (
    command_succeeds,
    verified_by_task_waiter,
)
from nasclustergui.core.resources import load_script
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.files import replace_file_step, with_backups
from nasclustergui.machines.heartbeat import files
from nasclustergui.machines.heartbeat.files import SCRIPT_PATH, SETTINGS_PATH, UNIT, UNIT_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatSettings, HeartbeatStatus
from nasclustergui.machines.scripts import parse_tagged_lines, shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.remote.node import Node, Nodes

PASSWORD_VARIABLE = "ETCDCTL_PASSWORD"
TOKEN_VARIABLE = "CONSUL_HTTP_TOKEN"
_COMMAND_NOT_FOUND = 127
_AUTH_ERROR = re.compile(r"etcdserver: (?:authentication failed[^\"\n]*|permission denied|user name is empty)")

STATUS_SCRIPT = load_script("heartbeat", "status.sh")
# Precedes STATUS_SCRIPT, whose own digests are then ignored. The token never leaves the node.
CONSUL_STATUS_SCRIPT = r"""echo "@digests $(sha256sum "$5" "$1" "$2" 2>/dev/null | cut -d' ' -f1 | tr '\n' ' ')"
grep -sE '^[A-Z_]+=' "$6" | grep -v '^CONSUL_HTTP_TOKEN=' | sed 's/^/@setting /'
grep -qs '^CONSUL_HTTP_TOKEN=' "$6" && echo "@password yes"
"""

_REMOVED_FILES = " ".join(with_backups(UNIT_PATH, SETTINGS_PATH, "/etc/nascluster/etcd-*"))
# The log collector, Loki and Alloy keep their settings in the same folder.
REMOVE_SCRIPT = (
    f"rm -f {_REMOVED_FILES} {UNIT_PATH}.old {SETTINGS_PATH}*"
    f" && rm -rf {SCRIPT_PATH.rpartition('/')[0]} && {{ rmdir /etc/nascluster 2>/dev/null; systemctl daemon-reload; }}"
)
LOGIN_TEST_SCRIPT = load_script("heartbeat", "test_login.sh")


STATUS = shell(STATUS_SCRIPT, SCRIPT_PATH, UNIT_PATH, SETTINGS_PATH, UNIT, timeout=15.0)
CONSUL_STATUS = shell(
    CONSUL_STATUS_SCRIPT + STATUS_SCRIPT,
    files.CONSUL_SCRIPT_PATH,
    UNIT_PATH,
    SETTINGS_PATH,
    UNIT,
    files.STORE_MODULE_PATH,
    files.CONSUL_LOGIN_PATH,
    timeout=15.0,
)
REMOVE = Command(("sh", "-c", REMOVE_SCRIPT))  # delete the script, unit and settings


file_step = partial(replace_file_step, mode="644", backup_suffix=".old")


def write_settings_step(node: str, settings: HeartbeatSettings) -> Step:
    """Return the step that writes the settings file. The password is passed on standard input and never displayed."""
    login = settings.login
    return file_step(
        node,
        _("Write the heartbeat settings (readable by root only)"),
        SETTINGS_PATH,
        settings_text(settings),
        mode="600",
        secret=login.password.quoted(f"{PASSWORD_VARIABLE}=") if login.password and not login.keep_password else None,
        keep_lines=rf"/^{PASSWORD_VARIABLE}\b/" if login.keep_password else "",
    )


def settings_text(settings: HeartbeatSettings) -> str:
    """Return the settings file in shell syntax, without the password."""
    script = SCRIPT_PATH if settings.store is StoreKind.ETCD else files.CONSUL_SCRIPT_PATH
    return f"# Written by NAS Cluster GUI for {script}\n{_assignments(settings_values(settings))}"


def _assignments(values: Mapping[str, str]) -> str:
    return "".join(f"{name}={shlex.quote(value)}\n" for name, value in values.items())


def settings_values(settings: HeartbeatSettings) -> dict[str, str]:
    """Return the settings by name, without the password and empty values."""
    login = settings.login
    values = {
        "NODE_NAME": settings.name,
        "NODE_IP": settings.ip,
        "NODE_ROLE": settings.role,
        "HEARTBEAT_TTL": str(settings.ttl),
        "HEARTBEAT_STORE": "" if settings.store is StoreKind.ETCD else settings.store.value,
        "ETCDCTL_ENDPOINTS": ",".join(settings.endpoints),
        "ETCDCTL_CACERT": login.ca,
        "ETCDCTL_CERT": login.cert,
        "ETCDCTL_KEY": login.key,
        "ETCDCTL_USER": login.user,
    }
    return {name: value for name, value in values.items() if value}


def probe_login_error(node: Node, endpoints: Sequence[str], login: HeartbeatLogin, name: str, job: Job) -> str:
    """Test the login by reading the node's own etcd keys from the node.

    Return etcdctl's error message, or "" on success. Raises NodeError.
    """
    args = (
        ",".join(endpoints),
        login.ca,
        login.cert,
        login.key,
        login.user,
        name,
        "keep" if login.keep_password else "",
    )
    command = shell(LOGIN_TEST_SCRIPT, *args, SETTINGS_PATH, timeout=25.0, stdin=b"\n", secret=login.password)
    return parse_login_error(node.run(command, job))


def parse_login_error(result: Result) -> str:
    """Return etcdctl's error message from a login test, or "" if the login worked."""
    if result.status == 0:
        return ""
    if result.status == _COMMAND_NOT_FOUND:
        return "etcdctl: not found"
    if match := _AUTH_ERROR.search(result.stdout):  # one member may have logged the refusal while another timed out
        return match[0]
    lines = [line for line in result.stdout.splitlines() if line.strip() and not line.startswith("{")]
    return lines[-1].removeprefix("Error: ") if lines else _("exit status {status}").format(status=result.status)


def requires_user(login_error: str) -> bool:
    """Return whether a login error means that etcd is reachable but requires a (different) user."""
    return bool(
        re.search(r"permission denied|user name (is|not) (empty|found)|invalid user ID|authentication", login_error)
    )


def read_heartbeat(node: Node, job: Job) -> HeartbeatStatus:
    """Read the status of the heartbeat service. Raises NodeError or UnexpectedOutput."""
    status = parse_status(node.name, node.run(STATUS, job))
    return status if status.store is StoreKind.ETCD else parse_status(node.name, node.run(CONSUL_STATUS, job))


def read_heartbeats(nodes: Nodes, names: Iterable[str], job: Job) -> dict[str, HeartbeatStatus | NasError]:
    return gather_outcomes({name: partial(read_heartbeat, nodes[name]) for name in names}, job)


def parse_status(node: str, result: Result) -> HeartbeatStatus:
    tags = parse_tagged_lines(result)
    if not tags:
        text = _("{node}: cannot read the status of the heartbeat service").format(node=node)
        raise UnexpectedOutput(text, details=result.stderr[:2000])
    first = {tag: values[0] for tag, values in tags.items()}
    version_text = first.get("version")
    return HeartbeatStatus(
        version=None if version_text is None else _parse_count(version_text),
        files_up_to_date=files.are_up_to_date(tuple(first.get("digests", "").split())),
        active_state=first.get("active") or "inactive",
        enabled=first.get("enabled") == "enabled",
        started_at=float(first["since"]) if first.get("since", "").isdigit() else None,
        restarts=_parse_count(first.get("restarts", "")),
        settings=dict(_parse_setting(line) for line in tags.get("setting", ())),
        has_password="password" in tags,
        log_lines=tuple(tags.get("log", ())),
    )


def _parse_count(text: str) -> int:
    return int(text) if text.isdigit() else 0


def _parse_setting(line: str) -> tuple[str, str]:
    name, _equals, value = line.partition("=")
    try:
        return name, "".join(shlex.split(value))
    except ValueError:  # unterminated quote in a manually edited file
        return name, value


def install_steps(node: str, settings: HeartbeatSettings, status: HeartbeatStatus, ca: str = "") -> tuple[Step, ...]:
    """Return the steps that write the outdated files and start the service.

    `ca` is etcd's CA certificate in PEM format, if the node doesn't have it yet.
    """
    steps: list[Step] = []
    if status.store is not settings.store or not (status.files_up_to_date or status.is_newer_than_bundled):
        steps += _program_steps(node, settings.store)
    if ca:
        steps.append(file_step(node, _("Install etcd's CA certificate"), files.CA_PATH, ca))
    return (*steps, write_settings_step(node, settings), start_step(node, status.running, settings.store))


def _program_steps(node: str, store: StoreKind) -> Iterator[Step]:
    if store is StoreKind.CONSUL:
        for path, text in files.consul_files().items():
            yield file_step(node, _("Write {file}").format(file=path.rpartition("/")[2]), path, text)
    else:
        yield file_step(node, _("Install the heartbeat script"), SCRIPT_PATH, files.script_text(), mode="755")
        yield file_step(node, _("Install the heartbeat's systemd unit"), UNIT_PATH, files.unit_text())


def write_consul_login_step(node: str, values: Mapping[str, str], token: Secret | None, *, keep_token: bool) -> Step:
    """Return the step that writes how the node's services reach Consul. The token is passed on standard input."""
    path = files.CONSUL_LOGIN_PATH
    text = f"# Written by NAS Cluster GUI for its services on this node\n{_assignments(values)}"
    title = _("Write the Consul credentials (readable by root only)")
    secret = token.quoted(f"{TOKEN_VARIABLE}=") if token else None
    keep_lines = rf"/^{TOKEN_VARIABLE}\b/" if keep_token else ""
    return file_step(node, title, path, text, mode="600", secret=secret, keep_lines=keep_lines)


def delete_consul_login_step(node: str) -> Step:
    path = files.CONSUL_LOGIN_PATH
    command = Command(("rm", "-f", "--", *with_backups(path), f"{path}.old"))
    step = Step(
        title=_("Delete the Consul credentials"),
        node=node,
        command=command,
        driver="nodes",
        risk=Risk.CAUTION,
        undo_text=_("Undo: reinstall the heartbeat"),
    )
    return step.with_postconditions(
        command_succeeds(_("The Consul credentials are deleted"), Command(("test", "!", "-e", path)))
    )


def start_step(node: str, was_running: bool = False, store: StoreKind = StoreKind.ETCD) -> Step:
    """Return the step that starts the service and waits until the node's keys are in the store."""
    title = _("Start the heartbeat and wait until {node} is registered").format(node=node)
    undo = None if was_running else UnitVerb.DISABLE_NOW
    undo_text = _("The heartbeat keeps running") if was_running else _("Undo: stop it")
    step = unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, UNIT, undo=undo, undo_text=undo_text, driver=store.value)
    step = replace(step, background_task="node_registered", driver_args={"name": node})
    registered = verified_by_task_waiter(_("{node} is registered in {store}").format(node=node, store=store.label))
    return step.with_postconditions(registered)


def removal_steps(node: str, store: StoreKind = StoreKind.ETCD) -> tuple[Step, ...]:
    stop_title = _("Stop the heartbeat on {node}").format(node=node)
    undo_text = _("Undo: start it")
    delete_title = _("Delete the heartbeat's script, unit and settings")
    reinstall_text = _("Undo: reinstall the heartbeat")
    # The service deletes its own keys when it stops.
    stop_step = unit_step(
        node,
        stop_title,
        UnitVerb.DISABLE_NOW,
        UNIT,
        undo=UnitVerb.ENABLE_NOW,
        undo_text=undo_text,
        risk=Risk.CAUTION,
        driver=store.value,
    )
    stop_step = replace(stop_step, background_task="node_unregistered", driver_args={"name": node})
    unregistered = verified_by_task_waiter(_("{node} is no longer registered").format(node=node))
    stop_step = stop_step.with_postconditions(unregistered)
    nothing_left = shell('! ls -d -- "$@" 2>/dev/null | grep .', SCRIPT_PATH, UNIT_PATH, SETTINGS_PATH)
    deleted = command_succeeds(_("The heartbeat's files are deleted"), nothing_left)
    delete_step = Step(
        title=delete_title, node=node, command=REMOVE, driver="nodes", risk=Risk.CAUTION, undo_text=reinstall_text
    )
    return stop_step, delete_step.with_postconditions(deleted)
