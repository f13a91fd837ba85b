"""Changes. Pure: from a State to a Plan."""

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Consequence, Plan, Step


def silence(node: str) -> Step:
    """Stop the bell of a node."""
    return Step(
        f"Silence the bell of {node}", node, Command(("bell", "stop")), "toy", undo_command=Command(("bell", "ring"))
    )


def plan_silence(node: str, cluster: str) -> Plan:
    """Stop it, and nothing else."""
    consequence = Consequence(Severity.INFO, f"The bell of {node} is silent")
    return Plan(f"Silence {node}", cluster, (silence(node),), (consequence,), undo_text="Let it ring again.")
