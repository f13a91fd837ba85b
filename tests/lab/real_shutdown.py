"""Make the lab's nodes shut down like real machines, and record what was still running at the decisive moments.

A node of the lab keeps its network to the end, so the kernel closes the connections of whatever is killed last.
"""

from tests.lab.cluster import Lab

LOG = "/var/log/lab-shutdown"
BOOT_SECONDS = 10  # without a network, which is longer than the TCP timeouts of `share setup`

# Like ifupdown's networking.service, which stops after all units that are ordered after network.target
_NETWORK_UNIT = f"""\
[Unit]
DefaultDependencies=no
After=local-fs.target
Wants=network.target
Before=network.target network-online.target shutdown.target
Conflicts=shutdown.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'ip link show up | grep -q eth0 || sleep {BOOT_SECONDS}; ip link set eth0 up'
ExecStop=/bin/sh -c 'pgrep --list-name ^gluster >> {LOG}; ip link set eth0 down'
[Install]
WantedBy=multi-user.target
"""
# As in extras/systemd/glusterd.service.in of GlusterFS. Debian's unit stops the bricks too.
_UPSTREAM_GLUSTERD = "[Service]\nKillMode=process\n"
_CTDB_WITNESS = f"""\
[Service]
ExecStop=
ExecStop=-/bin/sh -c '[ "$(ctdb leader)" != "$(ctdb pnn)" ] || echo leader >> {LOG}'
ExecStop=-/bin/sh -c 'ctdb -X ip | grep -F "|$(ctdb pnn)|" >> {LOG}'
ExecStop=/usr/bin/ctdb shutdown
"""
_FILES = {
    "lab-network.service": _NETWORK_UNIT,
    "glusterd.service.d/upstream.conf": _UPSTREAM_GLUSTERD,
    "ctdb.service.d/witness.conf": _CTDB_WITNESS,
}


def shut_down_like_real_machines(lab: Lab) -> None:
    for n in lab.spec.joined_numbers:
        for name, text in _FILES.items():
            lab.exec(n, "install", "-D", "-m", "644", "/dev/stdin", f"/etc/systemd/system/{name}", text=text)
        lab.sh(n, f"touch {LOG} && systemctl daemon-reload && systemctl enable --now lab-network")


def take_abandoned_duties(lab: Lab, n: int) -> list[str]:
    """Return what the node had not given up at its shutdowns since the last call.

    These are the processes of GlusterFS when its network stopped, and its leadership and addresses when CTDB stopped.
    """
    return lab.sh(n, f"cat {LOG} && : > {LOG}").stdout.splitlines()
