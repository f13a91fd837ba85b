"""Refuses a plan before its first step if a later one would find that a node's Python is too old."""

from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan
from nasclustergui.remote.python_version import PythonTooOld, required_python

if TYPE_CHECKING:
    from nasclustergui.remote.node import Nodes


def require_python_for_plan(nodes: Nodes, plan: Plan, job: Job) -> None:
    """Raise PythonTooOld. A node that cannot be asked now is checked when its step runs."""
    commands: dict[str, Command] = {}
    for step in plan.steps:
        if step.node and required_python(step.command):
            commands.setdefault(step.node, step.command)
    online = nodes.online_names() if commands else ()
    checks = {name: partial(nodes[name].require_python, commands[name]) for name in commands if name in online}
    for outcome in gather_outcomes(checks, job).values():
        if isinstance(outcome, PythonTooOld):
            raise outcome
