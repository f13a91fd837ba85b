"""The parsers of the `k3s` commands that run plans, and of those that prepare them."""

from nasclustergui.console.commands import CommandGroup, non_negative_int
from nasclustergui.console.path_arguments import set_local_when
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.cli.options import add_namespace_option
from nasclustergui.subsystems.k3s.hosts.model import DEFAULT_SNAPSHOT_FOLDER


def add_commands(commands: CommandGroup) -> None:
    _add_workload_commands(commands)
    _add_node_commands(commands)
    _add_manifest_commands(commands)
    _add_host_commands(commands)


def _add_workload_commands(commands: CommandGroup) -> None:
    add = commands.add_command
    workload = {"workload": _("NAME or KIND/NAME, such as deployment/web")}
    scale = add("scale", _("set a workload's number of replicas"), "workloads.cli:scale", workload, runs_plan=True)
    scale.add_argument("replicas", metavar="REPLICAS", type=non_negative_int, help=_("the new number of replicas"))
    restart = add("restart", _("replace a workload's pods"), "workloads.cli:restart", workload, runs_plan=True)
    image = add("set-image", _("change the image of a container"), "workloads.cli:set_image", workload, runs_plan=True)
    image.add_argument("image", metavar="[CONTAINER=]IMAGE", help=_("name the container if there are several"))
    history = add("history", _("list a workload's revisions"), "workloads.cli:history", workload)
    rollback = add("rollback", _("return to an earlier revision"), "workloads.cli:rollback", workload, runs_plan=True)
    rollback.add_argument(
        "--to-revision", metavar="N", type=non_negative_int, default=0, help=_("default: the previous one")
    )
    target = {"object": _("KIND/NAME, such as pod/web-0")}
    delete = add("delete", _("delete an object"), "deletion.cli:delete", target, runs_plan=True)
    for parser in (scale, restart, image, history, rollback, delete):
        add_namespace_option(parser)


def _add_node_commands(commands: CommandGroup) -> None:
    add = commands.add_command
    node = {"node": _("the node's name in the profile or in Kubernetes")}
    add("cordon", _("schedule no new pods on a node"), "drain.cli:cordon", node, runs_plan=True)
    add("uncordon", _("schedule pods on a node again"), "drain.cli:uncordon", node, runs_plan=True)
    drain = add("drain", _("cordon a node and evict its pods"), "drain.cli:drain", node, runs_plan=True)
    flags = {
        "--delete-emptydir-data": _("evict pods with emptyDir volumes, and delete that data"),
        "--force": _("delete pods that have no controller"),
        "--only-movable": _("leave pods on the node if they cannot move"),
    }
    for flag, text in flags.items():
        drain.add_argument(flag, action="store_true", help=text)


def _add_manifest_commands(commands: CommandGroup) -> None:
    diff = commands.add_command("diff", _("show what applying manifests would change"), "manifests.cli:diff")
    apply = commands.add_command(
        "apply", _("create or update objects from manifests"), "manifests.cli:apply", runs_plan=True
    )
    apply.add_argument("--force-conflicts", action="store_true", help=_("overwrite fields that others have set"))
    for parser in (diff, apply):
        files = _("a YAML or JSON file, a folder of them, or - for standard input")
        parser.add_argument("files", nargs="+", metavar="FILE", help=files)
        parser.add_argument(
            "-n", "--namespace", default="", help=_("the namespace for objects that do not specify one")
        )


def _add_host_commands(commands: CommandGroup) -> None:
    commands.subgroup("certificate", _("list and renew the nodes' certificates"))
    text = _("show when the nodes' certificates expire")
    commands.add_list_command("certificate", text, "hosts.cli:certificates")
    text = _("renew expiring certificates by restarting K3s")
    commands.add_nested_command("certificate", "renew", text, "hosts.cli:renew_certificates", runs_plan=True)
    snapshot = commands.add_command(
        "snapshot", _("save the datastore and the token on a server"), "hosts.cli:snapshot", runs_plan=True
    )
    snapshot.add_argument("--node", default="", help=_("the server (default: the first that runs)"))
    folder = _("the folder on the server (default: {folder})").format(folder=DEFAULT_SNAPSHOT_FOLDER)
    snapshot.add_argument("--folder", default=DEFAULT_SNAPSHOT_FOLDER, help=folder)
    set_local_when(snapshot, "folder", lambda _options: False)
