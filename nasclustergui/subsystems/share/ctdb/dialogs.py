"""The dialog that moves a floating address."""

from __future__ import annotations

from PySide6.QtCore import QSize

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.availability import healthy_nodes
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.fields import combo, side_by_side


class MoveAddressDialog(FormDialog):
    """Suggests moving an address away from `node`, to the node that has the fewest."""

    def __init__(self, context: ShareDialogContext, node: str) -> None:
        description = _("Clients that use the address reconnect to the other node.")
        super().__init__(_("Move a floating address"), description, context.profile, QSize(600, 0), context.parent)
        state = context.state
        self._state = state
        addresses = sorted(state.public_addresses, key=lambda address: address.node != node)
        self.address = combo((f"{entry.address} ({entry.node or _('none')})", entry.address) for entry in addresses)
        targets = [target.name for target in healthy_nodes(state)]
        targets.sort(key=lambda name: (name == addresses[0].node, len(state.addresses_on(name))))
        self.target = combo((name, name) for name in targets)
        self.build_layout(
            side_by_side(
                self.add_field("address", _("Address"), self.address), self.add_field("node", _("Move to"), self.target)
            )
        )

    def make_plan(self) -> Plan:
        return plan_move_address(self._state, self.address.currentData(), self.target.currentText(), self._cluster_name)
