"""SSH keys of several administrators, and a node list."""

from base64 import b64encode
from dataclasses import replace

from nasclustergui.cluster.administrators.keys import KeyFacts
from nasclustergui.cluster.credentials.model import AuthorizedKey, NodeLogins
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile, SshDefaults
from nasclustergui.session.node_list.model import ListedNode

FILE = "/root/.ssh/authorized_keys"
PROFILE = Profile(
    "office",
    tuple(NodeProfile(f"nas{n}", f"192.0.2.{n}") for n in (1, 2, 3)),
    ssh=SshDefaults(config="", known_hosts="/nonexistent/known_hosts"),
    etcd=EtcdProfile(tuple(f"https://192.0.2.{n}:2379" for n in (1, 2, 3))),
    balancers=("nas3",),
)


def key_blob(name: str) -> bytes:
    return b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + name.encode().ljust(32)


def user_key(name: str, **fields: str) -> AuthorizedKey:
    return replace(AuthorizedKey("root", key_blob(name), FILE, "root", comment=name), **fields)


def key_facts(**keys_by_node: tuple[AuthorizedKey, ...]) -> KeyFacts:
    logins = {node: NodeLogins(keys, active_files=frozenset({FILE})) for node, keys in keys_by_node.items()}
    return KeyFacts(logins, dict.fromkeys(logins, "root"), own_keys=frozenset({user_key("own").fingerprint}))


def host_key(name: str) -> str:
    return f"ssh-ed25519 {b64encode(key_blob(name)).decode()}"


def listed_node(n: int, **fields: object) -> ListedNode:
    host = f"192.0.2.{n}"
    return replace(ListedNode(f"nas{n}", host, (host_key(f"nas{n}"),), etcd_endpoint=f"https://{host}:2379"), **fields)
