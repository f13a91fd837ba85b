"""The detail page of a load balancer: its summary, its servers and its part of the configuration."""

from collections.abc import Iterator

from nasclustergui.core.errors import NasError
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import N_, _, summarize_names
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count, format_duration, format_percent, format_size
from nasclustergui.subsystems.balancer.actions import balancer_actions
from nasclustergui.subsystems.balancer.badges import balancer_badge, server_badge
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.objects import balancer_path
from nasclustergui.subsystems.balancer.page.statistics import traffic_charts
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import OutputView

_MAX_LISTED_SERVERS = 6  # in the summary


class BalancerDetail(DetailPage):
    """Shows the load balancer named by `show_balancer`, and is updated through `set_state`.

    Attributes:
        name: The name of the load balancer.
        servers_section: The Servers tab. It also proposes the page's plans and opens its dialogs.
    """

    def __init__(self, profile: Profile, reader: BackgroundReader[BalancerManager], history: MetricHistory) -> None:
        self.name = ""
        self._last_seen: Balancer | None = None
        self.servers_section = BalancersSection(profile, reader, history, is_detail=True)
        self.servers_section.filter_placeholder = N_("Filter servers")
        self.statistics = traffic_charts(history, with_data_rate=True)
        self.settings_card = SummaryCard(_("Load balancer"))
        self.servers_card = SummaryCard(_("Servers"))
        self.traffic_card = SummaryCard(_("Since HAProxy started"))
        self.hosts_card = SummaryCard(_("HAProxy nodes"))
        self.configuration = OutputView(_("Configuration"))
        self.action_set = ActionSet(
            self.servers_section,
            balancer_actions(),
            handlers={"edit": self.servers_section.edit_balancer},
            current_row=lambda: Row(self.name, cells=(), data=self.name),
        )
        cards = [self.settings_card, self.servers_card, self.traffic_card, self.hosts_card]
        tabs = [
            Tab("servers", _("Servers"), self.servers_section),
            Tab("configuration", _("Configuration"), self.configuration),
        ]
        self.related = RelatedObjects()
        summary = SummaryCardGrid(cards, below=[self.statistics, self.related])
        super().__init__(_("Load balancers"), summary, tabs, self.action_set.bar_buttons(), menu=self._menu_groups)
        self.tabs.tab_changed.connect(lambda _tab_id: self._show_configuration())

    def show_balancer(self, name: str) -> None:
        """Switch to a load balancer. Call `set_state` next."""
        self.name = name
        self.servers_section.restrict_to(name)
        self.statistics.show_object(name, name)
        self.related.show_object(balancer_path(name))

    def set_state(self, state: BalancerState, error: NasError | None) -> None:
        """Show a state and any error that prevents a newer one. A load balancer that is gone keeps its last values."""
        current = state.balancer(self.name)
        self._last_seen = current or self._last_seen
        balancer = self._last_seen
        assert balancer is not None
        stale = error is not None or current is None
        badge = balancer_badge(balancer)
        self.set_title(
            self.name,
            DisplayState.STALE if stale else badge.state,
            badge.label,
            balancer.address,
            path=balancer_path(self.name),
        )
        self.show_freshness(exists=current is not None, error=error)
        self.servers_section.set_state(state, error)
        self.action_set.update()
        self.settings_card.show_facts(list(_settings_facts(state, balancer)), stale)
        self.servers_card.show_facts(_server_facts(balancer), stale)
        self.traffic_card.show_facts(_traffic_facts(balancer), stale)
        self.hosts_card.show_facts([_host_fact(host) for host in state.hosts], stale)
        self.statistics.refresh()
        self._show_configuration()

    def _show_configuration(self) -> None:
        state = self.servers_section.state
        balancer = state.balancer(self.name)
        if balancer is not None and self.tabs.current_id == "configuration":
            self.configuration.set_text(_configuration_text(state, balancer))

    def _menu_groups(self) -> MenuGroups:
        editing, *others = self.action_set.menu_groups()
        return [[*editing, self.servers_section.page_actions.button("edit-config")], *others]


def _settings_facts(state: BalancerState, balancer: Balancer) -> Iterator[Fact]:
    yield Fact(_("Address"), "\n".join(balancer.binds))
    if balancer.path:
        yield Fact(_("Path"), balancer.paths_text)
    if settings := state.service_follower_settings(balancer.name):
        yield Fact(_("Followed service"), f"{settings.service} ({settings.store.label})")
    bound_ips = {bind.rpartition(":")[0] for bind in balancer.binds}
    for vip in state.virtual_ips:
        if bound_ips & {*vip.ips, "", "*", "0.0.0.0"}:
            holders = ", ".join(router.node for router in vip.routers if router.holds_address)
            text = _("{address} on {nodes}") if holders else _("{address}, not active")
            text = text.format(address=", ".join(vip.ips), nodes=holders)
            yield Fact(_("Virtual IP"), text, "" if holders else DisplayState.CRITICAL)
    if balancer.frontend != balancer.name:
        yield Fact(_("Frontend"), balancer.frontend)
    yield Fact(_("Mode"), balancer.mode)
    yield Fact(_("Algorithm"), balancer.balance or _("HAProxy's default"))


def _server_facts(balancer: Balancer) -> list[Fact]:
    """Return the status of the servers, worst first."""
    badges = [(server.name, server_badge(server)) for server in balancer.servers]
    badges.sort(key=lambda entry: STATE_SORT_RANK[entry[1].state])
    facts = [
        Fact(name, " · ".join(filter(None, (badge.label, badge.detail))), badge.state)
        for name, badge in badges[:_MAX_LISTED_SERVERS]
    ]
    if others := [name for name, _badge in badges[_MAX_LISTED_SERVERS:]]:
        facts.append(Fact(_("Others"), summarize_names(others)))
    return facts or [Fact(_("Status"), _("No servers"), DisplayState.WARNING)]


def _traffic_facts(balancer: Balancer) -> list[Fact]:
    data = _("in {received}, out {sent}").format(
        received=format_size(balancer.bytes_in), sent=format_size(balancer.bytes_out)
    )
    facts = [
        Fact(_("Requests") if balancer.mode == "http" else _("Sessions"), format_count(balancer.requests)),
        Fact(
            _("Errors"), format_count(balancer.errors + balancer.failed), tip=_("Failed connections and 5xx responses")
        ),
        Fact(_("Data"), data),
        Fact(_("Longest queue"), format_count(balancer.queue_peak)),
        Fact(_("Downtime"), format_duration(balancer.downtime)),
    ]
    return facts if balancer.is_loaded else [Fact(fact.name, value="") for fact in facts]


def _host_fact(host: HaproxyNode) -> Fact:
    if host.error:
        return Fact(host.node, _("Not read"), DisplayState.WARNING, tip=host.error)
    if not host.running:
        return Fact(host.node, _("Stopped"), DisplayState.CRITICAL)
    if (load := host.load) is None:
        return Fact(host.node, _("Running"))
    connections = _("{connections} of {maxconn} connections").format(
        connections=format_count(load.connections), maxconn=format_count(load.maxconn)
    )
    rates = _("{connection_rate} connections/s, {session_rate} sessions/s").format(
        connection_rate=format_count(load.connection_rate), session_rate=format_count(load.session_rate)
    )
    process = _("{version}, {idle} idle, uptime {time}").format(
        version=host.version, idle=format_percent(load.idle_percent), time=format_duration(host.uptime)
    )
    return Fact(host.node, f"{connections}\n{rates}\n{process}")


def _configuration_text(state: BalancerState, balancer: Balancer) -> str:
    """Return the load balancer's sections of haproxy.cfg on the first usable node, with secrets masked."""
    host = next(iter(state.configurable_hosts), None)
    try:
        config = HaproxyConfig(host.raw_config if host else b"")
        sections = [
            "".join(line.text for line in config.lines[section.header.line_index : section.end_line_index]).rstrip()
            for section in config.sections_of("frontend", "listen", "backend")
            if section.name in (balancer.name, balancer.frontend)
        ]
    except NasError as error:
        return error.message_with_hint
    return mask_secret_patterns("\n\n".join(sections)) or _(
        "No configuration file that could be read contains this load balancer."
    )
