"""What else stops with the pods on which the whole cluster depends: its DNS, ingress controllers and ServiceLB."""

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.k3s.model import K3sState, Pod
from nasclustergui.subsystems.k3s.redirects import exposed_service

# By application, a word in the names of its ingress classes.
_INGRESS_CLASSES = {
    "traefik": "traefik",
    "ingress-nginx": "nginx",
    "nginx-ingress": "nginx",
    "haproxy-ingress": "haproxy",
    "kubernetes-ingress": "haproxy",
}


def describe_dependents(state: K3sState, pod: Pod) -> str:
    """Return what fails while the pod's workload has no ready pod, or "" if nothing is known to depend on it."""
    if pod.namespace == "kube-system" and pod.application in ("kube-dns", "coredns"):
        return _("While it is down, pods on all nodes cannot resolve names.")
    if service := exposed_service(pod):
        return _("While it is down, service {name} has no load balancer address.").format(name=service.full_name)
    own_class = _INGRESS_CLASSES.get(pod.application)
    if own_class is None or pod.labels.get("app.kubernetes.io/component", "controller") != "controller":
        return ""
    other_classes = set(_INGRESS_CLASSES.values()) - {own_class}
    names = [
        ingress.ref.full_name
        for ingress in state.ingresses
        if not any(word in ingress.ingress_class for word in other_classes)
    ]
    if not names:  # It may have routes of other kinds, such as IngressRoute, which are not read.
        return _("While it is down, no route of this ingress controller works.")
    return _("While it is down, these ingresses do not work: {names}.").format(names=summarize_names(names))
