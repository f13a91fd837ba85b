"""The JSON value of the cluster lock's key, and the plan that breaks the lock."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from nasclustergui.core.cluster_lock import LockHolder
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, KeyValue

LOCK_KEY = "/cluster/locks/operation"
# the last holder; has no lease, so it shows who held the lock after ours expired
LAST_HOLDER_KEY = "/cluster/operation/last"
_MAX_NUMBER = 4e9  # a larger Unix time or count in the lock's value is treated as invalid
LOCK_TTL = 15  # seconds for which the lock lasts without a renewal


@dataclass(eq=False)
class RunningPlan:
    """A plan that is running under the lock. The field names are the keys of the lock's JSON value.

    `plan` is the plan's ID, and `started` is Unix time.
    """

    title: str
    lane: str  # The first resource that the plan changes, such as "etcd/members".
    plan: str
    started: float

    @property
    def affected_node(self) -> str:
        """The node that the plan changes and may take down, or ""."""
        kind, _slash, rest = self.lane.partition("/")
        return rest.partition("/")[0] if kind == "node" else ""


def serialize_holder(user: str, instance: str, running: Sequence[RunningPlan]) -> str:
    """Serialize the holder and its longest-running plan. The key "more" holds the number of its other plans."""
    oldest = running[0]
    plan_fields = asdict(replace(oldest, started=round(oldest.started, 3)))
    data = {"who": user, "instance": instance, **plan_fields, "more": len(running) - 1}
    return json.dumps(data, ensure_ascii=False)


def parse_holder(kv: KeyValue) -> LockHolder:
    """Parse the lock's value. A value in a foreign format still means that the lock is held."""
    try:
        data = json.loads(kv.value)
    except ValueError:
        data = None
    if not isinstance(data, dict):
        return LockHolder(_("someone"), instance_id="", plan_title=shorten(kv.text), create_revision=kv.create_revision)
    values = [data.get(name) for name in ("who", "instance", "title", "lane", "plan")]
    user, instance, title, lane, plan_id = (value if isinstance(value, str) else "" for value in values)
    started = _number_field(data, "started")
    other_plan_count = int(_number_field(data, "more"))
    return LockHolder(
        user=user or _("someone"),
        instance_id=instance,
        plan_title=title,
        resource_path=lane,
        plan_id=plan_id,
        started_at=started,
        other_plan_count=other_plan_count,
        create_revision=kv.create_revision,
    )


def shorten(text: str) -> str:
    """Shorten a text to one line of 60 characters."""
    line = " ".join(text.split())
    return line if len(line) <= 60 else line[:59] + "…"


def _number_field(data: dict[str, Any], key: str) -> float:
    """Return a time or count field, or 0.0 if it is invalid."""
    value = data.get(key)
    return float(value) if isinstance(value, int | float) and 0 <= value < _MAX_NUMBER else 0.0


def plan_break_lock(holder: LockHolder, cluster: str, store: StoreKind = StoreKind.ETCD) -> Plan:
    """Plan breaking this holder's lock. If another holder has acquired it in the meantime, nothing happens."""
    unchanged = Compare(LOCK_KEY, CompareTarget.CREATE_REVISION, holder.create_revision)
    delete_step = store_write_step(
        store,
        _("Delete the lock"),
        Txn([unchanged], [Delete(LOCK_KEY)]),
        undo_text=_("Cannot be undone"),
        risk=Risk.DESTRUCTIVE,
    )
    running_text = _("{sentence} Its current step continues, but the plan stops before the next one.").format(
        sentence=holder.description
    )
    expiry_text = _(
        "If the application that holds the lock is killed or its computer is turned off, the lock expires "
        "within {n} seconds."
    )
    consequences = (
        Consequence(Severity.CRITICAL, _("Two changes may then run at the same time"), running_text),
        Consequence(
            Severity.WARN,
            _("The other administrator's application is still running"),
            expiry_text.format(n=store.lease_lifetime(LOCK_TTL)),
        ),
        Consequence(Severity.INFO, _("Ask {who} first").format(who=holder.user)),
    )
    title = _("Break the lock of {who}").format(who=holder.user)
    plan_undo = _("This cannot be undone: the other administrator acquires the lock again only with their next change.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(delete_step,),
        consequences=consequences,
        undo_text=plan_undo,
        estimated_seconds=1,
        icon="lock",
        confirmation_name=holder.user,
        takes_cluster_lock=False,
    )
