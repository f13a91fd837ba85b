"""The lines that summarise the shares and the space of a person or group, each with its name."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.access.model import Rights
from nasclustergui.core.access.texts import rights_text
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size, short_time
from nasclustergui.subsystems.share.home_folders.usage import UserHome, home_usage_text
from nasclustergui.subsystems.share.users.listing import ListedAccount
from nasclustergui.subsystems.share.users.shares import ShareAccess
from nasclustergui.subsystems.share.users.space import OwnedFiles

_MAX_SHARES = 12


def no_shares_text(listed: ListedAccount) -> str:
    if listed.account.is_group:
        return _("No share names this group.")
    if listed.account.is_disabled or listed.account.login_refusal:
        return _("This account cannot log in.")
    return _("No share admits this user.")


def access_facts(listed: ListedAccount, shares: Sequence[ShareAccess]) -> Iterator[tuple[str, str]]:
    if not shares:
        yield _("Shares"), no_shares_text(listed)
    titles = {
        Rights.READ_WRITE: _("Shares to read and write"),
        Rights.READ: _("Shares to read"),
        Rights.WRITE_ONLY: _("Shares to write only"),
        Rights.NONE: _("Shares that refuse it"),
        Rights.NOT_CHECKED: _("Shares not checked"),
    }
    for rights, title in titles.items():
        if names := [_share_text(access) for access in shares if access.grant.rights is rights]:
            yield title, printable(summarize_names(names, _MAX_SHARES))


def _share_text(access: ShareAccess) -> str:
    grant = access.grant
    remarks = [", ".join(access.granted_by)] if access.granted_by else []
    if grant.top_rights is not grant.rights:
        remarks.append(_("top folder: {rights}").format(rights=rights_text(grant.top_rights)))
    return f"{access.share} ({'; '.join(remarks)})" if remarks else access.share


def home_folder_facts(homes: Sequence[UserHome]) -> Iterator[tuple[str, str]]:
    for home in homes:
        yield _("Home folder in {share}").format(share=printable(home.share)), home_usage_text(home)


def owned_files_facts(owned_files: Sequence[OwnedFiles]) -> Iterator[tuple[str, str]]:
    for owned in owned_files:
        path = printable(owned.volume + owned.directory.rstrip("/"))
        yield _("Own files in {path}").format(path=path), _owned_size_text(owned)


def _owned_size_text(owned: OwnedFiles) -> str:
    if owned.scanned_at is None:
        return _("Unknown. “What fills it” on a share counts them.")
    time = short_time(owned.scanned_at)
    if owned.size is None:
        return _("Unknown. The scan of {time} does not name all owners.").format(time=time)
    text = _("{size} at {time}") if owned.is_exact else _("{size} at {time}, from an inexact scan")
    return text.format(size=format_size(owned.size), time=time)
