"""The connection test of the Loki that the profile names."""

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile, ServerKind
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.read.loki import read_node_selectors


def check_server(profile: Profile, nodes: SshNodes, job: Job) -> tuple[bool, str]:
    """See `Subsystem.check_server`."""
    server = ExternalServerClient(profile, ServerKind.LOKI, nodes)
    selectors = read_node_selectors(server, job)
    if missing := [node.name for node in profile.nodes if node.name not in selectors]:
        text = _("{server} responds, but has no logs of {nodes}. Check the tenant and the label that names the node.")
        return False, text.format(server=server.name, nodes=", ".join(missing))
    return True, _("{server} has logs of all nodes.").format(server=server.name)
