"""Waits for a registration to appear or expire after a step has started or stopped a heartbeat."""

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.keyvalue.waiting import journal_tail, wait_for_store
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.remote.node import Nodes

REGISTER_TIMEOUT = 45.0  # seconds; the service retries every 2 s, and an offline member delays a try by 8 s
UNREGISTER_TIMEOUT = 60.0  # a heartbeat that was killed stays registered until its lease expires


def is_registered(store: KeyValueStore, name: str, job: Job) -> bool:
    """Return whether the node's heartbeat keys exist with a lease. Raises StoreError."""
    listing = store.get_prefix(f"{NODES_PREFIX}{name}/", job=job)
    return {"status", "last_heartbeat"} <= {kv.name.rpartition("/")[2] for kv in listing.items if kv.lease}


def wait_registered(store: KeyValueStore, nodes: Nodes, step: Step, job: Job) -> None:
    name = step.driver_args["name"]

    def timeout_error(_why: str) -> NasError:
        journal = journal_tail(nodes, step.node, unit="nascluster-heartbeat", lines=3, job=job)
        hint = _("The service keeps retrying. Check its journal: journalctl -u nascluster-heartbeat")
        if journal.strip():
            hint = _("The service keeps retrying. Its last message: {log}").format(log=journal.strip().splitlines()[-1])
        text = _("{node} did not register in {store} within {seconds} s.").format(
            node=name, store=store.kind.label, seconds=int(REGISTER_TIMEOUT)
        )
        return NasError(text, hint=hint, details=journal)

    waiting_text = _("Waiting for the heartbeat of {node}").format(node=name)
    wait_for_store(
        lambda: "" if is_registered(store, name, job) else waiting_text,
        job,
        timeout=REGISTER_TIMEOUT,
        timeout_error=timeout_error,
    )


def wait_unregistered(store: KeyValueStore, step: Step, job: Job) -> None:
    name = step.driver_args["name"]

    hint = _("Another process on that node, or on a node with the same name, keeps registering it.")
    text = _("{node} is still registered in {store}, although its heartbeat was stopped.").format(
        node=name, store=store.kind.label
    )
    waiting_text = _("Waiting for the registration of {node} to expire").format(node=name)
    timeout_error = NasError(text, hint=hint)
    wait_for_store(
        lambda: waiting_text if is_registered(store, name, job) else "",
        job,
        timeout=UNREGISTER_TIMEOUT,
        timeout_error=lambda _why: timeout_error,
    )
