"""The step that precedes the start of every manager."""

from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script, resource_text
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell

MODULE_FOLDER = "/usr/share/ceph/mgr"
WORKAROUND_FILE = f"{MODULE_FOLDER}/bcrypt.py"
PYTHON_PACKAGES = "/usr/lib/python3/dist-packages"


def module_workaround_step(node: str) -> Step:
    """The node decides whether it needs the file, since the same plan may only just have installed Ceph."""
    script = load_compact_script("ceph", "defer_bcrypt.sh")
    content = resource_text("ceph", "lazy_bcrypt.py").encode()
    arguments = (MODULE_FOLDER, PYTHON_PACKAGES, str(len(content)))
    description = _("{path} exists, if the manager needs it").format(path=WORKAROUND_FILE)
    return Step(
        title=_("Write {path}, if the manager needs it").format(path=WORKAROUND_FILE),
        node=node,
        command=replace(shell(with_replace_file(script), "install", *arguments), stdin=content),
        driver="nodes",
        postconditions=(command_succeeds(description, shell(script, "check", *arguments)),),
    )
