"""Problems of load balancers that should follow a service, but do not."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.text import printable
from nasclustergui.subsystems.balancer.following.model import Follower, FollowerStatus, FollowSettings
from nasclustergui.subsystems.balancer.following.server_template import added_server_options
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode


def follower_fault(follower: Follower | None) -> str:
    """Return why the follower does not keep its load balancer up to date, or ""."""
    if follower is None:
        return _("The follower is not installed.")
    text = {
        FollowerStatus.OK: "",
        FollowerStatus.STARTING: _("The follower has not read the service yet."),
        FollowerStatus.STOPPED: _("The follower is not running."),
        FollowerStatus.STORE_FAILED: _("The service's instances cannot be read."),
        FollowerStatus.NO_INSTANCES: _("The service has no instance with a port, or the node may not read it."),
        FollowerStatus.UNRESOLVED: _("Instances are left out because their host names cannot be resolved."),
        FollowerStatus.NONE_UP: _("No instance is both healthy and up in HAProxy, so no server was taken out yet."),
        FollowerStatus.HAPROXY_FAILED: _("HAProxy has not accepted a change."),
    }[follower.status]
    return join_sentences(text, printable(follower.details))


def exclusion_note(state: BalancerState, balancer: str) -> str:
    """Return a sentence that names the servers that the followers have taken out, or ""."""
    excluded = {name for follower in state.followers if follower.balancer == balancer for name in follower.excluded}
    settings = state.follow_settings(balancer)
    if not excluded or settings is None:
        return ""
    text = _("Not a healthy instance of service {service}: {servers}.")
    return text.format(service=settings.service, servers=", ".join(sorted(excluded)))


def following_problems(state: BalancerState) -> Iterator[Problem]:
    for name in dict.fromkeys(follower.balancer for follower in state.followers):
        settings = state.follow_settings(name)
        if settings is not None and settings.uses_former_store(state.cluster_store):
            yield _former_store_problem(name, settings)
        hosts = (host for host in state.usable_hosts if host.running)
        faults = {host.node: fault for host in hosts if (fault := _fault_on(host, name, settings))}
        if not faults:
            continue
        title = _("Load balancer {balancer} is not following its service on {nodes}")
        advice = (
            _("Check the log on that node: journalctl -u nascluster-follow@{balancer}").format(balancer=name),
            _("If HAProxy refuses to add a server at runtime, add that server to the load balancer."),
            _("To repair or update the follower, let the load balancer follow the service again."),
        )
        yield Problem(
            key=f"balancer/follower/{name}",
            severity=Severity.WARN,
            title=title.format(balancer=name, nodes=", ".join(faults)),
            text=join_sentences(*dict.fromkeys(faults.values())),
            todo=advice,
            action=_follow_action(name),
            subject=name,
        )


def _former_store_problem(balancer: str, settings: FollowSettings) -> Problem:
    names = {"balancer": balancer, "service": settings.service, "store": settings.store.label}
    return Problem(
        key=f"balancer/follower-store/{balancer}",
        severity=Severity.WARN,
        title=_("Load balancer {balancer} still follows a service in {store}").format(**names),
        text=_("The cluster has switched to the other store, and registered services do not move with its keys."),
        todo=(
            _("Register {service} in the new store, and follow it there.").format(**names),
            _("To keep the service in {store}, follow it there again.").format(**names),
        ),
        action=_follow_action(balancer),
        subject=balancer,
    )


def _follow_action(balancer: str) -> Action:
    return Action("balancer.follow", balancer, _("Follow a service…"))


def _fault_on(host: HaproxyNode, balancer: str, expected: FollowSettings | None) -> str:
    follower = host.follower(balancer)
    if follower is None or follower.status is not FollowerStatus.OK:
        return follower_fault(follower)
    if expected is None or follower.settings != expected:
        return _("The followers on the HAProxy nodes have different settings.")
    try:
        is_current = expected.server_options == added_server_options(host.text, balancer)
    except InvalidInput as error:
        return str(error)
    return "" if is_current else _("The server options have changed, but added servers still get the old ones.")
