"""What the commands on keys need, whichever store they work on."""

from argparse import Namespace
from collections.abc import Callable
from dataclasses import dataclass

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.plan import Plan
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.session.session import Session


@dataclass(frozen=True)
class KeyCommandContext:
    """One invocation of a command such as `etcd get` or `consul kv get`."""

    session: Session
    options: Namespace
    location: StoreIdentity
    keyspace: Callable[[], KeySpace]

    @property
    def cluster_name(self) -> str:
        return self.session.profile.name

    def run_query[T](self, title: str, query: Callable[..., T], *args: object) -> T:
        """Call `query(keyspace, *args, job)` in a job and return its result."""
        return run_without_progress(title, lambda job: query(self.keyspace(), *args, job))

    def run(self, plan: Plan) -> Exit:
        return run_plan_command(self.session, plan, self.options)


KeyHandler = Callable[[KeyCommandContext, Namespace], Exit]
