"""The steps that turn a node into an etcd member. Each runs on the node and can be repeated."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import TASK_WAITER_VERIFIER, command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.files import (
    replace_file_step,
)
from nasclustergui.machines.heartbeat import commands as heartbeat
from nasclustergui.machines.heartbeat.model import HeartbeatSettings, HeartbeatStatus
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.etcd.bootstrap.model import DROP_IN_PATH, MEMBER_TLS_FILES, TOKEN_PREFIX, EtcdNodeSpec
from nasclustergui.subsystems.etcd.commands.node_etcdctl import READ_REGISTERED_ROLE, etcdctl_script
from nasclustergui.subsystems.etcd.node_roles.probe import ETCD_USER
from nasclustergui.subsystems.etcd.node_roles.settings import (
    DEFAULT_DATA_DIR,
    ENVIRONMENT_FILE,
    EtcdSettings,
    format_environment_file,
)
from nasclustergui.subsystems.etcd.node_roles.steps import BACKUP_SUFFIX, ETCD_UNIT

READ_FIRST_LOCAL_KEY = "ETCDCTL_API=3 etcdctl --endpoints=http://localhost:2379 get '' --from-key --keys-only --limit=1"

# The packaged unit gives up if the address is not configured yet when it starts. network-online.target does not
# wait for an interface with “allow-hotplug”, which Debian's installer writes. The restarts cover further interfaces.
_DROP_IN = resource_text("etcd", "wait_for_network.conf")
# A member is ready only once the cluster has quorum, so starting it must not wait.
_START_SCRIPT = f"systemctl daemon-reload && systemctl enable --now --no-block {ETCD_UNIT}"
_HEALTH_SCRIPT = "etcdctl endpoint health"
_SHOW_JOURNAL = f"{{ journalctl -u {ETCD_UNIT} -n 12 -o cat --no-pager; printf '%s\\n' \"$1\" >&2; exit 1; }}"
_FIND_MEMBER = 'etcdctl member list | grep -F ", $1, "'
_ADD_LEARNER_SCRIPT = f"""add() {{ {_FIND_MEMBER} || etcdctl member add "$2" --learner --peer-urls="$1"; }}
retry add "$@"
"""
_PROMOTE_SCRIPT = f"""promote() {{
    member=$({_FIND_MEMBER}) || return 1
    [ "${{member##*, }}" = false ] || etcdctl member promote "${{member%%,*}}"
}}
retry promote "$2" || {_SHOW_JOURNAL}
"""
_REGISTRATION_TIMEOUT = 60.0


def disable_default_etcd(node: str) -> Step:
    """Stop the one-member cluster that the package starts, and rename its data. Fails if it has come into use."""
    refusal = _("etcd is in use on this node, so it was left as it is.")
    script = load_script("etcd", "disable_default.sh").replace("READ_FIRST_LOCAL_KEY", READ_FIRST_LOCAL_KEY)
    command = shell(
        script, DEFAULT_DATA_DIR, ENVIRONMENT_FILE, TOKEN_PREFIX, BACKUP_SUFFIX, ETCD_USER, refusal, timeout=150.0
    )
    is_empty = command_succeeds(
        _("{path} contains no member data").format(path=DEFAULT_DATA_DIR),
        Command(("test", "!", "-e", f"{DEFAULT_DATA_DIR}/member")),
    )
    return _step(_("Stop the package's default etcd and rename its data"), node, command).with_postconditions(is_empty)


def write_drop_in(node: str) -> Step:
    return replace_file_step(node, _("Make etcd wait for the network at boot"), DROP_IN_PATH, _DROP_IN)


def write_settings(node: str, settings: EtcdSettings) -> Step:
    text = "".join(f"{line}\n" for line in format_environment_file(settings))
    return replace_file_step(node, _("Write the etcd settings"), ENVIRONMENT_FILE, text)


def start_member(node: str) -> Step:
    command = shell(_START_SCRIPT, timeout=90.0)
    return _step(_("Enable and start etcd"), node, command).with_postconditions(unit_is_enabled(ETCD_UNIT))


def wait_until_healthy(spec: EtcdNodeSpec) -> Step:
    command = _etcdctl([spec.client_url], f"retry {_HEALTH_SCRIPT} || {_SHOW_JOURNAL}", _not_joined_text())
    healthy = command_succeeds(_("etcd has quorum"), _etcdctl([spec.client_url], _HEALTH_SCRIPT))
    return _step(_("Wait until etcd has quorum"), spec.name, command).with_postconditions(
        healthy, unit_is_active(ETCD_UNIT)
    )


def add_learner(spec: EtcdNodeSpec, endpoints: Sequence[str]) -> Step:
    command = _etcdctl(endpoints, _ADD_LEARNER_SCRIPT, spec.peer_url, spec.name)
    description = _("{node} is in etcd's member list").format(node=spec.name)
    listed = command_succeeds(description, _etcdctl(endpoints, _FIND_MEMBER, spec.peer_url))
    return _step(_("Add {node} as a learner").format(node=spec.name), spec.name, command).with_postconditions(listed)


def promote_learner(spec: EtcdNodeSpec, endpoints: Sequence[str]) -> Step:
    """Promote the learner as soon as etcd accepts that it has caught up."""
    command = _etcdctl(endpoints, _PROMOTE_SCRIPT, _not_joined_text(), spec.peer_url)
    description = _("{node} is a voting member").format(node=spec.name)
    votes = command_succeeds(description, _etcdctl(endpoints, f"{_FIND_MEMBER} | grep 'false$'", spec.peer_url))
    return _step(_("Promote {node} to voting member").format(node=spec.name), spec.name, command).with_postconditions(
        votes
    )


def install_heartbeat(settings: HeartbeatSettings, status: HeartbeatStatus) -> tuple[Step, ...]:
    """Install the heartbeat. The node checks its own registration, since the profile has no etcd yet."""
    *writes, start = heartbeat.install_steps(settings.name, settings, status)
    registered = command_succeeds(
        _("{node} is registered in etcd").format(node=settings.name),
        READ_REGISTERED_ROLE,
        expected_output=settings.role,
        timeout=_REGISTRATION_TIMEOUT,
    )
    conditions = tuple(
        registered if condition.verifier == TASK_WAITER_VERIFIER else condition for condition in start.postconditions
    )
    return (*writes, replace(start, driver="nodes", background_task="", driver_args={}, postconditions=conditions))


def _not_joined_text() -> str:
    return _("etcd has not joined the cluster. Check its log, the clocks, and that ports 2379 and 2380 are open.")


def _etcdctl(endpoints: Sequence[str], script: str, *arguments: str) -> Command:
    return etcdctl_script(script, *arguments, endpoints=endpoints, tls_files=MEMBER_TLS_FILES)


def _step(title: str, node: str, command: Command) -> Step:
    return Step(title=title, node=node, command=command, driver="nodes")
