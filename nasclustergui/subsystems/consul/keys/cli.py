"""Handlers for `consul kv`."""

from argparse import Namespace
from collections.abc import Callable

from nasclustergui.console.exit_codes import Exit
from nasclustergui.keyvalue.changes import cli as changes
from nasclustergui.keyvalue.command import KeyCommandContext, KeyHandler
from nasclustergui.keyvalue.keys import cli as keys
from nasclustergui.keyvalue.prefixes import cli as prefixes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.subsystem import CONSUL


def _on_consul(shared_handler: KeyHandler) -> Callable[[Session, Namespace], Exit]:
    def handler(session: Session, options: Namespace) -> Exit:
        keyspace = ConsulKeySpace(session.require_manager(CONSUL), options.datacenter)
        return shared_handler(KeyCommandContext(session, options, keyspace.location, lambda: keyspace), options)

    return handler


get = _on_consul(keys.get)
list_keys = _on_consul(keys.list_keys)
put = _on_consul(keys.put)
delete = _on_consul(keys.delete)
find = _on_consul(keys.find)
watch = _on_consul(changes.watch)
export = _on_consul(prefixes.export)
import_file = _on_consul(prefixes.import_file)
delete_prefix = _on_consul(prefixes.delete)
