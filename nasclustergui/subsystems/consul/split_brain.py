"""Keep plans from writing keys while Consul is split into separate clusters."""

import time
from collections.abc import Collection

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.keyvalue.txn import TXN_ARGV
from nasclustergui.subsystems.consul.agent_comparison import COMPARISON_INTERVAL, agents_in_other_cluster
from nasclustergui.subsystems.consul.commands import ELECT_ARGV, LOCK_ARGV
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.read import select_agent
from nasclustergui.subsystems.consul.wording import split_brain_advice, split_brain_text


def writes_keys(step: Step) -> bool:
    """Return whether the step writes keys, other than to clean up after its plan."""
    from nasclustergui.keyvalue.prefixes.plans import DELETE_COMMANDS, PROGRAM  # Imports yaml.

    commands = (TXN_ARGV[StoreKind.CONSUL], (PROGRAM, *DELETE_COMMANDS[StoreKind.CONSUL]), LOCK_ARGV, ELECT_ARGV)
    return not step.is_cleanup and any(step.command.argv[: len(prefix)] == prefix for prefix in commands)


def plan_consequence(state: ConsulState, plan: Plan) -> Consequence | None:
    if not state.split_brain_agents or not any(map(writes_keys, with_steps_of_chained_plans(plan).steps)):
        return None
    text = join_sentences(
        split_brain_text(state.queried_agent, state.split_brain_agents),
        _("The plan writes keys, so it will be refused before its first step."),
    )
    return Consequence(Severity.CRITICAL, _("Consul is split into separate clusters"), text)


class SplitBrainCheck:
    """Compares the agents' leaders, which needs neither a reading nor ACL rights.

    A passed check stays valid for a while, because an import has many steps.
    """

    def __init__(self) -> None:
        self._valid_until = 0.0

    def expire(self) -> None:
        self._valid_until = 0.0

    def require_single_cluster(self, client: ConsulClient, online_nodes: Collection[str], job: Job) -> None:
        """Raise InvalidInput if the agents on the online nodes belong to different clusters."""
        agents = {name for name in client.agent_names() if name in online_nodes}
        if len(agents) < 2 or time.monotonic() < self._valid_until:
            return
        agent, leader = select_agent(client, job)
        if not leader:  # The write reports that.
            return
        if others := agents_in_other_cluster(client, agents - {agent}, leader, job):
            raise InvalidInput(split_brain_text(agent, others), hint=split_brain_advice())
        self._valid_until = time.monotonic() + COMPARISON_INTERVAL
