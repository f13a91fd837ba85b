"""Problems of load balancers that should follow a service, but do not."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.text import printable
from nasclustergui.subsystems.balancer.following.model import FollowerStatus, ServiceFollower, ServiceFollowerSettings
from nasclustergui.subsystems.balancer.following.server_template import added_server_options
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode


def follower_error_text(follower: ServiceFollower | None) -> str:
    """Return why the follower does not keep its load balancer up to date, or ""."""
    if follower is None:
        return _("The backend sync agent is not installed.")
    text = {
        FollowerStatus.OK: "",
        FollowerStatus.STARTING: _("The backend sync agent has not read the service's instances yet."),
        FollowerStatus.STOPPED: _("The backend sync agent is not running."),
        FollowerStatus.STORE_FAILED: _("The service's instances cannot be read."),
        FollowerStatus.NO_INSTANCES: _(
            "The service has no instance with a port, or the node lacks permission to read the service."
        ),
        FollowerStatus.UNRESOLVED: _("Instances are left out because their host names cannot be resolved."),
        FollowerStatus.NONE_UP: _(
            "No instance is both healthy and up in HAProxy, so no server has been taken out of rotation yet."
        ),
        FollowerStatus.HAPROXY_FAILED: _("HAProxy has not accepted a change."),
    }[follower.status]
    return join_sentences(text, printable(follower.details))


def exclusion_note(state: BalancerState, balancer: str) -> str:
    """Return a sentence that names the servers that the followers have taken out, or ""."""
    excluded = {
        name
        for follower in state.service_followers
        if follower.balancer == balancer
        for name in follower.excluded_servers
    }
    settings = state.service_follower_settings(balancer)
    if not excluded or settings is None:
        return ""
    text = _("Not a healthy instance of service {service}: {servers}.")
    return text.format(service=settings.service, servers=", ".join(sorted(excluded)))


def service_follower_problems(state: BalancerState) -> Iterator[Problem]:
    for name in dict.fromkeys(follower.balancer for follower in state.service_followers):
        settings = state.service_follower_settings(name)
        if settings is not None and settings.uses_former_store(state.cluster_store):
            yield _former_store_problem(name, settings)
        hosts = (host for host in state.configurable_hosts if host.running)
        faults = {host.node: fault for host in hosts if (fault := _fault_on(host, name, settings))}
        if not faults:
            continue
        title = _("Load balancer {balancer} is not following its service on {nodes}")
        advice = (
            _("Check the log on that node: journalctl -u nascluster-follow@{balancer}").format(balancer=name),
            _("If HAProxy refuses to add a server at runtime, add that server to the load balancer."),
            _("To repair or update the backend sync agent, use “Follow a service…” again."),
        )
        yield Problem(
            key=f"balancer/follower/{name}",
            severity=Severity.WARN,
            title=title.format(balancer=name, nodes=", ".join(faults)),
            text=join_sentences(*dict.fromkeys(faults.values())),
            advice=advice,
            action=_follow_action(name),
            subject=name,
        )


def _former_store_problem(balancer: str, settings: ServiceFollowerSettings) -> Problem:
    names = {"balancer": balancer, "service": settings.service, "store": settings.store.label}
    return Problem(
        key=f"balancer/follower-store/{balancer}",
        severity=Severity.WARN,
        title=_("Load balancer {balancer} still follows a service in {store}").format(**names),
        text=_(
            "The cluster has switched to another key-value store, and service registrations are not migrated with "
            "the keys."
        ),
        advice=(
            _("Register {service} in the new key-value store, then select it with “Follow a service…”.").format(
                **names
            ),
            _("To keep the service in {store}, follow it there again.").format(**names),
        ),
        action=_follow_action(balancer),
        subject=balancer,
    )


def _follow_action(balancer: str) -> Action:
    return Action("balancer.follow", balancer, _("Follow a service…"))


def _fault_on(host: HaproxyNode, balancer: str, expected: ServiceFollowerSettings | None) -> str:
    follower = host.service_follower(balancer)
    if follower is None or follower.status is not FollowerStatus.OK:
        return follower_error_text(follower)
    if expected is None or follower.settings != expected:
        return _("The backend sync agents on the HAProxy nodes have different settings.")
    try:
        is_current = expected.server_options == added_server_options(host.raw_config, balancer)
    except InvalidInput as error:
        return str(error)
    return (
        "" if is_current else _("The server options have changed, but servers added at runtime still get the old ones.")
    )
