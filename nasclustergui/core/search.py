"""What the search (Ctrl+K) can find."""

from collections.abc import Callable, Iterable
from enum import IntEnum
from typing import NamedTuple

from nasclustergui.core.job import Job


class SearchKind(IntEnum):
    """What choosing a result does. Among equally good matches, the kinds are listed in this order.

    Attributes:
        PAGE: Shows a page or one of its tabs.
        OBJECT: Shows a node, volume, service or the like.
        ACTION: Opens a form or a plan, or runs a command of the window. It never changes the cluster by itself.
        SETTING: Shows one of very many small things, such as an etcd key or a volume option.
    """

    PAGE = 0
    OBJECT = 1
    ACTION = 2
    SETTING = 3


class SearchItem(NamedTuple):
    """Something that the user can find and open.

    Attributes:
        title: An object's name, or an action's translated label, such as "Rebalance…".
        action_id: The action ID that the window runs when the item is chosen, such as "gluster.open:data".
        parent_name: The name of the object that an action or setting belongs to. It is shown after the title and
            searched.
        category: A translated noun for the type of item, such as "Volume". It is shown and searched.
        keywords: Further words that find the item, separated by spaces. Leave them in English, so that English words
            work in every language, and include the English title if the title is translated.
        unavailable_reason: A sentence on why the item cannot be chosen now, or "".
        destructive: Whether the action removes something. It is then listed after equally good matches.
        row_action_id: The declared action to start in the view that `action_id` shows; see `actions.action_items`.
        row_key: The row that this action is for; empty to ask the user.
        description: A sentence that is shown below the title, unless there is an `unavailable_reason`.
        field_labels: The untranslated labels of the fields in the form that it opens. They find it too.
        alias: Another title under which it is ranked, but not shown. Its words must be among the keywords.
    """

    title: str
    action_id: str
    kind: SearchKind = SearchKind.OBJECT
    icon: str = "search"
    parent_name: str = ""
    category: str = ""
    keywords: str = ""
    unavailable_reason: str = ""
    destructive: bool = False
    row_action_id: str = ""
    row_key: str = ""
    description: str = ""
    field_labels: tuple[str, ...] = ()
    alias: str = ""

    @property
    def key(self) -> str:
        """Identifies the item among the recently chosen ones."""
        return f"{self.action_id} {self.title} {self.row_key}" if self.row_action_id else self.action_id


class SearchSource(NamedTuple):
    """Items that are not part of a state, and are queried when the search opens.

    Attributes:
        title: A translated plural for status messages, such as "etcd keys".
        load: Yields the items, in a worker thread. It should query in batches: the items are searchable as they
            arrive, and the search stops consuming them at its limit. Raises NasError or Cancelled.
    """

    title: str
    load: Callable[[Job], Iterable[SearchItem]]
