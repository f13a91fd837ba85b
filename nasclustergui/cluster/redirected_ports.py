"""Load balancers whose ports another subsystem takes in the packet filter."""

from collections.abc import Iterable

from nasclustergui.core.events import Problem
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.subsystem import BALANCER


def redirected_port_problems(state: ClusterState) -> Iterable[Problem]:
    balancer_state = state.state_of(BALANCER)
    if balancer_state is None:
        return ()
    from nasclustergui.subsystems.balancer.redirects import redirect_problems  # Only if the cluster has HAProxy.

    redirects = [
        redirect
        for subsystem, subsystem_state in state.subsystem_states
        for redirect in subsystem.port_redirects(subsystem_state)
    ]
    return redirect_problems(balancer_state, redirects) if redirects else ()
