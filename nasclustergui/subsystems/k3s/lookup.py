"""Find objects by the names that people type, as in kubectl."""

from collections.abc import Collection

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeNode, KubeObject

_LISTED_KINDS = tuple(kind for kind in Kind if kind is not Kind.ENDPOINT_SLICE)
_KINDS_BY_NAME = {
    **{name: kind for kind in Kind for name in (kind.lower(), kind.plural)},
    "no": Kind.NODE,
    "ns": Kind.NAMESPACE,
    "po": Kind.POD,
    "deploy": Kind.DEPLOYMENT,
    "rs": Kind.REPLICA_SET,
    "sts": Kind.STATEFUL_SET,
    "ds": Kind.DAEMON_SET,
    "cj": Kind.CRON_JOB,
    "svc": Kind.SERVICE,
    "ing": Kind.INGRESS,
    "pvc": Kind.VOLUME_CLAIM,
    "pv": Kind.VOLUME,
    "cm": Kind.CONFIG_MAP,
    "pdb": Kind.DISRUPTION_BUDGET,
}


def find_object(state: K3sState, text: str, namespace: str = "", kinds: Collection[Kind] = _LISTED_KINDS) -> KubeObject:
    """Find "web" or "deploy/web", in all namespaces unless one is given.

    Raises NotFound, or InvalidInput if the kind is wrong or the name is ambiguous.
    """
    kind_name, _slash, name = text.rpartition("/")
    if kind_name:
        kind = _KINDS_BY_NAME.get(kind_name.lower().partition(".")[0])
        if kind is None or kind not in kinds:
            hint = _("Use one of these kinds: {kinds}. Give the namespace with --namespace.")
            raise InvalidInput(
                _("This command does not apply to the kind “{kind}”.").format(kind=kind_name),
                hint=hint.format(kinds=", ".join(kind.lower() for kind in kinds)),
            )
        kinds = [kind]
    matches = [
        item
        for item in state.objects.values()
        if item.name == name and item.kind in kinds and (not namespace or item.namespace in ("", namespace))
    ]
    if not matches and namespace:
        raise NotFound(_("There is no “{name}” in the namespace {namespace}.").format(name=text, namespace=namespace))
    if not matches:
        raise NotFound(_("There is no “{name}” in any namespace.").format(name=text))
    if len(matches) > 1:
        names = summarize_names(item.ref.kind_and_name for item in matches)
        raise InvalidInput(
            _("“{name}” matches several objects: {names}.").format(name=text, names=names),
            hint=_("Write KIND/NAME, and give the namespace with --namespace."),
        )
    return matches[0]


def find_node(state: K3sState, name: str) -> KubeNode:
    """Find a node by its name in the profile or in Kubernetes. Raises NotFound."""
    node = state.node_by_profile_name(name) or state.nodes_by_name.get(name)
    if node is None or not name:
        raise NotFound(_("{node} is not a node of the K3s cluster.").format(node=name))
    return node
