"""Install Loki, Alloy and Grafana again from the source that their setup used."""

import os
from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.machines import grafana_packages
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node
from nasclustergui.subsystem.backup import RestoreSteps


def read_package_steps(
    node: Node, files: Mapping[str, PackageFile], job: Job, *, may_add_repository: bool
) -> RestoreSteps:
    """Return the installation of the packages, or skip the service if one has no source. `files` is by package."""
    source = run_tagged_script(
        node,
        job,
        Script(load_compact_script("grafana_packages", "read.sh") + "echo @end", name="grafana_packages/status"),
    )
    missing = read_packages(node, sorted(files), job).missing(files)
    usable = {name: files[name] for name in missing if _exists(node, files[name], job)}
    steps: list[Step] = []
    consequences = []
    if others := [name for name in missing if name not in usable]:
        if "own_repository" in source or (may_add_repository and "repository" not in source):
            steps.append(grafana_packages.add_repository_step(node.name))
            consequences.append(grafana_packages.repository_warning([node.name]))
        elif "repository" not in source:
            text = _(
                "{node} has no source for {packages}. Provide one before the restore, or repeat the setup afterwards."
            )
            packages = ", ".join(files[name].path or name for name in others)
            return RestoreSteps(left_out=(text.format(node=node.name, packages=packages),), is_skipped=True)
    for name in missing:
        steps += grafana_packages.install_steps(node.name, name, usable.get(name, PackageFile()))
    return RestoreSteps(installation=tuple(steps), consequences=tuple(consequences))


def _exists(node: Node, file: PackageFile, job: Job) -> bool:
    if file.upload:
        return os.path.isfile(file.path)
    return node.run(Command(("test", "-f", file.path), read_only=True), job).status == 0
