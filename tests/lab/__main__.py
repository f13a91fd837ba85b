"""Command line of the lab: ``python -m tests.lab up``, ``down``, ``ssh 1 …``; see docs/lab.md."""

import argparse
import dataclasses
import json
import os
import signal
import sys
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from tests.lab import inside, profile
from tests.lab.cluster import Lab, take_down
from tests.lab.paths import NAME_VARIABLE, LabError, default_name
from tests.lab.roots import OS_VARIABLE, default_os
from tests.lab.shell import clean_environment
from tests.lab.spec import Spec

FAULTS: dict[str, tuple[str, Callable[[Lab, int], None]]] = {
    "poweroff": ("cut a node's power", Lab.poweroff),
    "poweron": ("boot a node and wait until it is ready", Lab.poweron),
    "unplug": ("disconnect a node's network", Lab.unplug),
    "plug": ("reconnect a node's network", Lab.plug),
    "freeze": ("suspend all processes of a node", Lab.freeze),
    "thaw": ("resume a frozen node", Lab.thaw),
}


def parser() -> argparse.ArgumentParser:
    """Return the argument parser."""
    top = argparse.ArgumentParser(prog="python -m tests.lab", description=__doc__)
    commands = top.add_subparsers(dest="command", required=True)
    _add_up(_command(commands, "up", "start a lab", _up))
    _command(commands, "down", "remove a lab, or what is left of it", _down)
    _command(commands, "status", "show the status of the nodes", _status).add_argument("--json", action="store_true")
    for name, text, action in (
        ("ssh", "run a command on a node over SSH (a shell without CMD)", _ssh),
        ("exec", "run a command inside a node without SSH", _exec),
    ):
        sub = _command(commands, name, text, action)
        sub.add_argument("node", type=int)
        sub.add_argument("words", metavar="CMD", nargs=argparse.REMAINDER)
    hub = _command(commands, "hub", "run a command on the lab's workstation", _hub)
    hub.add_argument("words", metavar="CMD", nargs=argparse.REMAINDER)
    for name, (text, _) in FAULTS.items():
        _command(commands, name, text, _fault).add_argument("node", type=int)
    _command(commands, "save", "save the memory and disks of the guests", _save)
    _command(commands, "restore", "return the guests to their saved state", _restore)
    return top


def _command(
    commands: argparse._SubParsersAction[argparse.ArgumentParser],
    name: str,
    text: str,
    action: Callable[[argparse.Namespace], int],
) -> argparse.ArgumentParser:
    sub = commands.add_parser(name, help=text, description=text)
    sub.add_argument("--name", default=default_name(), help=f"name of the lab (default: ${NAME_VARIABLE} or “lab”)")
    sub.set_defaults(action=action)
    return sub


def _add_up(up: argparse.ArgumentParser) -> None:
    fields = {field.name: field.default for field in dataclasses.fields(Spec)}
    up.add_argument("-n", "--nodes", type=int, default=fields["nodes"])
    up.add_argument(
        "--os",
        default=default_os(),
        help=f"the nodes' operating system: host, debian13 or testing (default: ${OS_VARIABLE} or host)",
    )
    up.add_argument("--disks", type=int, default=fields["disks"], help="brick disks per node")
    up.add_argument("--bare", action="store_true", help="boot fresh Debian 13 machines, with a package repository")
    up.add_argument("--blank-disks", type=int, metavar="N", help="blank disks per node (default: 2 with --bare)")
    up.add_argument("--storage-network", action="store_true", help="connect the nodes by a second network")
    up.add_argument("--no-key", dest="authorized_key", action="store_false", help="allow only password logins")
    up.add_argument("--disk-mb", type=int, default=fields["disk_mb"], help="size of each disk in MiB (sparse files)")
    up.add_argument(
        "--memory-mb", type=int, default=fields["memory_mb"], help="MiB that a node may write outside its bricks"
    )
    up.add_argument("--profile", type=Path, metavar="FILE", help="also write the cluster profile to FILE")
    up.add_argument("--no-etcd", dest="etcd", action="store_false", help="omit etcd")
    up.add_argument("--etcd-auth", action="store_true", help="enable etcd authentication")
    up.add_argument("--snap", action="store_true", help="emulate thin LVM so that GlusterFS can take snapshots")
    up.add_argument("--georep", action="store_true", help="provide gsyncd and allow root logins between nodes")
    up.add_argument("--joined", type=int, default=0, metavar="N", help="join only the first N nodes to the cluster")
    up.add_argument(
        "--called", default=fields["called"], metavar="NAME", help="use NAME1, NAME2 … as the GlusterFS peer names"
    )
    up.add_argument("--balancers", type=int, default=0, metavar="N", help="run HAProxy and keepalived on N nodes")
    up.add_argument(
        "--docker", type=int, nargs="?", const=-1, default=0, metavar="N", help="run Docker on N nodes (default: all)"
    )
    up.add_argument("--swarm", action="store_true", help="form a swarm with the first three nodes as managers")
    up.add_argument(
        "--k3s", type=int, nargs="?", const=-1, default=0, metavar="N", help="run Kubernetes on N nodes (default: all)"
    )
    up.add_argument("--k3s-servers", type=int, default=1, metavar="N", help="make N of them servers (default: 1)")
    up.add_argument(
        "--consul", type=int, nargs="?", const=-1, default=0, metavar="N", help="run Consul on N nodes (default: all)"
    )
    up.add_argument("--consul-servers", type=int, default=3, metavar="N", help="make N of them servers (default: 3)")
    up.add_argument("--no-consul-acl", dest="consul_acl", action="store_false", help="let Consul ask for no token")
    up.add_argument("--no-consul-dc2", dest="consul_dc2", action="store_false", help="omit the second datacenter")
    up.add_argument("--no-gluster", dest="gluster", action="store_false", help="omit GlusterFS")
    up.add_argument("--prometheus", type=int, default=0, metavar="N", help="run Prometheus on N nodes")
    up.add_argument(
        "--ceph", type=int, nargs="?", const=-1, default=0, metavar="N", help="run Ceph on N nodes (default: all)"
    )
    up.add_argument("--ceph-installed", action="store_true", help="keep Ceph's programs on nodes that do not run it")
    up.add_argument("--shares", action="store_true", help="run Samba and CTDB on a volume, and install NFS-Ganesha")
    up.add_argument("--shares-installed", action="store_true", help="provide the same programs, not configured")
    up.add_argument("--rbd-stand-in", action="store_true", help="emulate the kernel's RBD client for failover volumes")
    up.add_argument("--failover-volume", action="store_true", help="add Ceph and the failover volume “fast”")
    up.add_argument("--shell", default=fields["shell"], help="root's login shell")
    up.add_argument("--no-agent", dest="agent", action="store_false", help="omit the lab's own heartbeat service")
    up.add_argument("--guests", type=int, default=0, metavar="N", help="add N QEMU guests with DRBD, LVM and rbd")
    up.add_argument("--drbd", dest="guests", action="store_const", const=2, help="the same as --guests 2")
    up.add_argument("--guest-gluster", action="store_true", help="run glusterd on the guests")
    up.add_argument("--guest-holders", action="store_true", help="give the guests Debian 13, Ceph and Samba")
    up.add_argument("--whole-machine", action="store_true", help="add a QEMU machine with GRUB to a bare lab")
    up.add_argument("--no-peer", dest="peer", action="store_false", help="do not form a GlusterFS pool")


def _up(args: argparse.Namespace) -> int:
    # A CI runner sends SIGTERM on timeout. Exit through the clean-up code, as with Ctrl+C.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    started_at = time.monotonic()
    if args.docker < 0 or (args.swarm and not args.docker):
        args.docker = args.nodes
    if args.ceph < 0:
        args.ceph = args.nodes
    if args.consul < 0:
        args.consul = args.nodes
    if args.k3s < 0:
        args.k3s = args.nodes
    if args.blank_disks is None:
        args.blank_disks = 2 if args.bare else 0
    options = {field.name: getattr(args, field.name) for field in dataclasses.fields(Spec)}
    lab = Lab.up(**options)
    if args.profile:
        args.profile.write_text(profile.text(lab.spec))
    parts = ", ".join(f"{what} {seconds:.2f}" for what, seconds in lab.timings.items())
    print(f"lab “{lab.name}”: {len(lab.spec.all_numbers)} nodes up in {time.monotonic() - started_at:.1f} s ({parts})")
    print(f"profile: {lab.profile_path}")
    return 0


def _down(args: argparse.Namespace) -> int:
    started_at = time.monotonic()
    take_down(args.name)
    print(f"lab “{args.name}” is down ({time.monotonic() - started_at:.1f} s)")
    return 0


def _status(args: argparse.Namespace) -> int:
    lab = Lab.open(args.name)
    nodes = lab.status()
    if args.json:
        facts = {
            "name": lab.name,
            "profile": str(lab.profile_path),
            "ssh_key": str(lab.ssh_key),
            "credentials": lab.credentials,
            "nodes": [dataclasses.asdict(status) for status in nodes],
        }
        print(json.dumps(facts, indent=1))
        return 0
    for status in nodes:
        words = ["on" if status.on else "off", "plugged" if status.plugged else "unplugged"]
        words += ["frozen"] if status.frozen else []
        print(f"{status.name}  {status.address}  {', '.join(words)}" + (f"  pid {status.pid}" if status.pid else ""))
    return 0


def _command_argv(args: argparse.Namespace) -> list[str]:
    words: list[str] = args.words
    return words[1:] if words[:1] == ["--"] else words


def _exec_command(argv: list[str], environment: dict[str, str]) -> int:
    """Replace this process with the command, so that its exit code, signals and terminal are passed through."""
    sys.stdout.flush()
    os.execvpe(argv[0], argv, environment)


def _ssh(args: argparse.Namespace) -> int:
    lab = Lab.open(args.name)
    return _exec_command(inside.ssh_command(lab.spec, args.node, _command_argv(args)), clean_environment())


def _exec(args: argparse.Namespace) -> int:
    lab = Lab.open(args.name)
    return _exec_command(
        inside.node_command(lab.spec, args.node, _command_argv(args) or ["/bin/bash", "-l"]), clean_environment()
    )


def _hub(args: argparse.Namespace) -> int:
    lab = Lab.open(args.name)
    environment = os.environ | {NAME_VARIABLE: lab.name, "NAS_LAB_PROFILE": str(lab.profile_path)}
    return _exec_command(inside.hub_command(lab.paths, _command_argv(args) or ["/bin/bash"]), environment)


def _fault(args: argparse.Namespace) -> int:
    FAULTS[args.command][1](Lab.open(args.name), args.node)
    return 0


def _save(args: argparse.Namespace) -> int:
    Lab.open(args.name).save_guests()
    return 0


def _restore(args: argparse.Namespace) -> int:
    Lab.open(args.name).restore_guests()
    return 0


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command. On a LabError, print it to standard error and return 1."""
    args = parser().parse_args(argv)
    try:
        code: int = args.action(args)
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    return code


if __name__ == "__main__":
    sys.exit(main())
