"""The plan that destroys a session, and thereby frees its locks."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.consul import planning
from nasclustergui.subsystems.consul.checks import (
    SessionEnded,
)
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.model import AclResource, ConsulSession, ConsulState

SHORT_ID_LENGTH = 8


@rebuildable_from_fresh_state
def plan_destroy_session(state: ConsulState, id_prefix: str, cluster: str) -> Plan:
    planning.require_leader(state)
    session = _require_session(state, id_prefix.strip().lower())
    short_id = session.id[:SHORT_ID_LENGTH]
    datacenter = planning.remote_datacenter(state)
    step = planning.api_step(
        _("Destroy session {session}").format(session=short_id),
        ApiWriteRequest(f"/v1/session/destroy/{session.id}", {"dc": datacenter}),
        risk=Risk.DESTRUCTIVE if session.behavior == "delete" else Risk.CAUTION,
    )
    is_gone = SessionEnded(session.id, datacenter).as_postcondition(_("The session has ended"))
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step.with_postconditions(is_gone),),
        consequences=tuple(_consequences(state, session)),
        undo_text=_("Only its owner can create a new session and acquire the locks again."),
        confirmation_name=short_id,
        locked_resources=("consul/sessions",),
        icon="lock-open",
        takes_cluster_lock=False,  # The session may be the one that holds it.
    )


def _require_session(state: ConsulState, id_prefix: str) -> ConsulSession:
    matches = [session for session in state.sessions if session.id.startswith(id_prefix)]
    if len(id_prefix) < SHORT_ID_LENGTH or len(matches) > 1:
        raise InvalidInput(_("Specify the session's full ID."), field="session")
    if not matches:
        message = _("There is no session {session}.").format(session=id_prefix)
        raise planning.not_found_error(state, message, AclResource.SESSION)
    return matches[0]


def _consequences(state: ConsulState, session: ConsulSession) -> Iterator[Consequence]:
    if session.behavior == "delete":
        yield Consequence(Severity.CRITICAL, _("The keys that the session holds are deleted"))
    title = _("“{session}” on {node} loses its locks")
    title = title.format(session=session.name or session.id, node=state.display_name(session.node))
    yield Consequence(
        Severity.WARN,
        title,
        _("The process that owns the session is not stopped, and may continue as if it still held the locks."),
    )
    if session.lock_delay_seconds >= 1:
        title = _("The locks cannot be acquired for {time} (lock delay)").format(
            time=format_duration(session.lock_delay_seconds)
        )
        yield Consequence(Severity.INFO, title)
