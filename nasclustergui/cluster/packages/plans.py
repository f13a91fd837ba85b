"""Plan the installation of packages. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.packages.model import (
    DEBIAN_GSYNCD_PACKAGE,
    GEO_REPLICATION_PACKAGE,
    HAS_GSYNCD_COMMAND,
    InstallationFacts,
    NodePackages,
)
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.packages import PackageManager, apt_script_command, install_step, missing_apt_error

_REINSTALL = (
    'apt_get update -o Acquire::Retries=0; apt_get install --reinstall --no-install-recommends --no-remove "$@"'
)


@rebuildable_from_fresh_state
def plan_install_packages(facts: InstallationFacts) -> Plan:
    """Plan to install what is missing. Installed packages are not upgraded. Raises AlreadyInEffect or InvalidInput."""
    steps = [step for name, node in facts.nodes.items() for step in _node_steps(name, node)]
    packages = ", ".join(facts.request.packages)
    if not steps:
        text = _("Already installed on {nodes}: {packages}.").format(
            nodes=summarize_names(facts.nodes), packages=packages
        )
        if facts.unread_nodes:
            raise InvalidInput(text, hint=f"{_unread_text(facts)}.", field="nodes")
        raise AlreadyInEffect(text)
    nodes = tuple(dict.fromkeys(step.node for step in steps))
    title = _("Install {service} on {nodes}").format(service=packages, nodes=summarize_names(nodes))
    return Plan(
        title=title,
        cluster=facts.cluster,
        steps=in_parallel(title, steps),
        consequences=tuple(_consequences(facts)),
        undo_text=_("Remove the packages on the nodes."),
        cancel_effect_text=_("Even if you cancel, a package installation that has started runs to its end."),
        locked_resources=tuple(resource_path("node", name, "system") for name in nodes),
        icon="download",
    )


def _node_steps(name: str, node: NodePackages) -> Iterator[Step]:
    missing = node.facts.missing(node.needed)
    if missing and node.facts.manager is None:
        raise missing_apt_error([name], hint=_("Install the packages by hand, then try again."))
    if GEO_REPLICATION_PACKAGE in missing and node.facts.manager is PackageManager.APT:
        missing = tuple(package for package in missing if package != GEO_REPLICATION_PACKAGE)
        version = node.facts.installed.get(DEBIAN_GSYNCD_PACKAGE)
        if version and not node.has_gsyncd:
            yield _restore_gsyncd_step(name, version)
    if missing:
        yield install_step(name, missing)


def _restore_gsyncd_step(node: str, version: str) -> Step:
    """Reinstall the very version that the node has, so that GlusterFS is not upgraded along the way."""
    return Step(
        title=_("Reinstall {package}, which contains geo-replication").format(package=DEBIAN_GSYNCD_PACKAGE),
        node=node,
        command=apt_script_command(_REINSTALL, f"{DEBIAN_GSYNCD_PACKAGE}={version}"),
        driver="nodes",
        postconditions=(command_succeeds(_("Installed: {packages}").format(packages="gsyncd"), HAS_GSYNCD_COMMAND),),
    )


def _unread_text(facts: InstallationFacts) -> str:
    return _("Could not be queried: {nodes}").format(nodes=summarize_names(facts.unread_nodes))


def _consequences(facts: InstallationFacts) -> Iterator[Consequence]:
    if facts.unread_nodes:
        yield Consequence(Severity.WARN, _unread_text(facts), _("Nothing is installed on these nodes."))
    if GEO_REPLICATION_PACKAGE in facts.request.packages:
        title = _("Restart glusterd on these nodes afterwards")
        yield Consequence(Severity.INFO, title, _("It sets up geo-replication only when it starts."))
    text = _("A package may start a service of its own, and may upgrade the packages that it depends on.")
    yield Consequence(Severity.INFO, _("The packages come from the nodes' package sources"), text)
