"""What the search finds on the People page."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import open_row_action_id
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users.actions import group_actions, user_actions
from nasclustergui.subsystems.share.users.listing import list_groups, list_people


def people_search_items(state: ShareState) -> Iterator[SearchItem]:
    yield SearchItem(_("Groups"), "share.groups", SearchKind.PAGE, "users", parent_name=_("People"), keywords="smb")
    for place, actions, accounts, category, icon in (
        ("share.users", user_actions(), list_people(state), _("SMB user"), "user"),
        ("share.groups", group_actions(), list_groups(state), _("SMB group"), "users"),
    ):
        yield from action_items(actions, place, "SMB", category=category)
        for listed in accounts:
            name = listed.account.samba_name
            action_id = open_row_action_id(place, listed.key)
            yield SearchItem(name, action_id, icon=icon, category=category, keywords=listed.account.full_name)
            if not listed.domain:
                yield from object_action_items(actions, place, listed, name, category)
