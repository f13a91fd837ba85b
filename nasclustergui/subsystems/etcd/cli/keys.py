"""Binds the commands on keys, which both stores share, to etcd."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.keyvalue.changes import cli as changes
from nasclustergui.keyvalue.command import KeyCommandContext, KeyHandler
from nasclustergui.keyvalue.keys import cli as keys
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.keyvalue.prefixes import cli as prefixes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.cli.helpers import Handler
from nasclustergui.subsystems.etcd.subsystem import ETCD


def _on_etcd(shared_handler: KeyHandler) -> Handler:
    def handler(session: Session, options: Namespace) -> Exit:
        return shared_handler(
            KeyCommandContext(session, options, ETCD_LOCATION, lambda: session.require_manager(ETCD).store()), options
        )

    return handler


get = _on_etcd(keys.get)
list_keys = _on_etcd(keys.list_keys)
put = _on_etcd(keys.put)
delete = _on_etcd(keys.delete)
find = _on_etcd(keys.find)
watch = _on_etcd(changes.watch)
export = _on_etcd(prefixes.export)
import_file = _on_etcd(prefixes.import_file)
delete_prefix = _on_etcd(prefixes.delete)
