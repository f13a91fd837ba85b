"""Render NUT's configuration and the script that shuts a node down on low battery."""

import re
import shlex
from collections.abc import Mapping
from itertools import pairwise

from nasclustergui.cluster.power.model import PowerFacts
from nasclustergui.cluster.power.tasks import power_tasks, task_arguments, task_script
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsLogin, UpsSettings
from nasclustergui.cluster.power.ups.timetable import PRIMARY_DELAY
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import resource_text
from nasclustergui.core.secret import Secret
from nasclustergui.subsystem.power import PowerStage

UPS_NAME = "ups"
PRIMARY_USER = "nascluster-primary"
SECONDARY_USER = "nascluster-secondary"
SCRIPT_DIRECTORY = "/usr/local/lib/nascluster-ups"
DRIVER_COPY = f"{SCRIPT_DIRECTORY}/ups.conf"  # On all nodes, so that it survives the node with the UPS
_SHUTDOWN_SCRIPT = f"{SCRIPT_DIRECTORY}/shutdown.sh"
_MONITOR_FILE = "/etc/nut/upsmon.conf"
_USERS_FILE = "/etc/nut/upsd.users"
SETTINGS_FILES = (_MONITOR_FILE, _USERS_FILE, _SHUTDOWN_SCRIPT, DRIVER_COPY)
_STAGE_SECONDS = {
    PowerStage.AUTOMATION: 10,
    PowerStage.CLIENT_ACCESS: 20,
    PowerStage.CONTAINERS: 35,
    PowerStage.MOUNTS: 15,
    PowerStage.METADATA: 10,
    PowerStage.STORAGE: 15,
    PowerStage.COORDINATION: 10,
}
_NAME = r"\w[\w.-]*"


def stage_seconds(facts: PowerFacts) -> dict[PowerStage, int]:
    """Return the time that all nodes allow for each stage that is in use."""
    keys = {key for node in facts.nodes.values() for key in (*node.running, *node.records)}
    return {task.stage: _STAGE_SECONDS[task.stage] for task in power_tasks(facts.profile) if task.key in keys}


def shutdown_files(
    facts: PowerFacts, node: str, *, is_primary: bool, reserved: Mapping[PowerStage, int] | None = None
) -> dict[str, str]:
    """Return the scripts by path. They include the tasks of services that the cluster does not have yet."""
    tasks = [task for task in power_tasks(facts.profile) if task.runs_on(node)]
    reserved = reserved or stage_seconds(facts)
    lines: list[str] = [resource_text("power", "ups_shutdown.sh")]
    elapsed = 0
    for stage, limit in _STAGE_SECONDS.items():
        lines += [shlex.join(("stop", str(limit), *task_arguments(task))) for task in tasks if task.stage is stage]
        elapsed += reserved.get(stage, 0)
        lines.append(f"wait_until {elapsed}")
    if is_primary:
        lines.append(f"sleep {PRIMARY_DELAY}")
    files = {f"{SCRIPT_DIRECTORY}/{task.key}.sh": task_script(task) for task in tasks}
    return files | {_SHUTDOWN_SCRIPT: "\n".join(lines) + "\n"}


def monitor_settings() -> list[str]:
    """Return upsmon.conf without its MONITOR line. The script gets its own unit, since upsmon's ends with upsmon."""
    shutdown = f"systemd-run --unit=nascluster-ups-shutdown --collect /bin/sh {_SHUTDOWN_SCRIPT}"
    return [
        "MINSUPPLIES 1",
        f'SHUTDOWNCMD "{shutdown} || systemctl poweroff"',
        "POWERDOWNFLAG /etc/killpower",
        "POLLFREQ 2",
        "POLLFREQALERT 1",
        "HOSTSYNC 5",
        "DEADTIME 16",
        "FINALDELAY 0",
    ]


def monitor_line(login: UpsLogin) -> Secret:
    """Raises InvalidInput."""
    address = rf"{_NAME}@({_NAME}|\[[0-9A-Fa-f:]+\])(:\d{{1,5}})?"
    _require(address, login.address, "server", _("Enter the UPS as UPS@HOST, such as ups@192.0.2.5."))
    _require(_NAME, login.user, "user", _("Enter the name of a user on the NUT server."))
    # upsmon sends the password to the server without quoting it.
    text = _("Enter a password of ASCII characters without spaces, quotation marks, backslashes, # and =.")
    _require(r'((?!["\\#=])[!-~])+', login.password.reveal(), "password", text)
    role = "master" if login.is_primary else "slave"  # All versions of NUT accept these words.
    return Secret(f"MONITOR {login.address} 1 {login.user} {login.password.reveal()} {role}")


def driver_settings(spec: AttachedUpsSpec) -> list[str]:
    """Return the lines of ups.conf. Raises InvalidInput."""
    _require(_NAME, spec.driver, "driver", _("Enter the name of a NUT driver, such as usbhid-ups."))
    _require(r"[\w./:@-]+", spec.port, "port", _("Enter the driver's port, such as auto or /dev/ttyS0."))
    lines = ["maxretry = 3", f"[{UPS_NAME}]", f"driver = {spec.driver}", f"port = {spec.port}"]
    for option in spec.options:
        _require(rf"{_NAME}(=[\w./:@,*+-]+)?", option, "options", _("Enter each setting as NAME or NAME=VALUE."))
        if re.match(r"[^=]*(password|community)", option, re.IGNORECASE):
            text = _("A driver that needs a password must be set up by hand, on a NUT server outside the cluster.")
            raise InvalidInput(text, field="options")
        lines.append(option.replace("=", " = "))
    return lines


def server_users(spec: AttachedUpsSpec) -> Secret:
    return Secret(
        f"[{PRIMARY_USER}]\npassword = {spec.primary_password.reveal()}\nupsmon master\n"
        f"[{SECONDARY_USER}]\npassword = {spec.secondary_password.reveal()}\nupsmon slave"
    )


def parse_ups_settings(node: str, texts: Mapping[str, str]) -> UpsSettings:
    """Parse the `SETTINGS_FILES` of a protected node, which may be the server. Raises InvalidInput."""
    ends = re.findall(r"(?m)^wait_until (\d+)$", texts.get(_SHUTDOWN_SCRIPT, ""))
    login = _parse_secondary_login(texts)
    if login is None or len(ends) != len(_STAGE_SECONDS):
        text = _("The UPS configuration on {node} is incomplete.").format(node=node)
        raise InvalidInput(text, hint=_("Set up the UPS again."))
    seconds = (end - start for start, end in pairwise((0, *map(int, ends))))
    return UpsSettings(login, dict(zip(_STAGE_SECONDS, seconds, strict=True)), texts.get(DRIVER_COPY, ""))


def _parse_secondary_login(texts: Mapping[str, str]) -> UpsLogin | None:
    monitor = re.search(r"(?m)^MONITOR (\S+) 1 (\S+) (\S+) (master|slave)$", texts.get(_MONITOR_FILE, ""))
    if monitor is None:
        return None
    address, user, password, role = monitor.groups()
    if role == "slave":
        return UpsLogin(address, user, Secret(password))
    secondary = re.search(rf"\[{SECONDARY_USER}\]\npassword = (\S+)", texts.get(_USERS_FILE, ""))
    return UpsLogin(address, SECONDARY_USER, Secret(secondary[1])) if secondary else None


def parse_driver_settings(node: str, text: str) -> AttachedUpsSpec:
    """Reverse `driver_settings`, with new passwords. Raises InvalidInput."""
    section = re.search(r"(?s)\ndriver = (\S+)\nport = (\S+)(.*)", text)
    if section is None:
        raise InvalidInput(_("{file} names no driver and port.").format(file=DRIVER_COPY))
    driver, port, options = section.groups()
    return AttachedUpsSpec(node, driver, port, options=tuple(options.replace(" = ", "=").split()))


def _require(pattern: str, value: str, field: str, message: str) -> None:
    if not re.fullmatch(pattern, value, re.ASCII):
        raise InvalidInput(message, field=field)
