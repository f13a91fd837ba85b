"""Read on which nodes the announcements work."""

from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.firewall.facts import read_firewalls
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.announcements.steps import CHECK_COMMAND


def read_announcer_facts(cluster: Cluster, job: Job) -> AnnouncerFacts:
    nodes = {name: cluster.nodes[name] for name in cluster.profile.share.nodes if name in cluster.nodes}
    results = gather_outcomes({name: partial(node.run, CHECK_COMMAND) for name, node in nodes.items()}, job)
    working = (name for name, result in results.items() if not isinstance(result, NasError) and not result.status)
    return AnnouncerFacts(tuple(working), read_firewalls(nodes, job))
