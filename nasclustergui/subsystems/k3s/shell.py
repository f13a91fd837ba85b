"""The command that opens a shell in a pod, from a server's terminal."""

from nasclustergui.core.program_path import path_script
from nasclustergui.remote.kubernetes.kubeconfig import KUBECONFIG
from nasclustergui.subsystems.k3s.model import Container, ContainerState, Pod

# sudo gets the full path, because it resets PATH.
_AS_ADMINISTRATOR = f'set -- "$(command -v k3s || echo k3s)" "$@"; test -r {KUBECONFIG} && exec "$@"; exec sudo "$@"'
_BEST_SHELL = "command -v bash >/dev/null && exec bash; exec sh"


def running_containers(pod: Pod) -> list[Container]:
    return [item for item in pod.containers if item.state is ContainerState.RUNNING and not pod.node_lost]


def shell_command(pod: Pod, container: str) -> tuple[str, ...]:
    target = (f"--kubeconfig={KUBECONFIG}", f"--namespace={pod.namespace}", f"--container={container}", pod.name)
    script = f"{path_script('k3s')}; {_AS_ADMINISTRATOR}"
    return ("sh", "-c", script, "sh", "kubectl", "exec", "-it", *target, "--", "sh", "-c", _BEST_SHELL)
