"""Plans that set up and remove Grafana, and push the dashboards to an existing one."""

import json
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import Postcondition, unit_is_enabled
from nasclustergui.core.profile import Profile, ServerProfile
from nasclustergui.core.profile_validation import server_errors
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines import grafana_packages
from nasclustergui.machines.files import (
    NO_BACKUP,
    replace_file_step,
    with_replace_file,
    write_files_step,
)
from nasclustergui.machines.firewall.closing import close_port_steps
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.postconditions import START_TIMEOUT, http_responds, unit_listens
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import GRAFANA_PORT
from nasclustergui.subsystems.monitoring.grafana.checks import (
    HasDashboards,
    LoginPromptAllowed,
)
from nasclustergui.subsystems.monitoring.grafana.commands import SET_PASSWORD_COMMAND, push_command
from nasclustergui.subsystems.monitoring.grafana.config_files import config_version, grafana_files
from nasclustergui.subsystems.monitoring.grafana.data_source_checks import DataSourceChecks
from nasclustergui.subsystems.monitoring.grafana.data_sources import with_data_sources
from nasclustergui.subsystems.monitoring.grafana.model import (
    CONFIG_FOLDER,
    FOLDER_TITLE,
    LOOPBACK,
    PACKAGE,
    SETTINGS_FILE,
    SETUP_RESOURCE,
    STOCK_UNIT,
    UNIT,
    GrafanaNodeFacts,
    GrafanaSpec,
    GrafanaState,
)
from nasclustergui.subsystems.monitoring.postconditions import DRIVER

ICON = "layout-dashboard"
FIRST_START_TIMEOUT = 600.0  # seconds; creating the database takes minutes on a hard disk


def plan_set_up_grafana(
    state: GrafanaState, spec: GrafanaSpec, profile: Profile, *, reset_password: bool = False
) -> Plan:
    """Plan whatever is missing or out of date. Raises AlreadyInEffect or InvalidInput."""
    facts = require_usable_node(state, spec.node)
    spec.package_file.validate(PACKAGE)
    spec = with_data_sources(state, spec, profile)
    checks = DataSourceChecks(state, spec, profile)
    sets_password = reset_password or not facts.applied_config_version
    steps = [
        *_settings_steps(facts, spec),
        *_install_steps(facts, spec),
        *_service_steps(facts, spec, checks, sets_password=sets_password, reset_password=reset_password),
        *firewall_steps(facts.node, facts.firewall, _port_rules(spec)),
    ]
    if not steps:
        raise AlreadyInEffect(_("Grafana on {node} is up to date.").format(node=spec.node))
    consequences = [*checks.warnings(), *_setup_consequences(state, facts, spec, profile)]
    if sets_password:
        text = _("You are asked for the password when the plan runs, and can save it in the keyring.")
        consequences.append(Consequence(Severity.INFO, _("You choose the password of Grafana's user admin"), text))
    elif not is_up_to_date(facts, spec):
        text = _("That needs the login. Open a dashboard afterwards.")
        consequences.append(Consequence(Severity.INFO, _("Grafana's own queries are not tested"), text))
    return Plan(
        title=_("Set up Grafana on {node}").format(node=spec.node),
        cluster=profile.name,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Remove Grafana."),
        locked_resources=(SETUP_RESOURCE, resource_path("node", spec.node, "system")),
        cancel_effect_text=_("If you cancel, run the setup again to continue."),
        icon=ICON,
    )


def plan_remove_grafana(state: GrafanaState, cluster: str) -> Plan:
    """Plan to remove Grafana with its database, and the package and repository if they were added for it."""
    facts = require_server(state)
    steps = list(close_port_steps(facts.node, facts.firewall, GRAFANA_PORT, state.spec.balancer_addresses))
    if facts.repository_added_by_app and {*facts.packages_installed_by_app} <= {PACKAGE}:
        steps.append(grafana_packages.remove_repository_step(facts.node))
    removal = grafana_packages.remove_step(facts.node, PACKAGE, config=CONFIG_FOLDER, data_directory=f"/var/lib/{UNIT}")
    steps.append(replace(removal, risk=Risk.DESTRUCTIVE, undo_text=_("Cannot be undone")))
    title = _("Grafana's users and your own dashboards are deleted")
    return Plan(
        title=_("Remove Grafana from {node}").format(node=facts.node),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(Consequence(Severity.WARN, title, _("Metrics and logs are kept.")),),
        locked_resources=("grafana", resource_path("node", facts.node, "system")),
        icon=ICON,
    )


def plan_push_dashboards(server: ServerProfile, profile: Profile) -> Plan:
    """Plan to create or replace the dashboards in an existing Grafana. Raises InvalidInput."""
    if error := next(server_errors("grafana", server), None):
        raise error
    if server.node and profile.node(server.node) is None:
        raise NotFound(_("There is no node {node}.").format(node=server.node), field="node")
    title = _("Push the dashboards to {url}").format(url=server.url)
    step = Step(title, node="", command=push_command(server), driver=DRIVER, risk=Risk.CAUTION)
    step = with_preconditions(step, LoginPromptAllowed())
    replaced = _("The application's dashboards in the folder “{folder}” are replaced").format(folder=FOLDER_TITLE)
    text = _("You are asked for the token of a service account with the role Editor.")
    consequences = [Consequence(Severity.INFO, replaced, text)]
    if server.url.startswith("http:"):
        consequences.insert(0, Consequence(Severity.WARN, _("HTTP does not encrypt the token")))
    return Plan(
        title=_("Push the dashboards"),
        cluster=profile.name,
        steps=(step.with_postconditions(_has_dashboards()),),
        consequences=tuple(consequences),
        undo_text=_("Restore the previous version of a dashboard in Grafana."),
        locked_resources=("grafana/dashboards",),
        icon=ICON,
    )


def require_server(state: GrafanaState) -> GrafanaNodeFacts:
    """Return Grafana's node. Raises NotFound only if all nodes could be read."""
    if state.server is not None:
        return state.server
    text = _("The application has not set up Grafana on any reachable node.")
    if state.node_errors:
        raise InvalidInput(text, hint=" ".join(str(error) for _node, error in state.node_errors))
    raise NotFound(text)


def require_usable_node(state: GrafanaState, node: str) -> GrafanaNodeFacts:
    facts = state.node(node)
    if facts is None:
        raise dict(state.node_errors).get(node) or NotFound(
            _("There is no node {node}.").format(node=node), field="node"
        )
    if state.server and not facts.stored_spec:
        text = _("Grafana is already set up on {node}. To move it, remove it first.")
        raise InvalidInput(text.format(node=state.server.node), field="node")
    if facts.listen_addresses(GRAFANA_PORT) and not (facts.is_running or facts.is_stock_unit_running):
        text = _("Port 3000 of {node} is already in use.").format(node=node)
        raise InvalidInput(text, field="node", hint=_("If that is a Grafana, push the dashboards to it instead."))
    return facts


def is_up_to_date(facts: GrafanaNodeFacts, spec: GrafanaSpec) -> bool:
    return facts.is_running and facts.is_config_unmodified and facts.applied_config_version == config_version(spec)


def stock_unit_text() -> str:
    return _(
        "Each upgrade of the package starts grafana-server. By default, it listens on all addresses and has a "
        "well-known password."
    )


def _settings_steps(facts: GrafanaNodeFacts, spec: GrafanaSpec) -> Iterator[Step]:
    """The settings come first, so that an interrupted setup is found and can be removed."""
    if facts.stored_spec:
        obsolete = {*facts.stored_spec.balancer_addresses} - {*spec.balancer_addresses}
        yield from close_port_steps(facts.node, facts.firewall, GRAFANA_PORT, obsolete)
    if facts.stored_spec != spec:
        text = json.dumps(to_json_data(spec), indent=2) + "\n"
        yield replace_file_step(facts.node, _("Save Grafana's settings"), SETTINGS_FILE, text, backup_suffix=NO_BACKUP)


def _needs_repository(facts: GrafanaNodeFacts, spec: GrafanaSpec) -> bool:
    return not (facts.is_installed or facts.has_repository or spec.package_file.path)


def _install_steps(facts: GrafanaNodeFacts, spec: GrafanaSpec) -> Iterator[Step]:
    if facts.must_block_stock_unit:
        yield grafana_packages.block_stock_unit_step(facts.node, PACKAGE, STOCK_UNIT)
    if facts.needs_new_repository_key:
        yield grafana_packages.renew_key_step(facts.node)
    if facts.is_installed:
        return
    if not facts.has_apt:
        text = _("{node} does not use apt. Install {packages} there first.")
        raise InvalidInput(text.format(node=facts.node, packages=PACKAGE))
    if _needs_repository(facts, spec):
        if not spec.add_repository:
            hint = _("Agree to add Grafana's package repository, or supply package files.")
            raise InvalidInput(_("Debian has no package of Grafana."), field="add-repository", hint=hint)
        yield grafana_packages.add_repository_step(facts.node)
    yield from grafana_packages.install_steps(facts.node, PACKAGE, spec.package_file)


def _service_steps(
    facts: GrafanaNodeFacts, spec: GrafanaSpec, checks: DataSourceChecks, *, sets_password: bool, reset_password: bool
) -> Iterator[Step]:
    node = facts.node
    version = config_version(spec)
    if not is_up_to_date(facts, spec):
        yield write_files_step(node, _("Write the configuration, data sources and dashboards"), grafana_files(spec))
        command = shell(with_replace_file(load_compact_script("grafana", "start.sh")), timeout=START_TIMEOUT)
        step = grafana_packages.setup_step(_("Start {name}").format(name="Grafana"), node, command)
        yield step.with_postconditions(
            unit_is_enabled(UNIT),
            grafana_is_ready(),
            unit_listens(UNIT, GRAFANA_PORT),
            *(() if sets_password else checks.without_login()),
        )
    if sets_password:
        step = Step(_("Set the password of admin"), node, SET_PASSWORD_COMMAND, driver=DRIVER, risk=Risk.CAUTION)
        step = with_preconditions(step, LoginPromptAllowed(needs_new_password=reset_password))
        yield step.with_postconditions(_has_dashboards(), *checks.with_login())
    if facts.applied_config_version != version:
        path = f"{CONFIG_FOLDER}/completed"
        yield replace_file_step(node, _("Mark the setup as complete"), path, f"{version}\n", backup_suffix=NO_BACKUP)


def grafana_is_ready() -> Postcondition:
    is_ready = http_responds(_("Grafana is ready"), LOOPBACK, GRAFANA_PORT, "/api/health", containing='"ok"')
    return replace(is_ready, timeout=FIRST_START_TIMEOUT)


def _has_dashboards() -> Postcondition:
    return HasDashboards().as_postcondition(_("Grafana accepts the login and has all dashboards"), timeout=60.0)


def _port_rules(spec: GrafanaSpec) -> list[PortRule]:
    return [PortRule(GRAFANA_PORT, sources=spec.balancer_addresses)] if spec.balancer_addresses else []


def _setup_consequences(
    state: GrafanaState, facts: GrafanaNodeFacts, spec: GrafanaSpec, profile: Profile
) -> Iterator[Consequence]:
    if state.node_errors and not facts.stored_spec:
        title = _("Could not be queried: {nodes}").format(
            nodes=summarize_names(node for node, _error in state.node_errors)
        )
        yield Consequence(Severity.WARN, title, _("A Grafana or Loki on these nodes is not taken into account."))
    if _needs_repository(facts, spec):
        yield grafana_packages.repository_warning([facts.node])
    if facts.is_stock_unit_running:
        title = _("A second Grafana runs on {node} and will be stopped").format(node=facts.node)
        yield Consequence(Severity.WARN, title, stock_unit_text())
    yield from firewall_warnings(facts.node, facts.firewall, _port_rules(spec))
    for server, url in ((profile.prometheus, spec.prometheus_url), (profile.loki, spec.loki_url)):
        if server.url and not url:
            title = _("Add the data source {url} in Grafana yourself").format(url=server.url)
            yield Consequence(
                Severity.WARN, title, _("The data source's connection settings stay on this workstation.")
            )
    if spec.balancer_addresses:
        title = _("Grafana listens on port 3000 of {node} without encryption").format(node=facts.node)
        yield Consequence(Severity.WARN, title, _("An active firewall is opened for the HAProxy nodes only."))
    else:
        yield Consequence(Severity.INFO, _("No port is opened"), _("“Open in Grafana” uses the SSH connection."))
