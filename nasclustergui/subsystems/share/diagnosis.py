"""Look for the cause of a failed probe."""

from collections.abc import Sequence

from nasclustergui.core.events import Problem
from nasclustergui.core.job import Job
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.domain.diagnosis import diagnose_domain
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState


def diagnose(
    state: ShareState, manager: ShareManager, cluster: Cluster, endpoints: Sequence[EndpointStatus], job: Job
) -> tuple[Problem, ...]:
    """Have the next poll run `testparm` and read the accounts and directories, from which the rules name the cause.

    A single reading, as for `status`, has all of that already. GlusterFS diagnoses the volume. Only the
    causes in a domain are returned.
    """
    if cluster.is_polling:
        manager.invalidate_cache()
        cluster.request_refresh("share")
    return tuple(diagnose_domain(state, cluster.nodes, endpoints, job))
