"""Generate realistic haproxy.cfg files from a seed, together with their expected meaning."""

import random
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

COMMENTS = ("# web für alle", "#server old 10.0.0.9:80", '# he said "no', "#", "# don't touch \\")


@dataclass
class GeneratedConfig:
    """A generated file.

    `servers` maps section → server → (address, has health check), and `modes` maps section → mode.
    """

    raw: bytes = b""
    servers: dict[str, dict[str, tuple[str, bool]]] = field(default_factory=dict)
    modes: dict[str, str] = field(default_factory=dict)


def generate_config(seed: int) -> GeneratedConfig:
    rng = random.Random(seed)
    file = GeneratedConfig()
    indent = rng.choice(["\t", "  ", "    ", ""])
    mode = "http"
    checked = False
    lines = ["global", f"{indent}maxconn 100 # few"]
    for number in range(rng.randint(1, 6)):
        lines += rng.choice([[], [""], ["", rng.choice(COMMENTS)], [rng.choice(COMMENTS), ""]])
        if number == 0 or rng.random() < 0.3:
            mode = rng.choice(["http", "tcp"])
            checked = rng.random() < 0.3
            lines += ["defaults" + rng.choice(["", f" base{number}"]), f"{indent}mode\t{mode}"]
            lines += [f"{indent}timeout {what} 5s" for what in ("connect", "client", "server")]
            lines += [f"{indent}default-server inter 2s check"] * checked
        lines += _section(rng, file, name=f"be-{number}", indent=indent, mode=mode, checked=checked)
    end = rng.choice(["\n", "\n", "\r\n"])
    text = end.join(lines) + end * (rng.random() < 0.8)
    file.raw = text.encode(rng.choice(["utf-8", "latin-1"]))
    return file


def _section(rng: random.Random, file: GeneratedConfig, name: str, indent: str, mode: str, checked: bool) -> list[str]:
    own = rng.choice(["", "http", "tcp"])
    port = 20000 + 10 * len(file.modes)
    file.modes[name] = own or mode
    binds = [f"bind :{port}", f'bind "127.0.0.1:{port + 1}",127.0.0.1:{port + 2} # two'][: rng.randint(1, 2)]
    body = [f"mode {own}"] * bool(own) + rng.choice([[], ["balance leastconn"], ["balance  source", "retries 2"]])
    servers = _servers(rng, file, name, checked)
    if rng.random() < 0.5:
        lines = [f"listen {name}", *binds, *body, *servers]
    else:
        lines = [f"frontend {name}", *binds, *body[: bool(own)], f"default_backend {name}", "", f"backend {name}"]
        lines += [*body, *servers]
    return [line if line.split(" ")[0] in ("listen", "frontend", "backend", "") else indent + line for line in lines]


def _servers(rng: random.Random, file: GeneratedConfig, name: str, checked: bool) -> list[str]:
    found = file.servers[name] = {}
    lines = []
    for number in range(rng.randint(0, 4)):
        server = f"s{number}"
        address = f"10.0.{len(file.modes)}.{number + 1}:80"
        options = rng.choice(["", " check", " no-check", "  weight 7", "\tbackup check # spare", " maxconn 5"])
        found[server] = (address, "no-check" not in options and (checked or "check" in options))
        server = rng.choice([server, f'"{server}"'])
        line = f"server {server} {address}{options}"
        lines += [line] if rng.random() < 0.8 else [".if 1", line, ".else", "server other 10.0.0.1:1", ".endif"]
    if rng.random() < 0.2:
        lines.append("server-template t 1-2 10.1.1.1:81")
        found |= {"t1": ("10.1.1.1:81", checked), "t2": ("10.1.1.1:81", checked)}
    return lines


def haproxy_errors(raw: bytes, folder: Path) -> str:
    """Return HAProxy's own errors for the file, or "". The file is only checked, not run."""
    path = folder / "haproxy.cfg"
    path.write_bytes(raw)
    program = shutil.which("haproxy", path="/usr/sbin:/usr/local/sbin:/usr/bin")
    assert program
    answer = subprocess.run([program, "-c", "-f", path], capture_output=True, text=True, errors="replace", timeout=30)
    return answer.stderr if answer.returncode else ""
