"""Compare the exports in the files of a hand-configured Ganesha with those that it has loaded."""

import json
from collections.abc import Iterator, Mapping, Sequence
from posixpath import normpath

from nasclustergui.subsystems.share.model.nfs import UnmanagedExport


def unlisted_exports(tags: Mapping[str, Sequence[str]], served: Mapping[int, str]) -> Iterator[UnmanagedExport]:
    """Yield the configured exports that `served` lacks. `tags` is the output of read.sh.

    Ganesha names an export by its pseudo path if Mount_Path_Pseudo is set. An export with the ID 0 then looks like the
    pseudo root that would replace it, and so does one of the path "/". Neither is reported as unloaded.
    Of several exports with the same ID and path, Ganesha loads the first.
    """
    loaded_pseudo_paths: dict[int, str] = {}
    for export_id, path, pseudo in map(json.loads, tags.get("configured", ())):
        is_listed = export_id in served and normpath(served[export_id]) in (normpath(path), normpath(pseudo))
        if is_listed and loaded_pseudo_paths.setdefault(export_id, pseudo) == pseudo:
            continue
        is_root = export_id == 0 and pseudo == "/" and (path == "/" or "mount_path_pseudo" in tags)
        name = path or pseudo or f"Export_Id {export_id}"
        if pseudo and (is_listed or path == "/"):  # The path would not tell the exports apart, as with CephFS and RGW.
            name = pseudo
        yield UnmanagedExport(name, is_unloaded="served" in tags and not is_root)
