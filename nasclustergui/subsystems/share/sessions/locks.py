"""Name the locks that SMB clients lose when they have to connect to another node."""

import posixpath
from collections.abc import Iterable, Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Consequence
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.texts import client_text

_MAX_NAMED_LOCKS = 10


def lost_lock_effects(sessions: Iterable[SmbSession]) -> Iterator[FailureEffect]:
    """Report byte-range locks, and opens that keep others from writing."""
    lock_text = _("{file} by {client}")
    locks = [
        lock_text.format(file=printable(posixpath.join(file.share_path, file.name)), client=client_text(session))
        for session in sessions
        for file in session.files
        if file.lock_count or file.denies_writing or file.is_exclusive
    ]
    if locks:
        text = join_sentences(
            _("Locked: {locks}.").format(locks=summarize_names(locks, _MAX_NAMED_LOCKS)),
            _("Others can then lock and change these files, and the holders may not notice."),
        )
        advice = _("Have the holders close these files first.")
        yield FailureEffect(Harm.DEGRADED, _("SMB clients would lose their locks"), text, advice)


def lost_lock_consequences(sessions: Iterable[SmbSession]) -> Iterator[Consequence]:
    for effect in lost_lock_effects(sessions):
        yield Consequence(Severity.WARN, effect.title, join_sentences(effect.text, effect.advice))
