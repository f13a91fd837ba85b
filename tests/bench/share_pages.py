"""The event loop of the real window while it opens and updates the pages for shares and people of a large office.

The window plays the demo, so that it connects to nothing, but gets generated states of the shares.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import count

from PySide6.QtCore import QTimer

from nasclustergui.core.objects import open_row_action_id
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, SambaAccount
from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.window.workspace import Workspace
from tests.bench.measure import Figure, Lateness, lateness
from tests.demo.screenshots import opened_demo, settle
from tests.support.shares import with_mode

POLL_MS = 1000
OPENING_SECONDS = 0.8
PEOPLE_PER_GROUP = 10
SMALL_OFFICE = {"people": 10, "shares": 3}
VIEWS = {
    "People": "share.users",
    "a person's page": open_row_action_id("share.users", "person1"),
    "Groups": "share.groups",
    "a group's page": open_row_action_id("share.groups", "@team0"),
    "Shares": "share.smb",
    "a share's page": open_row_action_id("share.smb", "share1"),
}


def generate_office(base: ShareState, people: int, shares: int) -> ShareState:
    """Every person is in two groups. A fifth of the shares admit everybody, and the others a group and readers."""
    users = tuple(LocalUser(f"person{i}", uid=10_000 + i, gid=10_000 + i) for i in range(people))
    teams = max(1, people // PEOPLE_PER_GROUP)
    members = [(*users[i::teams], *users[(i + 1) % teams :: teams]) for i in range(teams)]
    groups = (
        *(LocalGroup(user.name, user.gid) for user in users),
        *(LocalGroup(f"team{i}", 20_000 + i, tuple({user.name: 0 for user in members[i]})) for i in range(teams)),
    )
    accounts = tuple(SambaAccount(user.name, full_name=f"Person Number {user.uid}") for user in users)
    nodes = tuple(
        replace(node, users=node.users + users, groups=node.groups + groups, samba_accounts=accounts)
        for node in base.nodes
    )
    model = with_mode(next(share for share in base.shares if share.volume and not share.is_on_failover_volume), 0o2770)
    generated = []
    for i in range(shares):
        readers = f"@team{(i + 2) % teams}" if i % 5 else ""
        lists = {"valid users": readers and f"@team{i % teams} {readers}", "read list": readers}
        parameters = {**model.parameters, **lists, "path": f"{model.path}{i}"}
        generated.append(replace(model, name=f"share{i}", directory=f"{model.directory}{i}", parameters=parameters))
    return replace(base, nodes=nodes, shares=tuple(generated), sessions=(), usage=())


def with_activity(office: ShareState, poll: int) -> ShareState:
    """Return a reading in which half of the people have a file open, and one of them is new."""
    accounts = office.nodes[0].samba_accounts
    sessions = []
    for i in range(poll, poll + len(accounts) // 2):
        share = office.shares[i % len(office.shares)]
        file = OpenFile("1", f"document{i}.odt", share.path)
        user = accounts[i % len(accounts)].name
        sessions.append(
            SmbSession(str(i), office.nodes[0].name, i, user, "192.0.2.1", shares=(share.name,), files=(file,))
        )
    nodes = tuple(map(replace, office.nodes))  # A poll creates new objects.
    return replace(office, nodes=nodes, shares=tuple(map(replace, office.shares)), sessions=tuple(sessions))


def _measure_views(workspace: Workspace, office: ShareState, seconds: float) -> dict[str, tuple[Lateness, Lateness]]:
    """Return the delays while each view opens, and while it is shown and the readings arrive."""
    polls = count()

    def deliver_reading() -> None:
        workspace.controller.pollers[SHARE.id].result_ready.emit(with_activity(office, next(polls)))

    timer = repeating_timer(workspace, POLL_MS, deliver_reading)
    results = {}
    for title, action in VIEWS.items():
        workspace.run_action("page:audit")
        deliver_reading()
        lateness(OPENING_SECONDS)
        QTimer.singleShot(10, partial(workspace.run_action, action))
        opening = lateness(OPENING_SECONDS)
        page = workspace.main_window.current_page()
        assert (page.page_layout.visible_detail() is not None) == action.startswith("details:"), title
        timer.start()
        results[title] = opening, lateness(seconds)
        timer.stop()
    return results


def measure_share_pages(people: int, shares: int, seconds: float) -> Iterator[Figure]:
    with opened_demo() as opener:
        workspace = opener.workspace
        opener.player.set_playing(False)
        settle(opener)
        base = workspace.controller.state.state_of(SHARE)
        workspace.controller.pollers[SHARE.id].stop()
        collector = GarbageCollector(opener.main_window)  # as the application does after start-up
        collector.start()
        collector.freeze()
        small = _measure_views(workspace, generate_office(base, **SMALL_OFFICE), seconds)
        large = _measure_views(workspace, generate_office(base, people, shares), seconds)
    for title in VIEWS:
        small_opening, small_shown = small[title]
        opening, shown = large[title]
        extra = max(opening.max - small_opening.max, shown.max - small_shown.max)
        yield Figure(
            f"{title}, {people} people and {shares} shares: longest wait above a small office",
            f"{extra:+.1f} ms",
            "≤ 50 ms",
            extra <= 50,
            f"opening {opening.max:.0f} ms against {small_opening.max:.0f} ms; shown {shown} against {small_shown}",
        )
