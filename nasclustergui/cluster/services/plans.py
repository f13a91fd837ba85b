"""Plans that register and deregister services in etcd."""

import json
from collections.abc import Sequence

from nasclustergui.cluster.services.model import SERVICES_PREFIX, EtcdInstance, EtcdRegistration, EtcdServices
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.services import ServiceDefinition, validate_service
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.text import printable
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn, compare_mod_revision
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, Put, to_bytes

Edit = tuple[Put | Delete, EtcdInstance | None]  # A change, and the instance that it replaces


@rebuildable_from_fresh_state
def plan_register(
    services: EtcdServices,
    definition: ServiceDefinition,
    nodes: Sequence[str],
    profile: Profile,
    *,
    replace_existing: bool = False,
) -> Plan:
    validate_service(definition)
    if not nodes:
        raise InvalidInput(_("Select at least one node."), field="nodes")
    by_key = {instance.key_value.key: instance for instance in services.instances}
    edits: list[Edit] = []
    for name in dict.fromkeys(nodes):
        node = profile.node(name)
        if node is None:
            raise NotFound(_("{node} is not a node of this cluster.").format(node=printable(name)), field="nodes")
        registration = EtcdRegistration(
            address=definition.address or node.host, port=definition.port, tags=definition.tags, check=definition.check
        )
        key = f"{SERVICES_PREFIX}{definition.name}/instances/{name}/{definition.instance_id}"
        existing = by_key.get(key.encode())
        if existing is not None and existing.registration == registration:
            continue
        if existing is not None and not replace_existing:
            text = _("{service} is registered on {node} with other settings.")
            hint = _("Replace the registration, or choose another instance ID.")
            raise NameTaken(text.format(service=definition.name, node=name), field="id", hint=hint)
        edits.append((Put(key, json.dumps(to_json_data(registration))), existing))
    if not edits:
        raise AlreadyInEffect(_("{service} is already registered with these settings.").format(service=definition.name))
    note = Consequence(
        Severity.INFO,
        _("etcd does not check services itself"),
        _(
            "Health checks run while you view the list of services, and continuously for load balancers that use the "
            "service."
        ),
    )
    return _plan(_("Register {service} in etcd").format(service=definition.name), edits, note, profile)


@rebuildable_from_fresh_state
def plan_deregister(
    services: EtcdServices, service: str, nodes: Sequence[str], profile: Profile, instance_id: str | None = None
) -> Plan:
    """Plan the removal of a service, given by name or instance ID. `nodes` and `instance_id` narrow it down."""
    instances = [
        instance
        for instance in services.find(service)
        if (not nodes or instance.node in nodes)
        and (instance_id is None or (instance.service, instance.id) == (service, instance_id))
    ]
    if not instances:
        raise NotFound(
            _("No matching instance of {service} is registered in etcd.").format(service=printable(service)),
            field="name",
        )
    names = summarize_names([printable(node) for node in dict.fromkeys(instance.node for instance in instances)])
    remarks = [_("The service itself keeps running.")]
    if len(instances) == len(services.find(instances[0].service)):
        remarks.append(
            _("No instance remains, so load balancers that use the service keep their current backend servers.")
        )
    title = ngettext(
        "{n} instance on {nodes} can no longer be discovered",
        "{n} instances on {nodes} can no longer be discovered",
        len(instances),
    )
    note = Consequence(Severity.WARN, title.format(n=len(instances), nodes=names), join_sentences(*remarks))
    edits: list[Edit] = [(Delete(instance.key_value.key), instance) for instance in instances]
    return _plan(_("Deregister {service} from etcd").format(service=printable(service)), edits, note, profile)


def _plan(title: str, edits: Sequence[Edit], note: Consequence, profile: Profile) -> Plan:
    """Return a plan with one transaction, which applies only if none of its keys has changed."""
    if len(edits) > StoreKind.ETCD.max_txn_edits:
        text = _("At most {limit} instances can be changed at once. Select fewer nodes.")
        raise InvalidInput(text.format(limit=StoreKind.ETCD.max_txn_edits), field="nodes")
    change = Txn(
        compare=[compare_mod_revision(edit.key, old.key_value.mod_revision if old else 0) for edit, old in edits],
        success=[edit for edit, _old in edits],
    )
    undo = Txn(
        compare=[_is_still_in_effect(edit) for edit, _old in edits],
        success=[
            Put(edit.key, old.key_value.value, old.key_value.lease) if old else Delete(edit.key) for edit, old in edits
        ],
    )
    risk = Risk.CAUTION if any(old for _edit, old in edits) else Risk.SAFE
    return Plan(
        title=title,
        cluster=profile.name,
        steps=(store_write_step(StoreKind.ETCD, title, change, undo=undo, undo_text=_("Can be undone"), risk=risk),),
        consequences=(note,),
        locked_resources=("etcd/keys",),
        estimated_seconds=1.0,
        icon="route",
    )


def _is_still_in_effect(edit: Put | Delete) -> Compare:
    if isinstance(edit, Delete):
        return compare_mod_revision(edit.key, 0)
    return Compare(edit.key, CompareTarget.VALUE, to_bytes(edit.value))
