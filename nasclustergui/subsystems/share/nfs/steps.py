"""Steps that configure Ganesha on a node."""

from __future__ import annotations

from collections.abc import Collection

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, FileChange, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.files import file_content_postcondition
from nasclustergui.machines.postconditions import START_TIMEOUT
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, render_config
from nasclustergui.subsystems.share.nfs.model import UNIT, NfsConfig, NfsExport, NfsServer

LOCKED_RESOURCES = ("share/nfs",)
_APPLY_CONFIG = """set -e
cat >"$1.new"
[ "$(wc -c <"$1.new")" = "$2" ]
sync "$1.new"
mv "$1.new" "$1"
systemctl "$3" "$4"
"""
# Arguments: the IDs of the exports that must be served, and of those that must not.
_SERVES = r"""fail() { echo "$1" >&2; grep -E ':(CRIT|FATAL) ' /var/log/ganesha/ganesha.log | tail -n 2 >&2; exit 1; }
timeout 5 rpcinfo -a 127.0.0.1.8.1 -T tcp nfs >/dev/null || fail "NFS-Ganesha does not respond."
served=$(busctl --json=short call org.ganesha.nfsd \
  /org/ganesha/nfsd/ExportMgr org.ganesha.nfsd.exportmgr ShowExports) || exit
is_served() { echo "$served" | grep -qF "[$1,\"/"; }
for id in $1; do is_served "$id" || fail "Export $id is not served."; done
for id in $2; do ! is_served "$id" || fail "Export $id is still served."; done"""


def requires_restart(before: NfsConfig, after: NfsConfig) -> bool:
    """Return whether a reload would miss a change. It does not offer an existing export to NFS 4 clients."""
    had_nfs4 = {export.id: 4 in export.versions for export in before.exports}
    return before.highest_version != after.highest_version or any(
        had_nfs4[export.id] != (4 in export.versions) for export in after.exports if export.id in had_nfs4
    )


def config_step(
    server: NfsServer, config: NfsConfig, *, restart: bool = False, exports_allowed_to_fail: Collection[NfsExport] = ()
) -> Step:
    """Return the step that writes the configuration and makes Ganesha load it."""
    before = server.config
    restart = restart or not server.responds or before is None or requires_restart(before, config)
    text = render_config(config)
    has_undo = before is not None and text != server.config_text  # A mere restart has none.
    return Step(
        title=_("Configure and restart NFS-Ganesha") if restart else _("Update the exports"),
        node=server.node,
        command=_apply_command(text, restart=restart),
        driver="nodes",
        risk=Risk.CAUTION if restart and server.responds and before else Risk.SAFE,
        undo_text=_("Undo: restore the previous file") if has_undo else "",
        undo_command=_apply_command(server.config_text, restart=restart) if has_undo else None,
        driver_args=SHOW_STDIN,
        file_change=FileChange(CONFIG_FILE, server.config_text.encode(), text.encode()),
        postconditions=(
            file_content_postcondition(CONFIG_FILE, text),
            _exports_are_served(server, config, exports_allowed_to_fail),
        ),
        undo_postconditions=(file_content_postcondition(CONFIG_FILE, server.config_text),) if has_undo else (),
    )


def _apply_command(text: str, *, restart: bool) -> Command:
    content = text.encode()
    return shell(_APPLY_CONFIG, CONFIG_FILE, str(len(content)), "restart" if restart else "reload", UNIT, stdin=content)


def _exports_are_served(server: NfsServer, config: NfsConfig, optional: Collection[NfsExport]) -> Postcondition:
    """Require all exports but those that already fail, so that a stopped volume does not block other changes."""
    earlier = server.config.exports if server.config and server.responds else ()
    failing = [export for export in earlier if export.id not in server.loaded_export_ids]
    required = [export.id for export in config.exports if export not in (*failing, *optional)]
    earlier_probe_exports = server.config.probe_exports if server.config else config.probe_exports
    required += (export.id for export in config.probe_exports if export not in earlier_probe_exports)
    removed = sorted(set(server.loaded_export_ids) - {export.id for export in config.all_exports})
    command = shell(_SERVES, " ".join(map(str, required)), " ".join(map(str, removed)))
    return command_succeeds(_("NFS-Ganesha responds and serves the exports"), command, timeout=START_TIMEOUT)
