"""Commands that run etcdctl on a node, for when this workstation cannot log in to etcd."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_script
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.machines.scripts import shell

_PRELUDE = load_script("etcd", "etcdctl_login.sh")
_REGISTERED_ROLE_SCRIPT = """set -a; . "$1"; ETCDCTL_API=3 NO_PROXY='*'
etcdctl get --print-value-only "/cluster/nodes/$NODE_NAME/role"
"""

# Prints the role that the node's heartbeat has registered, using the heartbeat's own login.
READ_REGISTERED_ROLE = shell(_REGISTERED_ROLE_SCRIPT, SETTINGS_PATH)


def etcdctl_script(script: str, *arguments: str, endpoints: Sequence[str], tls_files: TlsPaths) -> Command:
    """Run a script in which etcdctl is logged in, and `retry COMMAND` repeats a command for up to two minutes."""
    login = (",".join(endpoints), tls_files.ca, tls_files.cert, tls_files.key)
    return shell(_PRELUDE + script, *login, *arguments, timeout=180.0)
