"""Read the facts for a UPS setup. Runs in worker threads."""

from functools import partial

from nasclustergui.cluster.power.read import read_shutdown_facts
from nasclustergui.cluster.power.ups.model import UpsFacts
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses
from nasclustergui.machines.packages import lacks_apt, read_packages
from nasclustergui.machines.ups import read_nut_states
from nasclustergui.session.session import Session


def read_ups_facts(session: Session, job: Job) -> UpsFacts:
    session.plan_input_readers[UpsFacts] = lambda _old, replanner: read_ups_facts(session, replanner.job)
    cluster = read_shutdown_facts(session, job)
    nodes = {name: session.nodes[name] for name in session.nodes}
    packages = gather_outcomes({name: partial(read_packages, node, ()) for name, node in nodes.items()}, job)
    return UpsFacts(
        cluster,
        nut=read_nut_states(nodes.values(), job),
        firewalls=read_firewalls(nodes, job),
        addresses=read_source_addresses(nodes, job),
        nodes_without_apt=tuple(name for name, facts in packages.items() if lacks_apt(facts)),
    )
