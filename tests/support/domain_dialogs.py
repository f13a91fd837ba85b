"""The dialogs for a domain, with their data."""

from collections.abc import Iterator
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.core.probes import ProbeOutcome
from nasclustergui.subsystems.share.domain.dialogs import JoinDomainDialog, LeaveDomainDialog
from nasclustergui.subsystems.share.domain.search_dialog import DomainSearchDialog
from nasclustergui.subsystems.share.domain.status import DomainNodeStatus, DomainStatus
from nasclustergui.subsystems.share.domain.status_dialog import DomainStatusDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.domain import CONTROLLER, FACTS, JOINED, REALM, UNJOINED
from tests.support.shares import PROFILE

_NODE_STATUS = DomainNodeStatus("node1", CONTROLLER.name, 1, connection=ProbeOutcome.OK, trust=ProbeOutcome.FAILED)


def join_dialog(window: QWidget) -> JoinDomainDialog:
    dialog = JoinDomainDialog(DialogContext(UNJOINED, PROFILE, window, Mock()))
    dialog.domain.setText(REALM.lower())
    dialog.show_facts(REALM, FACTS)
    return dialog


def domain_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(JOINED, PROFILE, window, Mock())
    yield join_dialog(window)
    yield LeaveDomainDialog(context)
    yield DomainSearchDialog(context)
    status = DomainStatusDialog(context)
    status.show_status(DomainStatus(REALM, "AD", "nas.ad.example.com", "rid", "10000-999999", (_NODE_STATUS,)))
    yield status
