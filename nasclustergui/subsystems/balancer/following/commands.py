"""The files of a follower, and the commands that start and remove it."""

import json

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.programs.catalog import BACKEND_SYNC_AGENT
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.balancer.following.model import ServiceFollowerSettings

(PROGRAM_FOLDER,) = BACKEND_SYNC_AGENT.paths

_START = load_script("balancer", "start_follower.sh")
_STOP = 'systemctl disable -q --now "nascluster-follow@$1.service"'
_RELEASE = f'python3 -B {PROGRAM_FOLDER}/follower.py release "$1"'
_FORGET = 'rm -f -- "/etc/nascluster-follow/$1.json"'


def unit_name(balancer: str) -> str:
    return f"nascluster-follow@{balancer}.service"


def start(balancer: str, settings: ServiceFollowerSettings, *, replace_added_servers: bool) -> Command:
    script = f"{_STOP} && {_RELEASE} || exit\n{_START}" if replace_added_servers else _START
    return shell(with_replace_file(script), balancer, json.dumps(to_json_data(settings)), timeout=60.0)


def remove(balancer: str, *, restore_servers: bool) -> Command:
    """Stop the follower. `restore_servers` requires that HAProxy is running and has the load balancer."""
    script = (_STOP, _RELEASE, _FORGET) if restore_servers else (_STOP, _FORGET)
    return shell(" && ".join(script), balancer, timeout=60.0)
