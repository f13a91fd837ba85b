"""For random configurations, the application resolves the same route as `ssh -G`, with and without OpenSSH
installed.
"""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from hypothesis import HealthCheck, Phase, given, settings
from hypothesis import strategies as st

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.profile import SshDefaults
from nasclustergui.remote.ssh import resolver as ssh_ask
from nasclustergui.remote.ssh.route import Hop, SshConfig, parse_destination

EXAMPLES = int(os.environ.get("SSH_EXAMPLES", "40"))
HOSTS = ("nas1", "nas2", "Nas1", "gate", "outer", "10.0.0.7", "db.lab.example")
PATTERNS = (
    "*",
    "nas*",
    "nas?",
    "gate",
    "!gate",
    "outer",
    "*.example",
    "NAS1",
    "nas[12]",
    "!*.example",
    "10.0.0.*",
    "nas1",
)
LISTS = ("nas*,gate", "*,!nas1", "*.lab.example", "outer", "10.0.0.?", "!gate,*", "GATE")
VALUES: dict[str, tuple[str, ...]] = {
    "HostName": ("10.0.0.1", "%h.lab.example", "Shelf.Example", "fe80:0::1", '"10.0.0.2"'),
    "User": ("root", "ops", "ops@corp.example", '"ops2"', "o\\\\ps"),
    "Port": ("2222", "22", '"443"'),
    "IdentityFile": (
        "~/.ssh/keys/%n",
        "~/.ssh/%r_%h_%p",
        "${HOME}/.ssh/nas",
        "%d/.ssh/k%%",
        '"~/two words"',
        "none",
        "/k/nas",
    ),
    "IdentitiesOnly": ("yes", "Yes", "no", "true"),
    "IdentityAgent": ("none", "~/agent.sock", "SSH_AUTH_SOCK", "/run/of-%u.sock"),
    "CertificateFile": ("~/.ssh/signed/%r.pub", "/k/c.pub"),
    "HostKeyAlias": ("shelf", "Shelf2"),
    "UserKnownHostsFile": ("~/.ssh/known_hosts_nas", "/k/one /k/two", '"/k/two words" /k/%n', "/dev/null"),
    "GlobalKnownHostsFile": ("/k/all",),
    "ProxyJump": (
        "gate",
        "ops@gate:2222",
        "none",
        "gate,outer",
        "ops@corp.example@outer",
        "ssh://ops@outer:44",
        "%r@gate",
    ),
    "ProxyCommand": ("none", "nc -x 10.1.1.1:1080 %h %p", 'sh -c "exec nc %h %p"'),
    "ForwardX11Trusted": ("yes",),
}
RAW = ("ProxyJump", "ProxyCommand")


@st.composite
def settings_line(draw: st.DrawFn) -> str:
    keyword = draw(st.sampled_from(tuple(VALUES)))
    value = draw(st.sampled_from(VALUES[keyword]))
    comment = "" if keyword == "ProxyCommand" else draw(st.sampled_from(("", "", "", "  # Bob's box", " #")))
    return spell_keyword(draw, keyword) + value + comment


def spell_keyword(draw: st.DrawFn, keyword: str) -> str:
    """Return the keyword and its separator in a random spelling."""
    case = draw(st.sampled_from((str, str.lower, str.upper)))
    return (
        draw(st.sampled_from(("", "  ", "\t")))
        + case(keyword)
        + draw(st.sampled_from((" ", " ", "=", " = ", "\t", "  ")))
    )


@st.composite
def section_line(draw: st.DrawFn) -> str:
    if draw(st.booleans()):
        return spell_keyword(draw, "Host") + " ".join(draw(st.lists(st.sampled_from(PATTERNS), min_size=1, max_size=3)))
    criteria = []
    for name in draw(
        st.lists(st.sampled_from(("host", "originalhost", "user", "localuser", "exec")), min_size=1, max_size=2)
    ):
        values = {
            "user": ("root", "ops,root", "!ops,*"),
            "localuser": ("root", "x"),
            "exec": ("true", '"test %n = nas1"'),
        }
        value = draw(st.sampled_from(values.get(name, LISTS)))
        between = draw(st.sampled_from((" ", "="))) if not value.startswith('"') else " "
        criteria.append(
            draw(st.sampled_from(("", "", "!"))) + draw(st.sampled_from((name, name.title()))) + between + value
        )
    lead = draw(st.sampled_from(("", "", "final ", "!final ", "canonical ")))
    return spell_keyword(draw, "Match") + draw(st.sampled_from((lead + " ".join(criteria), "all", "final all")))


@st.composite
def configuration(draw: st.DrawFn, included: bool = False) -> str:
    """Generate a configuration file. "{folder}" is a placeholder for the directory of the included files."""
    lines = []
    for _number in range(draw(st.integers(1, 4))):
        lines += [draw(section_line())] if draw(st.integers(0, 4)) else []
        lines += draw(st.lists(settings_line(), max_size=4))
        lines += (
            []
            if included or draw(st.integers(0, 3))
            else [spell_keyword(draw, "Include") + draw(st.sampled_from(("{folder}/a*", "b.conf")))]
        )
    return draw(st.sampled_from(("\n", "\n", "\r\n"))).join((*lines, ""))


@dataclass(frozen=True)
class ResolvedHost:
    """The output of `ssh -G` for a host."""

    host: str
    options: dict[str, list[str]]

    def value(self, keyword: str) -> str:
        return self.options.get(keyword, [""])[0]

    def files(self, keyword: str) -> list[str]:
        names = [name for name in self.options.get(keyword, []) if name != "none"]
        tokens = {"%n": self.host, "%r": self.value("user"), "%h": self.value("hostname"), "%p": self.value("port")}
        tokens |= {"%d": "~", "${HOME}": "~", "%u": "root"}
        for token, value in tokens.items():
            names = [name.replace(token, value) for name in names]
        return [name.replace("%%", "%") for name in names]


def resolve_with_ssh(config: Path, host: str, user: str = "", port: str = "") -> ResolvedHost:
    words = [
        "ssh",
        "-T",
        "-F",
        str(config),
        "-G",
        *(("-l", user) if user else ()),
        *(("-p", port) if port else ()),
        host,
    ]
    process = subprocess.run(words, capture_output=True, text=True, check=False)
    if process.returncode:
        raise Unreachable(host, process.stderr)
    options: dict[str, list[str]] = {}
    for line in process.stdout.splitlines():
        keyword, _blank, value = line.partition(" ")
        options.setdefault(keyword, []).append(value)
    return ResolvedHost(host, options)


def ssh_hops(config: Path, resolved: ResolvedHost, jumps: str = "", depth: int = 0) -> list[ResolvedHost]:
    """Return the hops that `ssh` uses. It runs `ssh -J REST LAST` for the last jump host, recursively."""
    jumps = jumps or resolved.value("proxyjump").replace("%r", resolved.value("user"))
    if not jumps or jumps == "none":
        return [resolved]
    if depth > 12:
        raise Unreachable(resolved.host, "a circle")
    rest, _comma, last = jumps.rpartition(",")
    user, _at, place = last.removeprefix("ssh://").rpartition("@")
    host, _colon, port = place.rpartition(":") if place.startswith("[") or place.count(":") == 1 else (place, "", "")
    jump = resolve_with_ssh(config, host.strip("[]"), user, port)
    return [*ssh_hops(config, jump, rest, depth + 1), resolved]


def route_from_ssh(config: Path, host: str) -> list[tuple[object, ...]]:
    return [
        (
            *(
                hop.value("user"),
                hop.value("hostname"),
                hop.value("port"),
                hop.value("hostkeyalias") or hop.value("hostname"),
            ),
            hop.files("identityfile"),
            hop.value("identitiesonly"),
            hop.files("certificatefile"),
            " ".join(hop.files("userknownhostsfile"))
            .replace(str(ssh_ask.account_home()), "~")
            .replace(" ~/.ssh/known_hosts2", ""),
            hop.value("identityagent").replace("SSH_AUTH_SOCK", "").replace(str(ssh_ask.account_home()), "~"),
        )
        for hop in ssh_hops(config, resolve_with_ssh(config, host))
    ]


def route_from_app(config: Path, host: str) -> list[tuple[object, ...]]:
    def short(path: object) -> str:
        return str(path).replace(str(Path.home()), "~")

    def hop(one: Hop) -> tuple[object, ...]:
        return (
            *(one.user, one.host, str(one.port), one.known_hosts_name),
            [short(path) for path in one.identity_files],
            "yes" if one.identities_only else "no",
            [short(path) for path in one.certificate_files],
            " ".join(short(path) for path in one.known_hosts if path != Path("/k/all")),
            short(one.agent_socket) if one.use_agent else "none",
        )

    return [hop(one) for one in SshConfig(SshDefaults(config=str(config))).route(parse_destination(host)).hops]


def outcome(resolve: Callable[[Path, str], list[tuple[object, ...]]], config: Path, host: str) -> object:
    try:
        return resolve(config, host)
    except Unreachable:
        return "no way"


@pytest.mark.extended
@pytest.mark.skipif(shutil.which("ssh") is None, reason="compares with OpenSSH")
@settings(
    max_examples=EXAMPLES,
    deadline=None,
    derandomize=True,
    phases=[Phase.generate],  # no shrinking: it would take minutes, and the failing example is enough
    suppress_health_check=list(HealthCheck),
)
@given(configuration(), configuration(included=True), configuration(included=True), st.sampled_from(HOSTS))
def test_route_matches_openssh(text: str, one: str, two: str, host: str) -> None:
    with tempfile.TemporaryDirectory() as name, pytest.MonkeyPatch.context() as patch:
        folder = Path(name)
        patch.setenv("HOME", name)
        (folder / ".ssh").mkdir()
        for file, content in (("config", text), (".ssh/b.conf", two), ("a.conf", one)):
            (folder / file).write_text(content.replace("{folder}", name), newline="")
        expected = outcome(route_from_ssh, folder / "config", host)
        assert outcome(route_from_app, folder / "config", host) == expected
        patch.setattr(ssh_ask, "ssh_program", str)
        assert outcome(route_from_app, folder / "config", host) == expected
