"""The plans around a store's step that acquires a lock or a leadership. `ttl` is how long it outlives us."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.resource_paths import resource_path


def lock_plan(cluster: str, main_step: Step, *, name: str, ttl: int) -> Plan:
    """Plan acquiring a lock, waiting if necessary, and holding it until the application exits."""
    held_text = _(
        "It is held until you release it or close this window, or for {n} more seconds if the application is killed."
    )
    consequences = (
        Consequence(
            Severity.INFO, _("Other clients that request {name} must wait").format(name=name), held_text.format(n=ttl)
        ),
        Consequence(Severity.INFO, _("If the lock is already held, the job waits"), _("“Cancel” leaves the queue.")),
    )
    title = _("Acquire lock {name}").format(name=name)
    cancel_text = _("If you cancel, the request is removed from the queue and nothing is held.")
    return _waiting_plan(
        cluster, main_step, consequences, cancel_text, icon="lock", title=title, resource=resource_path("lock", name)
    )


def election_plan(cluster: str, main_step: Step, *, name: str, value: str, ttl: int) -> Plan:
    """Plan campaigning in an election and staying leader until the application exits."""
    warning = _("Clients that observe {name} will see “{value}”").format(name=name, value=value)
    duration_text = _(
        "This lasts until you resign or close this window, or for {n} more seconds if the application is killed."
    )
    waiting = Consequence(
        Severity.INFO, _("If there is already a leader, the job waits"), _("“Cancel” withdraws the candidate.")
    )
    consequences = (Consequence(Severity.WARN, warning, duration_text.format(n=ttl)), waiting)
    title = _("Campaign in election {name}").format(name=name)
    cancel_text = _("If you cancel, the candidate is withdrawn.")
    return _waiting_plan(
        cluster,
        main_step,
        consequences,
        cancel_text,
        icon="crown",
        title=title,
        resource=resource_path("election", name),
    )


def _waiting_plan(
    cluster: str,
    main_step: Step,
    consequences: tuple[Consequence, ...],
    cancel_text: str,
    *,
    icon: str,
    title: str,
    resource: str,
) -> Plan:
    """Build a plan that may wait indefinitely. It does not take the cluster lock, which would block other changes."""
    return Plan(
        title=title,
        cluster=cluster,
        steps=(main_step,),
        consequences=consequences,
        locked_resources=(resource,),
        cancel_effect_text=cancel_text,
        icon=icon,
        takes_cluster_lock=False,
    )
