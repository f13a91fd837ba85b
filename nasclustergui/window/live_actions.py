"""The actions that cannot work on a recording, because they open connections or write to this workstation."""

_LIVE_ACTION_PREFIXES = (
    "cluster.backup",
    "cluster.gluster_tls",
    "cluster.replace_credentials",
    "cluster.update",
    "consul.login",
    "consul.recover",
    "consul.restore",
    "consul.snapshot",
    "k3s.apply",
    "k3s.certificates",
    "k3s.snapshot",
    "node.change_address",
    "node.heartbeat",
    "node.join",
    "node.remove",
    "node.rename",
    "node.replace",
    "node.shutdown",
    "power.shutdown",
    "power.start",
    "power.ups_",
    "s3.remove-gateway",
    "storage.add-space",
    "storage.replace-disk",
    "terminal.",
)


def needs_live_cluster(action: str) -> bool:
    """Return whether an action, such as "node.remove:node3", is refused in a recording."""
    return action.startswith(_LIVE_ACTION_PREFIXES)
