"""The labs in which faults are drawn, each with its workload, clients, files and options."""

import json
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, ClassVar

from tests.faults import clients
from tests.faults.clients import Client, use_any_server
from tests.faults.inventory import Inventory, Listener, discover
from tests.faults.kinds import Option
from tests.lab import drbd_pair
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.inside import node_command
from tests.lab.netns import setns
from tests.lab.paths import HUB_ADDRESS, node_address, node_name
from tests.lab.program import PROGRAM
from tests.lab.services import ceph, consul, k3s, shares

SETUP_SECONDS = 900
VIRTUAL_IP = "10.77.0.100"
WEB_PORT = 8081
GLUSTER_PATHS = (
    "/etc/glusterfs/glusterd.vol",
    "/var/lib/glusterd/glusterd.info",
    "/var/lib/glusterd/vols/*/info",
    "/bricks/d1/*",
)


def _volume_option(name: str, value: str, *cause_words: str) -> Option:
    flip = f"gluster --mode=script volume set {shares.VOLUME} {name} {value}"
    restore = f"gluster --mode=script volume reset {shares.VOLUME} {name}"
    return Option(name, flip, restore, (name, *cause_words))


def _allow_only(*addresses: str) -> str:
    return f"gluster --mode=script volume set {shares.VOLUME} auth.allow {','.join(addresses)}"


# A volume that a whole network can mount bypasses the restriction of its shares, which is a warning.
ALLOW_LAB_MACHINES = _allow_only(HUB_ADDRESS, *map(node_address, (1, 2, 3)))
VOLUME_OPTIONS = (
    _volume_option("features.read-only", "on", "read-only"),
    Option("auth.allow", _allow_only("192.0.2.1"), ALLOW_LAB_MACHINES, ("auth.allow",)),
    _volume_option("auth.reject", HUB_ADDRESS),
    _volume_option("server.root-squash", "on", "squash"),
    _volume_option("features.worm", "on", "WORM"),
    _volume_option("storage.reserve", "99", "reserve"),
    _volume_option("cluster.self-heal-daemon", "off", "self-heal"),
)


class Scene:
    """A lab with a workload.

    Attributes:
        lab_options: The arguments of `Lab.up`.
        path_patterns: The files and directories that faults may touch.
        failover_seconds: How long clients may fail when a node goes down or comes back.
        rejoin_seconds: How long a booted node needs to take its share of the work again.
        recovery_seconds: How long to wait for recovery before the lab is rebuilt.
        aftermath_seconds: How long after the end of a fault the service may begin to report it.
        parallel_commands: How many of the application's commands the nodes can serve at once.
    """

    name: ClassVar[str]
    lab_options: ClassVar[Mapping[str, Any]]
    path_patterns: ClassVar[tuple[str, ...]]
    options: ClassVar[tuple[Option, ...]] = ()
    failover_seconds = 45
    rejoin_seconds = 8
    recovery_seconds = 25
    aftermath_seconds = 0
    parallel_commands = 4

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.nodes = list(lab.spec.all_numbers)
        self.addresses = [node_address(n) for n in self.nodes]

    def set_up(self) -> None:
        """Create the workload."""

    def clients(self) -> dict[str, Client]:
        """Return the clients that should be served now, by name. They are run on the workstation."""
        raise NotImplementedError

    def inventory(self, n: int) -> Inventory:
        return discover(self.lab, n, self.path_patterns)

    def save(self) -> None:
        """Remember the healthy state."""

    def clean_up(self) -> None:
        """Do what an administrator would after any fault has been undone."""

    def running_nodes(self) -> list[int]:
        return [node.n for node in self.lab.status() if node.on]

    def _configure(self, line: str, text: str | None = None) -> None:
        words = ("--cluster", str(self.lab.profile_path), *line.split(), "--yes")
        self.lab.hub(*PROGRAM, *words, text=text, timeout=SETUP_SECONDS)

    def _on_any_node(self, client: Callable[..., object], **arguments: object) -> Client:
        return partial(use_any_server, partial(client, **arguments), self.addresses)

    def _volume_client(self) -> Client:
        addresses = {node_name(n): node_address(n) for n in self.nodes}
        return self._on_any_node(clients.use_gluster_volume, volume=shares.VOLUME, addresses=addresses)

    def _shorten_ping_timeout(self) -> None:
        self.lab.exec(1, "gluster", "--mode=script", "volume", "set", shares.VOLUME, "network.ping-timeout", "10")


class GlusterScene(Scene):
    """A replicated volume, etcd, and a web service behind HAProxy and a virtual IP."""

    name = "gluster"
    lab_options: ClassVar = {"nodes": 3, "disks": 1, "disk_mb": 512, "balancers": 2}
    path_patterns = (
        *GLUSTER_PATHS,
        "/etc/haproxy/*.cfg",
        "/etc/keepalived/*.conf",
        "/etc/default/etcd",
        "/etc/etcd/pki/*",
        "/var/lib/etcd/*",
    )
    options = VOLUME_OPTIONS

    def set_up(self) -> None:
        shares.create_volume(self.lab.spec)
        self._shorten_ping_timeout()
        self._configure(f"balancer vip set web {VIRTUAL_IP}/24 node1 node2")

    def clients(self) -> dict[str, Client]:
        return {
            "volume": self._volume_client(),
            "etcd": self._on_any_node(clients.use_etcd, pki=self.lab.paths.pki),
            "web": partial(clients.use_web_server, VIRTUAL_IP, port=80),
        }

    def clean_up(self) -> None:
        self.lab.exec(1, "gluster", "volume", "heal", shares.VOLUME, check=False)


def _share_option(name: str, value: str, *cause_words: str) -> Option:
    """Return an option of the SMB share. Its previous value is kept on the node."""
    parameter = f"{shares.SHARE} '{name}'"
    flip = f"net conf showshare {shares.SHARE} >/var/tmp/share.conf; net conf setparm {parameter} {value}"
    restore = f"net conf import /var/tmp/share.conf {shares.SHARE}"
    return Option(name.replace(" ", "-"), flip, restore, (name, *cause_words))


class SharesScene(Scene):
    """An SMB share and an NFS export on a volume, at three floating addresses."""

    name = "shares"
    lab_options: ClassVar = {"nodes": 3, "disks": 1, "disk_mb": 512, "etcd": False, "shares_installed": True}
    path_patterns = (
        *GLUSTER_PATHS,
        "/etc/samba/*.conf",
        "/etc/ctdb/*.conf",
        "/etc/ctdb/nodes",
        "/etc/ctdb/public_addresses",
        "/etc/ganesha/ganesha.conf",
        "/var/lib/ctdb/persistent",
        f"{shares.MOUNT_POINT}/*",
    )
    options = (
        *VOLUME_OPTIONS,
        _share_option("available", "no", "disabled"),
        _share_option("read only", "yes", "read-only"),
        _share_option("valid users", "nobody-known", "nobody-known"),
        _share_option("hosts deny", HUB_ADDRESS),
        _share_option("path", "/srv/nowhere", "/srv/nowhere"),
        _share_option("vfs objects", "unknown_module", "unknown_module"),
    )
    failover_seconds = 75
    rejoin_seconds = 25
    recovery_seconds = 90

    def set_up(self) -> None:
        self._configure(f"share setup --volume {shares.VOLUME} --address {','.join(shares.FLOATING_ADDRESSES)}")
        self._shorten_ping_timeout()
        self.lab.sh(1, ALLOW_LAB_MACHINES)
        self._configure("share group create sales")
        add_user = f"share user create {shares.SMB_USER} --group sales --password-file /dev/stdin"
        self._configure(add_user, text=f"{shares.SMB_PASSWORD}\n")
        self._configure(f"share create {shares.SHARE} {shares.VOLUME} --user @sales")
        self._configure("share nfs setup")
        export = f"builds --volume {shares.VOLUME} --directory builds --rw 10.77.0.0/24 --versions 3,4"
        self._configure(f"share nfs create {export} --accept-lost-updates")

    def clients(self) -> dict[str, Client]:
        login = f"{shares.SMB_USER}%{shares.SMB_PASSWORD}"
        named = {"volume": self._volume_client()}
        for address in shares.FLOATING_ADDRESSES:
            named[f"SMB {address}"] = partial(clients.use_smb_share, address, share=shares.SHARE, login=login)
            for version in (3, 4):
                client = partial(clients.use_nfs_export, address, export="/builds", version=version)
                named[f"NFS {version} {address}"] = client
        return named

    def clean_up(self) -> None:
        self.lab.exec(1, "gluster", "volume", "heal", shares.VOLUME, check=False)


def _ceph_option(name: str, flip: str, restore: str, *cause_words: str) -> Option:
    return Option(name, f"ceph {flip}", f"ceph {restore}", (name, *cause_words))


class CephScene(Scene):
    """A replicated pool with a user of its own."""

    name = "ceph"
    lab_options: ClassVar = {"nodes": 3, "disks": 0, "etcd": False, "gluster": False, "ceph": 3}
    path_patterns = (
        "/etc/ceph/ceph.*",
        "/var/lib/ceph/*/ceph-*/keyring",
        "/var/lib/ceph/mon/*/store.db",
        "/var/lib/ceph/osd/*",
    )
    options = (
        _ceph_option("pause", "osd set pause", "osd unset pause", "paused", "pauserd", "pausewr"),
        _ceph_option("noout", "osd set noout", "osd unset noout"),
        _ceph_option("quota", "osd pool set-quota vms max_bytes 1", "osd pool set-quota vms max_bytes 0"),
        _ceph_option("full-ratio", "osd set-full-ratio 0.0001", "osd set-full-ratio 0.95", "full"),
        _ceph_option("min_size", "osd pool set vms min_size 3", "osd pool set vms min_size 2"),
        _ceph_option("reweight", "osd crush reweight osd.1 0", "osd crush reweight osd.1 0.0098", "osd.1", "weight"),
        _ceph_option("blocklist", f"osd blocklist add {HUB_ADDRESS}", f"osd blocklist rm {HUB_ADDRESS}", "blocklisted"),
    )
    rejoin_seconds = 15
    recovery_seconds = 70
    aftermath_seconds = 20  # osd_heartbeat_grace

    def set_up(self) -> None:
        spec = self.lab.spec
        ceph.run_commands(spec, "osd pool create vms 8", "osd pool application enable vms rbd")
        self.lab.exec(1, "rbd", "create", "vms/disk", "--size", "1G", timeout=SETUP_SECONDS)
        capabilities = ("mon", "profile rbd", "osd", "profile rbd pool=vms")
        key = ceph.query(spec, "auth", "get-or-create", "client.vms", *capabilities)[0]["key"]
        client_section = f"[client]\nkey = {key}\nkeyring = /dev/null\nadmin_socket =\nlog_file =\n"
        (self.lab.paths.root / "client.conf").write_text(ceph.configuration(spec) + client_section)

    def clients(self) -> dict[str, Client]:
        configuration = self.lab.paths.root / "client.conf"
        return {"pool": partial(clients.use_ceph_pool, configuration=configuration, user="vms", pool="vms")}

    def clean_up(self) -> None:
        self.lab.exec(1, "timeout", "10", "ceph", "crash", "archive-all", check=False)


def _consul_option(name: str, flip: str, restore: str, *cause_words: str) -> Option:
    command = f"CONSUL_HTTP_TOKEN={MANAGEMENT_TOKEN} consul"
    return Option(name, f"{command} {flip}", f"{command} {restore}", cause_words)


class ConsulScene(Scene):
    """Three servers. The clients are programs on the nodes, which use their local agent."""

    name = "consul"
    lab_options: ClassVar = {"nodes": 3, "disks": 0, "etcd": False, "gluster": False, "consul": 3}
    path_patterns = (
        f"{consul.CONFIG_DIRECTORY}/*",
        f"{consul.DATA_DIRECTORY}/raft",
        f"{consul.DATA_DIRECTORY}/node-id",
    )
    options = (
        _consul_option("maintenance", "maint -enable", "maint -disable", "maintenance"),
        _consul_option(
            "dns-policy",
            "acl token update -id anonymous -description anonymous",
            "acl token update -id anonymous -policy-name dns",
            "ACL",
            "token",
        ),
    )

    def set_up(self) -> None:
        consul.add_sample_services(self.lab.spec)
        api = consul.api(self.lab.spec)
        rules = 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }'
        api.put("/acl/policy", {"Name": "dns", "Rules": rules})
        api.put("/acl/token/00000000-0000-0000-0000-000000000002", {"Policies": [{"Name": "dns"}]})  # anonymous

    def clients(self) -> dict[str, Client]:
        local_clients = {
            "store": partial(clients.use_consul_store, token=MANAGEMENT_TOKEN),
            "DNS": partial(clients.resolve_name, "web-ui.service.consul", port=8600),
        }
        return {
            f"{name} on {node_name(n)}": partial(self._run_on_node, n, client)
            for n in self.running_nodes()
            for name, client in local_clients.items()
        }

    def _run_on_node(self, n: int, client: Client) -> None:
        setns(self.lab.paths.node_netns_file(n))
        client()


class SwarmScene(Scene):
    """Three managers and a web service. Its port is published in host mode, which needs no IPVS."""

    name = "swarm"
    lab_options: ClassVar = {"nodes": 3, "disks": 0, "etcd": False, "gluster": False, "docker": 3, "swarm": True}
    path_patterns = (
        "/etc/default/docker",
        "/etc/containerd/*",
        "/var/lib/docker/swarm/*",
        "/var/lib/docker/swarm/certificates/*",
    )
    options = (
        Option(
            "drain",
            "docker node update --availability drain node2",
            "docker node update --availability active node2",
            ("node2",),
        ),
        Option(
            "image",
            "docker service update -d --image broken:1 web",
            "docker service update -d --image web:1 web",
            ("web",),
        ),
        Option(
            "port",
            "docker service update -d --update-parallelism 0 --env-add PORT=81 web",
            "docker service update -d --env-rm PORT web",
            ("web",),
        ),
    )
    rejoin_seconds = 12
    recovery_seconds = 35

    def set_up(self) -> None:
        port = f"--publish=mode=host,target=80,published={WEB_PORT}"
        options = ("--detach", "--name=web", "--mode=global", "--stop-grace-period=1s", port)
        self.lab.exec(1, "docker", "service", "create", *options, "web:1")

    def clients(self) -> dict[str, Client]:
        shells = {node_name(n): node_command(self.lab.spec, n, ["sh"]) for n in self.running_nodes()}
        return {
            "web": self._on_any_node(clients.use_web_server, port=WEB_PORT),
            "managers": partial(use_any_server, lambda node: clients.use_swarm_manager(shells[node]), list(shells)),
        }


class K3sScene(Scene):
    """Three servers and a web service. Its pods use the nodes' network, since the lab has no kube-proxy."""

    name = "k3s"
    lab_options: ClassVar = {"nodes": 3, "disks": 0, "etcd": False, "gluster": False, "k3s": 3, "k3s_servers": 3}
    path_patterns = (
        "/etc/rancher/k3s/*",
        f"{k3s.TLS}/serving-*",
        f"{k3s.AGENT}/*.kubeconfig",
        "/var/lib/rancher/k3s/server/db",
    )
    options = (
        Option("cordon", "k3s kubectl cordon node2", "k3s kubectl uncordon node2", ("node2",)),
        Option(
            "image", "k3s kubectl set image ds/web web=broken:1", "k3s kubectl set image ds/web web=web:1", ("web",)
        ),
        Option("port", "k3s kubectl set env ds/web PORT=81", f"k3s kubectl set env ds/web PORT={WEB_PORT}", ("web",)),
    )
    failover_seconds = 60
    rejoin_seconds = 20
    recovery_seconds = 60

    def set_up(self) -> None:
        labels = {"app": "web"}
        container = {"name": "web", "image": "web:1", "env": [{"name": "PORT", "value": str(WEB_PORT)}]}
        pod = {"hostNetwork": True, "terminationGracePeriodSeconds": 1, "containers": [container]}
        daemon_set = {
            "selector": {"matchLabels": labels},
            "updateStrategy": {"rollingUpdate": {"maxUnavailable": "100%"}},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        }
        service = {"selector": labels, "clusterIP": "None", "ports": [{"name": "http", "port": WEB_PORT}]}
        for version, kind, spec in (("apps/v1", "DaemonSet", daemon_set), ("v1", "Service", service)):
            manifest = {"apiVersion": version, "kind": kind, "metadata": {"name": "web"}, "spec": spec}
            k3s.kubectl(self.lab.spec, "create", "--validate=false", "--filename=-", text=json.dumps(manifest))
        copies = {"ca.crt": "server-ca.crt", "client.crt": "client-admin.crt", "client.key": "client-admin.key"}
        for name, original in copies.items():
            (self.lab.paths.root / "k3s" / name).write_text(self.lab.exec(1, "cat", f"{k3s.TLS}/{original}").stdout)

    def clients(self) -> dict[str, Client]:
        return {
            "web": self._on_any_node(clients.use_web_server, port=WEB_PORT),
            "API": self._on_any_node(clients.use_kubernetes_api, pki=self.lab.paths.root / "k3s"),
        }


class DrbdScene(Scene):
    """A file system on DRBD, mounted on the first of two guests. The client is a program on that guest."""

    name = "drbd"
    lab_options: ClassVar = {"nodes": 0, "guests": 2}
    path_patterns = ("/etc/drbd.conf", "/etc/drbd.d/*")
    options = (
        Option("disconnect", "drbdadm disconnect r0", "drbdadm connect r0", ("node1", "disconnected")),
        Option("detach", "drbdadm detach r0", "drbdadm attach r0", ("node1", "diskless")),
        Option("suspend-io", "drbdadm suspend-io r0", "drbdadm resume-io r0", ("node1", "suspended")),
    )
    failover_seconds = 90
    rejoin_seconds = 30
    recovery_seconds = 90
    parallel_commands = 1  # more would overload the emulated processors

    def set_up(self) -> None:
        drbd_pair.create_pair(self.lab)
        self.lab.exec(1, "install", "-d", "-o", "nobody", f"{drbd_pair.MOUNT_POINT}/files")
        for n in self.nodes:
            self.lab.sh(n, "systemctl enable drbd && sync", timeout=SETUP_SECONDS)

    def clients(self) -> dict[str, Client]:
        login = node_command(self.lab.spec, 1, [])
        return {"file system": partial(clients.use_mounted_file_system, login, mount_point=drbd_pair.MOUNT_POINT)}

    def inventory(self, n: int) -> Inventory:
        inventory = super().inventory(n)
        inventory.listeners["tcp/7788"] = Listener("tcp", {7788}, is_local=False)  # DRBD listens only until it connects
        return inventory

    def save(self) -> None:
        self.lab.save_guests()

    def clean_up(self) -> None:
        self.lab.restore_guests()


SCENES: dict[str, type[Scene]] = {
    scene.name: scene for scene in (GlusterScene, SharesScene, CephScene, ConsulScene, SwarmScene, K3sScene, DrbdScene)
}
