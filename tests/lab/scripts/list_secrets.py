"""Print the secrets of this lab node's services as JSON, by kind."""

import json
import re
import subprocess

# A command that prints them, and a pattern that finds them
SOURCES = {
    "GlusterFS": ("cat /var/lib/glusterd/vols/*/info", r"^(?:username|password)=(.+)"),
    "Ceph": ("cat /etc/ceph/*keyring /var/lib/ceph/*/*/keyring; timeout 60 ceph auth export", r"key = (\S+)"),
    "S3": ("timeout 120 radosgw-admin user info --uid office", r'"secret_key": "(.+)"'),
    "Swarm": ("docker swarm join-token -q worker; docker swarm join-token -q manager", r"^SWMTKN-.*-(\w+)"),
    "Consul": ("cat /etc/consul.d/*", r'"?(?:encrypt|master|agent|default)"? ?[:=] ?"([^"]{20,})"'),
    "K3s": ("cat /var/lib/rancher/k3s/server/token", r"([^:\s]{8,})$"),
    "kubeconfig": ("cat /etc/rancher/k3s/k3s.yaml", r"(?:client-key-data: .{120}|token: )(\S{12,40})"),
    "keepalived": ("cat /etc/keepalived/keepalived.conf", r"auth_pass (\S+)"),
    "Samba": ("pdbedit -Lw", r":([0-9A-F]{32}):"),
    "logins": ("cat /etc/shadow", r"\$([\w./]{20,}):"),
    # The first line of a key is mostly the same in all keys, but has the secret part of an EC key.
    "private keys": (
        "grep -rIh -A1 -E 'BEGIN (EC |RSA )?PRIVATE KEY' /etc /var/lib/rancher/k3s/server/tls /var/lib/docker/swarm",
        r"^([\w+/]{64})$",
    ),
}

found = {}
for kind, (command, pattern) in SOURCES.items():
    output = subprocess.run(["sh", "-c", command], capture_output=True, text=True, errors="replace", check=False).stdout
    found[kind] = re.findall(pattern, output, re.MULTILINE)
print(json.dumps(found))
