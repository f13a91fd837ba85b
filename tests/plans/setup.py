"""Example plans that set up and extend a cluster."""

from collections.abc import Iterator

from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.core.plan import Plan
from tests.support.setup_facts import ALL_SERVICES, completed_facts, fresh_facts


def examples() -> Iterator[Plan]:
    yield plan_setup(fresh_facts(ALL_SERVICES))
    yield plan_setup(completed_facts(but="nas4"))
