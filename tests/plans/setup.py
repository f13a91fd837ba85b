"""Example plans that set up and extend a cluster."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.description import StorageDescription
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import build_plan
from tests.support.node_addition import addition_plan
from tests.support.setup_facts import (
    ALL_SERVICES,
    OFFICE,
    completed_facts,
    failover_facts,
    fresh_facts,
    with_thin_support,
)


def examples() -> Iterator[Plan]:
    yield plan_setup(fresh_facts(ALL_SERVICES))
    yield plan_setup(completed_facts(but="nas4"))
    facts = fresh_facts()
    restricted = replace(facts.description, storage=StorageDescription(client_networks=("10.0.5.0/24",)))
    yield plan_setup(replace(facts, description=restricted))
    yield plan_setup(with_thin_support(facts))
    yield plan_setup(with_thin_support(fresh_facts(OFFICE)))
    yield plan_setup(failover_facts())
    yield addition_plan()
    if follow_up := addition_plan(has_backup=True).follow_up_recipe:
        yield build_plan(follow_up)
