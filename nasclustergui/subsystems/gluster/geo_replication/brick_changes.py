"""What geo-replication means for a change of a volume's bricks.

While a session is started, glusterd refuses to replace or reset a brick, and to commit a removal. It accepts new
bricks, but a node that was no peer when the session was created lacks its keys.
"""

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.gluster.geo_replication.read import read_sessions
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool


def has_started_session(pool: Pool, volume: Volume, job: Job) -> bool:
    """Return whether a session is known to be started. If they cannot be listed, glusterd has the last word."""
    if not volume.is_geo_replicated:
        return False
    try:
        return any(session.started for session in read_sessions(pool, volume.name, job))
    except NasError:
        return False


def started_session_error(brick: str) -> InvalidInput:
    text = _("GlusterFS cannot replace {brick} while geo-replication runs.").format(brick=brick)
    return InvalidInput(text, hint=_("Stop the sessions first."))


def new_brick_warnings(volume: Volume) -> list[Consequence]:
    title = _("Geo-replication of {volume} may leave out the new bricks").format(volume=volume.name)
    text = _(
        "If their node has joined since a session was created, stop and delete that session, and create it again. "
        "Check afterwards that each brick has a worker."
    )
    return [Consequence(Severity.WARN, title, text)] if volume.is_geo_replicated else []


def removal_warnings(volume: Volume) -> list[Consequence]:
    title = _("The removal cannot be committed while {volume} is geo-replicated").format(volume=volume.name)
    text = _("Let the sessions catch up and stop them before the commit. Start them again afterwards.")
    return [Consequence(Severity.WARN, title, text)] if volume.is_geo_replicated else []
