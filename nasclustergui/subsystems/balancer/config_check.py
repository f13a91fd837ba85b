"""Have HAProxy and keepalived check the files with which they would start next."""

import time
from functools import partial
from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.balancer import commands, vrrp_nodes
from nasclustergui.subsystems.balancer.model import BalancerState, ConfigError

CHECK_INTERVAL = 300.0  # For the files that a configuration refers to, such as certificates.
RECHECK_INTERVAL = 15.0  # While there is an error.


class _Verdict(NamedTuple):
    config: bytes
    expires_at: float
    reason: str


class ConfigCheck:
    """Checks a configuration when it has changed, and now and then."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._verdicts: dict[tuple[str, str], _Verdict] = {}

    def expire(self) -> None:
        self._verdicts = {}

    def find_errors(self, state: BalancerState, job: Job) -> tuple[ConfigError, ...]:
        configs = {(host.node, "HAProxy"): host.raw_config for host in state.configurable_hosts}
        configs |= {(node, "keepalived"): text for node, text in state.keepalived_configs.items() if text}
        now = time.monotonic()
        verdicts = {
            key: verdict
            for key, verdict in self._verdicts.items()
            if verdict.config == configs.get(key) and now < verdict.expires_at
        }
        due = {" ".join(key): key for key in configs if key not in verdicts}
        results = gather_outcomes({name: partial(self._check, *key) for name, key in due.items()}, job)
        for name, result in results.items():
            reason = result if isinstance(result, str) else ""
            expires_at = now + (CHECK_INTERVAL if result == "" else RECHECK_INTERVAL)
            verdicts[due[name]] = _Verdict(configs[due[name]], expires_at, reason)
        self._verdicts = verdicts
        return tuple(ConfigError(*key, verdict.reason) for key, verdict in sorted(verdicts.items()) if verdict.reason)

    def _check(self, node: str, service: str, job: Job) -> str:
        """Return why the service would reject its files, or ""."""
        is_haproxy = service == "HAProxy"
        command = commands.check_boot_config() if is_haproxy else vrrp_nodes.boot_config_check_command()
        result = self._nodes[node].run(command, job)
        if result.status != commands.EXIT_INVALID_CONFIG:
            return ""
        return commands.first_alert(result.stderr) if is_haproxy else result.stderr.strip().partition("\n")[0]
