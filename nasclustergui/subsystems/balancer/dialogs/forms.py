"""Small dialogs: set a server's weight, and resolve configuration drift."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer.config_diff import diff_lines
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.plans import MAX_WEIGHT, plan_copy_config, plan_weight, require_server
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import OutputView, combo, stretched


def weight_box(weight: int | None) -> QSpinBox:
    """Return a spin box for a weight. None shows HAProxy's default of 1."""
    return QSpinBox(maximum=MAX_WEIGHT, value=1 if weight is None else weight)


class WeightDialog(FormDialog):
    """Sets the weight of a backend server."""

    def __init__(self, state: BalancerState, profile: Profile, parent: QWidget, balancer: str, server: str) -> None:
        description = _("A server with twice the weight gets twice as many clients.")
        super().__init__(
            title=_("Weight of {server}").format(server=server),
            description=description,
            profile=profile,
            size=QSize(520, 0),
            parent=parent,
        )
        self._state = state
        self._target = (balancer, server)
        self.weight = weight_box(require_server(state, balancer, server)[1].weight)
        hint = _("With 0, the server keeps its clients but gets no new ones.")
        self.build_layout(
            self.add_field("weight", _("Weight, 0 to {maximum}").format(maximum=MAX_WEIGHT), self.weight, hint)
        )
        self.weight.selectAll()

    def make_plan(self) -> Plan:
        return plan_weight(self._state, *self._target, self.weight.value(), self._cluster_name)


class ConfigDriftDialog(FormDialog):
    """Selects the correct one of several configurations, and shows the diff for the other nodes."""

    def __init__(self, state: BalancerState, profile: Profile, parent: QWidget) -> None:
        description = _("All HAProxy nodes should run the same haproxy.cfg. Nothing changes until you run the plan.")
        super().__init__(
            title=_("Compare configurations"),
            description=description,
            profile=profile,
            size=QSize(860, 620),
            parent=parent,
        )
        self._state = state
        self.source = combo((host.node, host) for host in state.configurable_hosts)
        self.diff_view = OutputView(_("Changes on the other nodes"))
        source = self.add_field(
            "node", _("Source node"), self.source, _("This node's configuration is copied to the other nodes.")
        )
        self.build_layout(source, stretched(self.diff_view))

    def refresh(self) -> None:
        source: HaproxyNode = self.source.currentData()
        others = (host for host in self._state.configurable_hosts if host.raw_config != source.raw_config)
        lines = (diff_lines(other.raw_config, source.raw_config, other.node, source.node) for other in others)
        self.diff_view.set_text("\n\n".join(map("\n".join, lines)))
        super().refresh()

    def make_plan(self) -> Plan:
        return plan_copy_config(self._state, self.source.currentData().node, self._cluster_name)
