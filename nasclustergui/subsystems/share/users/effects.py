"""The sentences with which plans for users and groups begin: what changes for people."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names


def new_user_effect(name: str, groups: Sequence[str]) -> str:
    text = _("{name} can log in with the new password.").format(name=name)
    return join_sentences(text, regrouping_effect([name], joined=groups))


def password_effect(name: str) -> str:
    return _("{name} needs the new password at the next login. Open sessions continue.").format(name=name)


def enabling_effect(name: str) -> str:
    return _("{name} can log in again, with the same password.").format(name=name)


def disabling_effect(name: str, *, keep_sessions: bool) -> str:
    text = _("{name} can no longer log in.").format(name=name)
    return join_sentences(text, _sessions_text(keep_sessions=keep_sessions), _("No file is changed."))


def deletion_effect(name: str, new_owner: str) -> str:
    text = _("{name} can no longer log in.").format(name=name)
    files = _("No file is changed.")
    if new_owner:
        files = _("{owner} takes over the files for good.").format(owner=new_owner)
    return join_sentences(text, _sessions_text(keep_sessions=False), files)


def _sessions_text(*, keep_sessions: bool) -> str:
    return _("Open sessions continue.") if keep_sessions else _("Open sessions are closed.")


def regrouping_effect(users: Sequence[str], *, joined: Sequence[str] = (), left: Sequence[str] = ()) -> str:
    """Return "" if nobody joins or leaves a group."""
    gain = ngettext("{users} gets the rights of {groups}.", "{users} get the rights of {groups}.", len(users))
    loss = ngettext("{users} loses the rights of {groups}.", "{users} lose the rights of {groups}.", len(users))
    sentences = (
        text.format(users=summarize_names(users), groups=summarize_names(f"@{group}" for group in groups))
        for text, groups in ((gain, joined), (loss, left))
        if users and groups
    )
    return join_sentences(*sentences)


def naming_effect() -> str:
    return _("Only full names change. Logins and rights stay as they are.")


def repair_effect() -> str:
    return _("Users and groups get the same rights on all nodes. Open sessions continue.")


def new_group_effect(name: str, members: Sequence[str]) -> str:
    text = _("Shares and folders can be opened to @{name} as a whole.").format(name=name)
    return join_sentences(text, regrouping_effect(members, joined=[name]) or _("The group has no members yet."))


def group_deletion_effect(name: str, members: Sequence[str]) -> str:
    if not members:
        return join_sentences(_("The group has no members, so nobody loses access."), _("No file is changed."))
    loss = regrouping_effect(members, left=[name])
    return join_sentences(loss, _sessions_text(keep_sessions=False), _("No file is changed."))


def import_effect(new_count: int, regrouped_count: int) -> str:
    new = ngettext(
        "{n} new user can log in with the password from the list.",
        "{n} new users can log in with the passwords from the list.",
        new_count,
    )
    regrouped = ngettext(
        "{n} existing user joins further groups.", "{n} existing users join further groups.", regrouped_count
    )
    counted = ((new, new_count), (regrouped, regrouped_count))
    return join_sentences(*(text.format(n=count) for text, count in counted if count))
