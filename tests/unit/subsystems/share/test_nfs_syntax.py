"""The warning about a syntax error in Ganesha's configuration file."""

from base64 import b64encode
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.events import Problem, Severity
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.nfs.config import render_config
from nasclustergui.subsystems.share.nfs.health import nfs_problems
from nasclustergui.subsystems.share.nfs.read import parse_server
from tests.support.nfs import CONFIG, SERVING

GENERATED = render_config(CONFIG)


def problems_after_appending(addition: str) -> list[Problem]:
    content = b64encode(f"{GENERATED}{addition}\n".encode()).decode()
    server = parse_server("node1", Result(0, f"@config {content}\n@UnitFileState enabled\n@responds\n@end\n"))
    servers = (replace(server, loaded_export_ids=(1,)), *SERVING.nfs.servers[1:])
    return list(nfs_problems(replace(SERVING, nfs=NfsState(servers))))


@pytest.mark.parametrize(
    "addition",
    [
        "",
        "# Anna's \"test {",
        "LOG {}",
        "log\r\n{\r\n\tComponents{ALL=EVENT;}# }\r\n}",
        'EXPORT { Path = "/a #{;\\"\nb"; Tag = \'c"}\'; Pseudo = /a/b; }',
        "CLIENT { Clients = @staff, *.example.org, # }\n pc[0-9], fd00::/64; }",
        "EXPORT { Anonymous_Uid = - 2; Tag = ; }",
        '%include "more.conf"\n%dir /etc/ganesha/*.conf\n%url rados://pool/a=b',
        "%include\nmore.conf LOG {\n}",
    ],
)
def test_valid_file_is_healthy(addition: str) -> None:
    assert problems_after_appending(addition) == []


@pytest.mark.parametrize(
    ("addition", "line"),
    [
        ("EXPORT {\nFSAL {}", 1),
        ("LOG {}\n}", 2),
        ("EXPORT {\nPath = /a\nPseudo = /a;\n}", 2),
        ("EXPORT {\nPath = /a\n}", 2),
        ('EXPORT {\nPath = "/a;\n}', 2),
        ("EXPORT {\nPath /a;\n}", 2),
        ("this is not valid", 1),
    ],
)
def test_syntax_error_is_a_warning(addition: str, line: int) -> None:
    (problem,) = problems_after_appending(addition)
    assert (problem.severity, problem.action.id) == (Severity.WARN, "share.nfs.setup")
    assert f"near line {len(GENERATED.splitlines()) + line}." in problem.text
