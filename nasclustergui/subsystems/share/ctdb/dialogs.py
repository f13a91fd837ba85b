"""The dialogs that move and change floating addresses."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.availability import healthy_nodes
from nasclustergui.subsystems.share.ctdb.address_plans import floating_addresses, plan_change_floating_addresses
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses, read_ctdb_addresses
from nasclustergui.subsystems.share.setup.validation import split_addresses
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


class FloatingAddressesDialog(FormDialog):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("SMB and NFS clients connect to these addresses. New ones are added before any is removed.")
        super().__init__(
            _("Change the floating addresses"), description, context.profile, QSize(680, 0), context.parent
        )
        self._nodes: tuple[CtdbAddresses, ...] | NasError = InvalidInput(_("Checking the nodes…"))
        self._state = context.state
        self.addresses = QLineEdit()
        self.build_layout(self.add_field("addresses", _("Floating addresses"), self.addresses))
        context.reader.read(
            self, lambda manager, job: read_ctdb_addresses(manager.cluster, job), self.show_nodes, self.show_nodes
        )

    def show_nodes(self, nodes: tuple[CtdbAddresses, ...] | NasError) -> None:
        self._nodes = nodes
        if isinstance(nodes, tuple):
            self.addresses.setText(", ".join(floating_addresses(nodes)))
        self.refresh()

    def make_plan(self) -> Plan:
        if not isinstance(self._nodes, tuple):
            raise self._nodes
        wanted = split_addresses(self.addresses.text())
        kept = {text.partition("/")[0] for text in wanted}
        # An address that only some nodes may hold stays so, while one that an interrupted plan has added is completed.
        add = [text for text in wanted if not any(text in node.loaded for node in self._nodes)]
        remove = [address for address in floating_addresses(self._nodes) if address not in kept]
        return plan_change_floating_addresses(self._state, self._nodes, add, remove, self._cluster_name)
