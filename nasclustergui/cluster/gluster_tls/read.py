"""Read what turning TLS on or off depends on. Runs in worker threads."""

from dataclasses import dataclass
from functools import partial
from itertools import chain

from nasclustergui.cluster.gluster_tls.restart import DAEMONS_TASK, affected_tasks
from nasclustergui.cluster.power.model import ShutdownFacts
from nasclustergui.cluster.power.read import read_shutdown_facts
from nasclustergui.core.gluster_switches import TRUE_VALUES
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.tls.node_steps import handshakes_command
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey, read_tls_survey

_READ_VOLUMES = (
    f"grep -chisxE 'server.ssl=({'|'.join(TRUE_VALUES)})' /var/lib/glusterd/vols/*/info | sed 's/^/@tls /'; echo @end"
)


@dataclass(frozen=True)
class GlusterTlsFacts:
    """The input of the plans.

    Attributes:
        unrestarted_nodes: Those that require TLS and have a good certificate, but run a daemon that does not use it.
        volume_encryption: Whether glusterd's files have volumes with TLS (True), and volumes without (False).
    """

    cluster: ShutdownFacts
    tls: TlsSurvey
    unrestarted_nodes: frozenset[str] = frozenset()
    volume_encryption: frozenset[bool] = frozenset()


def read_gluster_tls_facts(session: Session, job: Job) -> GlusterTlsFacts:
    session.require_manager(GLUSTER)
    session.plan_input_readers[GlusterTlsFacts] = lambda _old, replanner: read_gluster_tls_facts(session, replanner.job)
    cluster = read_shutdown_facts(session, job, affected_tasks(session.profile))
    nodes = {name: session.nodes[name] for name in cluster.power.nodes}
    tls = read_tls_survey(nodes, session.profile, job)
    tasks = {
        name: partial(nodes[name].run, handshakes_command())
        for name in tls.requiring_nodes
        if DAEMONS_TASK in cluster.power.nodes[name].running and not tls.nodes[name].fault
    }
    results = gather_or_raise(tasks, job)
    stored = gather_or_raise({name: partial(_read_volume_encryption, node) for name, node in nodes.items()}, job)
    return GlusterTlsFacts(
        cluster,
        tls,
        unrestarted_nodes=frozenset(name for name, result in results.items() if result.status),
        volume_encryption=frozenset(chain.from_iterable(stored.values())),
    )


def _read_volume_encryption(node: Node, job: Job) -> list[bool]:
    return [count != "0" for count in run_tagged_script(node, job, _READ_VOLUMES).get("tls", ())]
