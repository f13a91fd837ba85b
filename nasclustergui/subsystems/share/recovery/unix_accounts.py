"""The Unix accounts in a backup, and how they compare with those of a node. No I/O."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.config.accounts import is_id_reservation
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.samba.account_steps import ensure_accounts_steps

READ_ACCOUNTS = shell(
    "sed 's/^/@user /' /etc/passwd && sed 's/^/@group /' /etc/group && echo @end"
).as_side_effect_free()
_REGULAR_IDS = range(1000, 65534)
_PACKAGE_IDS = range(63000, 65000)  # Debian's packages create these accounts themselves, such as ceph.


@dataclass(frozen=True)
class FormerAccounts:
    """The SMB users, the regular users without a login, and the regular groups.

    Attributes:
        system_groups: The other groups. They are never created, but get their members if they have the same ID.
    """

    users: tuple[LocalUser, ...] = ()
    groups: tuple[LocalGroup, ...] = ()
    system_groups: tuple[LocalGroup, ...] = ()

    @property
    def ids(self) -> set[int]:
        return {user.uid for user in self.users} | {group.gid for group in self.groups}

    def creation_steps(self, node: ShareNode) -> Iterator[Step]:
        """Raises InvalidInput if there are `conflicts`."""
        present = {(group.name, group.gid) for group in node.groups}
        joined = (group for group in self.system_groups if (group.name, group.gid) in present)
        return ensure_accounts_steps(node, self.users, [*self.groups, *joined])

    def conflicts(self, nodes: Iterable[ShareNode]) -> list[str]:
        """Return a sentence for each name that has another ID now, and for each ID that has another name."""
        sentences: list[str] = []
        for node in nodes:
            sentences += _conflicts(_user_ids(self.users), _user_ids(node.users))
            groups = (group for group in node.groups if not is_id_reservation(group))
            sentences += _conflicts(_group_ids(self.groups), _group_ids(groups))
        return list(dict.fromkeys(sentences))


def parse_accounts(node: str, passwd: Iterable[str], group: Iterable[str]) -> ShareNode:
    """Parse the lines of /etc/passwd and /etc/group."""

    def entries(lines: Iterable[str]) -> list[list[str]]:
        rows = (line.split(":") for line in lines)
        return [row for row in rows if len(row) >= 4 and row[2].isdecimal()]

    return ShareNode(
        node,
        users=tuple(LocalUser(row[0], int(row[2]), int(row[3])) for row in entries(passwd) if row[3].isdecimal()),
        groups=tuple(LocalGroup(row[0], int(row[2]), tuple(row[3].split(","))) for row in entries(group)),
    )


def parse_former_accounts(passwd: Sequence[str], group: Sequence[str], smb_users: Collection[str]) -> FormerAccounts:
    former = parse_accounts("", passwd, group)
    without_login = {line.partition(":")[0] for line in passwd if line.endswith(("/nologin", "/false"))}
    regular = {user.name for user in former.users if user.uid in _REGULAR_IDS and user.uid not in _PACKAGE_IDS}
    wanted = {*smb_users, *(without_login & regular)}
    users = {user.name: user for user in former.users if user.name in wanted}
    primary_ids = {user.gid for user in users.values()}
    groups = []
    system_groups = []
    for entry in former.groups:
        members = tuple(name for name in entry.members if name in users)
        is_shared = entry.gid in _REGULAR_IDS and (members or not former.user(entry.name))
        if is_shared or entry.gid in primary_ids:
            groups.append(replace(entry, members=members))
        else:
            system_groups.append(replace(entry, members=members))
    return FormerAccounts(tuple(users.values()), tuple(groups), tuple(system_groups))


def _user_ids(users: Iterable[LocalUser]) -> dict[str, int]:
    return {user.name: user.uid for user in users}


def _group_ids(groups: Iterable[LocalGroup]) -> dict[str, int]:
    return {f"@{group.name}": group.gid for group in groups}


def _conflicts(former: dict[str, int], present: dict[str, int]) -> Iterator[str]:
    names = {number: name for name, number in present.items()}
    for name, number in former.items():
        if present.get(name) == number:
            continue
        if number in names:
            text = _("{name} had the ID {id}, which now belongs to {other}.")
            yield text.format(name=name, id=number, other=names[number])
        elif name in present:
            text = _("{name} had the ID {id}, but now has {other_id}.")
            yield text.format(name=name, id=number, other_id=present[name])
