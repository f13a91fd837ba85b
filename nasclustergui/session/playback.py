"""Creates a session from a recording, so that the layers above treat it like a live cluster."""

from nasclustergui.local.audit import AuditLog
from nasclustergui.recording.audit_stream import playback_audit_file
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.playback_nodes import HISTORY_SECONDS, PlaybackNodes, PlaybackSampler
from nasclustergui.session.session import Session


def playback_session(playback: Playback, history_seconds: float = HISTORY_SECONDS) -> Session:
    """Return a session that replays the recording, with `history_seconds` of metrics.

    The caller must set `core.clock` to `playback.clock`.
    """
    nodes = PlaybackNodes(playback)
    session = Session(playback.profile, nodes=nodes, sampler=PlaybackSampler(nodes, playback, history_seconds))
    session.playback = playback
    session.audit = AuditLog(playback_audit_file(playback))
    return session
