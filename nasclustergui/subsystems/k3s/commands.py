"""Build the kubectl commands that plans run on a K3s server."""

from nasclustergui.core.command import Command
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef

DRIVER = "k3s"
KUBECTL = ("k3s", "kubectl")
# Without it, a KUBECONFIG in root's environment could send the change to another cluster.
_OWN_CLUSTER = "--kubeconfig=/etc/rancher/k3s/k3s.yaml"


def kubectl_command(*arguments: str, stdin: bytes = b"") -> Command:
    return Command((*KUBECTL, *arguments, _OWN_CLUSTER), timeout=90.0, stdin=stdin, include_in_recording=False)


def kubectl_object_command(ref: ObjectRef, subcommand: str, *arguments: str) -> Command:
    """Return a subcommand such as "rollout undo" for one object."""
    namespace = [f"--namespace={ref.namespace}"] if ref.namespace else []
    return kubectl_command(*subcommand.split(), f"{ref.kind.lower()}/{ref.name}", *arguments, *namespace)


def object_resource_path(ref: ObjectRef) -> str:
    """Return the resource path of an object. That of a namespace contains its objects."""
    if ref.kind == Kind.NAMESPACE:
        return resource_path(DRIVER, ref.name)
    return resource_path(DRIVER, *filter(None, (ref.namespace, ref.kind, ref.name)))
