"""Check that the Docker daemon would start again with the same data. It reads daemon.json only at startup."""

import json
import posixpath
from collections.abc import Iterator, Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secrets
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.model import DockerEngine

DEFAULT_DATA_ROOT = "/var/lib/docker"
_KEYS_OF_FLAGS = {  # only flags whose key in daemon.json has a different name
    "-H": "hosts",
    "-D": "debug",
    "-G": "group",
    "-b": "bridge",
    "-l": "log-level",
    "-p": "pidfile",
    "-s": "storage-driver",
    "--host": "hosts",
    "--label": "labels",
    "--log-opt": "log-opts",
    "--exec-opt": "exec-opts",
    "--storage-opt": "storage-opts",
    "--add-runtime": "runtimes",
    "--default-ulimit": "default-ulimits",
    "--registry-mirror": "registry-mirrors",
    "--insecure-registry": "insecure-registries",
    "--default-address-pool": "default-address-pools",
}


def check_daemon_config(engine: DockerEngine, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    """Read and evaluate the node's daemon.json. Raise NasError if it cannot be read."""
    command = Command(
        ("sh", "-c", resource_text("docker", "daemon_config.sh")), include_in_recording=False, read_only=True
    )
    return evaluate_daemon_config(engine, run_checked(cluster.nodes[engine.node], command, job).stdout)


def evaluate_daemon_config(engine: DockerEngine, output: str) -> Iterator[FailureEffect]:
    """Turn the output of daemon_config.sh into reasons not to reboot."""
    command_line, path, validation_error, text = [*output.split("\n", 3), "", "", ""][:4]
    if not posixpath.basename(command_line.partition(" ")[0]).startswith("dockerd"):
        return  # started by a wrapper or a snap, which has its own configuration

    def refusal(reason: str) -> FailureEffect:
        title = _("{name} would not start again on {node}").format(name="Docker", node=engine.node)
        explanation = _("The daemon rejects {path}: {reason}").format(path=path, reason=mask_secrets(reason))
        return FailureEffect(Harm.OUTAGE, title, explanation, _("Correct the configuration first."))

    try:
        settings = json.loads(text.removeprefix("\ufeff").strip() or "{}")
    except (ValueError, RecursionError) as error:
        yield refusal(str(error))
        return
    flags = _parse_flags(command_line)
    if validation_error or not isinstance(settings, dict):
        yield refusal(validation_error or _("The file does not contain a JSON object."))
    elif duplicates := sorted(flags.keys() & settings.keys()):
        yield refusal(_("The systemd unit's command line also sets {keys}.").format(keys=summarize_names(duplicates)))
    elif engine.local_node_state != "inactive" and (
        settings.get("live-restore") or flags.get("live-restore") in ("", "true")
    ):
        yield refusal(_("“live-restore” is incompatible with swarm mode."))
    else:
        yield from _moved_data_root(engine, settings | flags)


def _moved_data_root(engine: DockerEngine, settings: Mapping[str, object]) -> Iterator[FailureEffect]:
    configured = settings.get("data-root") or settings.get("graph") or DEFAULT_DATA_ROOT
    data_root = posixpath.normpath(str(configured))
    # Docker reports the directory with symlinks resolved, and with the subdirectory of a user namespace.
    # The two paths can therefore differ harmlessly, so only a move away from the default directory is reported.
    if data_root != DEFAULT_DATA_ROOT and engine.data_root == DEFAULT_DATA_ROOT:
        text = _("Docker is using the data directory {running}, but is configured for {configured}.")
        yield FailureEffect(
            Harm.UNKNOWN,
            _("Docker on {node} would start with a different data directory").format(node=engine.node),
            text.format(running=engine.data_root, configured=data_root),
            _("Finish moving the data and restart Docker, or correct the configuration."),
        )


def _parse_flags(command_line: str) -> dict[str, str]:
    """Return the command line's options by their keys in daemon.json."""
    flags = {}
    words = command_line.split()[1:]
    for word, following in zip(words, [*words[1:], ""], strict=False):
        if word.startswith("-"):
            flag, _equals, value = word.partition("=")
            key = _KEYS_OF_FLAGS.get(flag, flag.lstrip("-"))
            flags[key] = value or ("" if following.startswith("-") else following)
    return flags
