"""Cluster-wide settings, stored as JSON under /cluster/ in etcd or Consul so that all administrators share them.

For a cluster without a store, they are stored in a directory on this workstation.
"""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from urllib.parse import quote, unquote

from nasclustergui.core.check import Check
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.core.stored import stored_as
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import cluster_folder_name, data_dir
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.subsystem import Cluster

_LOCAL_SETTINGS_FOLDER = "chosen"
MAX_FILE_BYTES = 2**20
LOCAL_FILES_DRIVER = "files"  # The driver for steps that change the local files.


def read(cluster: Cluster, prefix: str, job: Job) -> dict[str, str]:
    """Return the values under a prefix such as "/cluster/monitoring/", by the rest of their key. Raises NasError."""
    if cluster_store_kind(cluster.profile):
        items = cluster.key_value_store().get_prefix(prefix, job=job).items
        return {item.key[len(prefix.encode()) :].decode("utf-8", "replace"): item.text for item in items}
    return read_local(cluster.profile.name, prefix)


def read_local(cluster: str, prefix: str) -> dict[str, str]:
    """Like `read`, for the values on this workstation. They are not in effect once the cluster has a store."""
    try:
        files = {unquote(path.name): path for path in local_settings_dir(cluster).glob("*")}
        return {
            key[len(prefix) :]: read_limited(path, MAX_FILE_BYTES).decode()
            for key, path in files.items()
            if key.startswith(prefix)
        }
    except (OSError, ValueError) as error:
        raise NasError(_("The cluster-wide settings cannot be read."), details=str(error)) from error


def parse[T](texts: Mapping[str, str], folder: str, value_type: type[T]) -> tuple[dict[str, T], tuple[str, ...]]:
    """Decode the values in a folder such as "rules/".

    Return them by the rest of their key, and the keys of malformed ones.
    """
    values: dict[str, T] = {}
    malformed: list[str] = []
    for name, text in texts.items():
        if name.startswith(folder):
            try:
                values[name[len(folder) :]] = from_json_data(value_type, json.loads(text))
            except TypeError, KeyError, ValueError, AttributeError, RecursionError:
                malformed.append(name)
    return values, tuple(malformed)


def put_step(
    title: str,
    key: str,
    value: object,
    before: object = None,
    *,
    store: StoreKind | None = StoreKind.ETCD,
    cluster: str = "",
) -> Step:
    """Return a step that writes a key, or deletes it if `value` is None. Its undo restores `before`.

    Without a `store`, it is kept locally under the name `cluster`. Use this in a `rebuildable_from_fresh_state`
    function: its plan is rebuilt from fresh state before it runs, which detects concurrent changes.
    """
    args = {} if store else SHOW_STDIN
    undo = _command(key, before, store, cluster)
    step = Step(
        title,
        node="",
        command=_command(key, value, store, cluster),
        driver=store.value if store else LOCAL_FILES_DRIVER,
        undo_command=undo,
        driver_args=args,
    )
    return step.with_postconditions(_is_stored(key, value), after_undo=[_is_stored(key, before)])


def _is_stored(key: str, value: object) -> Postcondition:
    """Require that the key holds the value, or is absent if that is None.

    Only a digest is stored, as the value may be secret.
    """
    if value is None:
        return SettingIs(key).as_postcondition(_("{key} is deleted").format(key=key), driver=LOCAL_FILES_DRIVER)
    check = SettingIs(key, _digest(json.dumps(to_json_data(value))))
    return check.as_postcondition(_("{key} is stored").format(key=key), driver=LOCAL_FILES_DRIVER)


def _digest(text: str) -> str:
    return sha256(text.encode()).hexdigest()


def _command(key: str, value: object, store: StoreKind | None, cluster: str) -> Command:
    text = json.dumps(to_json_data(value))
    if store:
        return Txn.unconditional(Delete(key) if value is None else Put(key, text)).to_command(store)
    path = str(local_settings_dir(cluster) / quote(key, safe=""))
    if value is None:
        return Command(("rm", "-f", path), needs_root=False)
    return Command(("tee", path), needs_root=False, stdin=text.encode())


def local_settings_dir(cluster: str) -> Path:
    """Return the local directory for the settings of a cluster without a store."""
    return data_dir() / _LOCAL_SETTINGS_FOLDER / cluster_folder_name(cluster)


class FilesDriver(BaseDriver):
    """Runs the steps of `put_step` for a cluster without a store, and verifies them for all clusters.

    The commands are emulated rather than run, because Windows does not have them.
    """

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, cluster: Cluster | None = None) -> None:
        self.cluster = cluster

    def run(self, node: str, command: Command, job: Job) -> Result:
        path = Path(command.argv[-1])
        if path.parent.parent != data_dir() / _LOCAL_SETTINGS_FOLDER:
            raise InvalidInput(_("“{command}” is not supported.").format(command=command))
        if command.argv[0] == "tee":
            save_text(path, command.stdin.decode())
        else:
            try:
                path.unlink(missing_ok=True)
            except OSError as error:
                message = _("{file} could not be deleted: {reason}").format(file=path, reason=os_error_text(error))
                raise NasError(message) from error
        return Result(0, stdout="")


@stored_as(key="path")
@dataclass(frozen=True)
class SettingIs(Check[FilesDriver], postcondition="stored"):
    """The key's value has this digest or, without one, the key is absent."""

    key: str
    sha256: str = ""

    def find_difference(self, driver: FilesDriver, step: Step, job: Job) -> str:
        if step.driver == LOCAL_FILES_DRIVER:
            text = _read_file(Path(step.command.argv[-1]))
        else:
            assert driver.cluster is not None
            text = read(driver.cluster, self.key, job).get("")  # With the whole key as the prefix, the rest is "".
        if text is None:
            return _("{key} does not exist.").format(key=self.key) if self.sha256 else ""
        if not self.sha256:
            return _("{key} still exists.").format(key=self.key)
        return "" if _digest(text) == self.sha256 else _("{key} has a different value.").format(key=self.key)


def _read_file(path: Path) -> str | None:
    try:
        return read_limited(path, MAX_FILE_BYTES).decode()
    except FileNotFoundError:
        return None
    except (OSError, ValueError) as error:
        raise NasError(_("The cluster-wide settings cannot be read."), details=str(error)) from error
