"""Masks secrets in everything that is stored or printed: the audit log, plans, recordings and incident bundles.

Named values are classified by their name: "db_password" is a secret, "password_min_length" is not. The input is
untrusted, so every function must run in linear time: a pattern either consumes what it scans or has a bounded repeat.
"""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache

from nasclustergui.core.secret import hide_secrets

SECRET_MASK = "***"
_MAX_NAME_LENGTH = 200  # Characters of a name that are considered before its keyword.

_SECRET_WORDS = (
    r"passw(?:or)?ds?|passphrases?|passcodes?|secrets?|tokens?|credentials?|requirepass|masterauth"
    r"|(?:api|private|access|encryption|signing|master|shared|account|session|preshared|join|unseal|unlock"
    r"|app|auth|licen[sc]e)[_.-]?keys?"
    r"|(?<![a-z])(?:pass|pwd|psk|passwd)(?![a-z])"
)
# Words that indicate a secret only at the end of a name: APP_KEY, stripeKey, NONCE_SALT.
_SUFFIX = r"(?:(?i:(?<=[a-z0-9])[_-](?:key|salt|pepper|pw))|(?-i:(?<=[a-z0-9])Key|_AUTH))"
_HARMLESS_KEY = re.compile(
    r"(?i)(?:pub|public|host|sort|primary|foreign|cache|partition|group|label|range|hot|by|no)[_-]?key\Z"
)
# Words that, after a keyword, indicate a setting about a secret rather than the secret itself.
_METADATA_SUFFIX = re.compile(
    r"s?[_./ -]*+(?:min|max|len|ttl|age|days?|expir|timeout|interval|lifetime|valid|files?\b|paths?\b|dir|polic"
    r"|names?\b|types?\b|format|count|limit|size|enable|disable|require|change|rotat|history|attempts|retr|complex"
    r"|algorithm|strength|mode|sync|server|method|ur[il]|issuer|auth|prompt|per[_-]|used|left|total|warn|chat|program"
    r"|level|plugin|stdin|fds?\b)",
    re.IGNORECASE,
)
_SECRET_WORD = re.compile(_SECRET_WORDS, re.IGNORECASE)
_SECRET_SUFFIX = re.compile(rf"{_SUFFIX}\Z")

_WORD = r"""(?:"(?:[^"\\]++|\\.)*"?|'[^']*+'?|\\.|[^\s"'\\]++)+"""  # One word, as a shell or HAProxy parses it.
_SECRET_KEYWORD = re.compile(rf"{_SECRET_WORDS}|{_SUFFIX}(?![\w./$-])", re.IGNORECASE)
_NAME_PART = re.compile(r"[\w./$-]*")
_SECRET_WORD_STEMS = (
    *(b"pass", b"secret", b"token", b"pw", b"psk", b"credential", b"key", b"auth", b"identified", b"salt", b"pepper"),
    *(b"curl", b"redis-cli", b"mysql", b"mariadb", b"username", b"user names", b"encrypt"),
)
_ASSIGNMENT_OPERATOR = re.compile(r"""(\\*+["'])?[ \t]*+(?::=|=>|[:=])[ \t]*+""")
_HARMLESS_VALUE = re.compile(
    r"""(?i)(?:yes|no|true|false|on|off|null|none|nil|~|\*++|enabled|disabled|\$\{\w+\})?[ \t]*+"""
    r"""(?=[\r\n,;"'<}\])\\]|\Z)(?!\\*["'])"""
)
# In a Compose document in JSON form, "secrets" only holds references.
_COMPOSE_SECRETS = re.compile(r"""secrets": ?(?:\{"[\w.-]++": ?\{"(?:name|file|external)"|\[\{"source")""")
_TEXT_BLOCK = re.compile(r"[|>][+-]?\d?[ \t]*\n")
_NEXT_PAIR = re.compile(r"""(?<![\s,;&])[\s,;&]++["']?[\w.-]++["']?[=:]""")
_INDENTATION_PATTERN = re.compile(r"[\s\w#;-]*")

_PRIVATE_KEY = re.compile(r"(-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY[A-Z ]{0,40}-----)(?:[\w+/=\s\\:,.]++|-(?!----))*")
_PRIVATE_KEY_END = re.compile(r"(-----END [A-Z0-9 ]{0,40}PRIVATE KEY)")
# Lines of Base64, matched against the reversed text. Only the last line of a key may be short.
_REVERSED_BREAK = r"(?:\s|[nr]\\)+"
_REVERSED_BASE64 = r"(?:[nr](?!\\)|[^\Wnr]|[+/=])"
_REVERSED_KEY_LINES = re.compile(
    rf"(?:{_REVERSED_BREAK}{_REVERSED_BASE64}{{1,15}})?(?:{_REVERSED_BREAK}{_REVERSED_BASE64}{{16,}})+"
)
_KNOWN_TOKEN = re.compile(
    r"\bSWMTKN-[\w-]+|\bSWMKEY-[\w+/=-]+"  # Docker Swarm join token and unlock key
    r"|\$(?:1|2[abxy]?|5|6|7|y|gy|apr1|argon2\w*|pbkdf2\w*)\$[\w./$=,+-]+"  # crypt(5)
    r"|(?<![\w-])eyJ[\w-]{8,}+\.[\w-]++\.[\w-]*"  # JSON Web Token
    r"|\bAQ[\w+/]{36}==|\bAg[A-D][\w+/]{56}="  # Ceph's keys of the types aes and aes256k
    r"|\bK10[0-9a-f]{64}::[\w.:-]+"  # K3s's token
    r"|(?<=auth\.login\.)[0-9a-f-]{36}(?=\.password)"  # The internal user of a GlusterFS volume
    r"|\bgh[pousr]_\w{20,}|\bhvs\.[\w-]{20,}|\bxox[a-z]-[\w-]{10,}|\bglpat-[\w-]{16,}"
)
_TOKEN_PREFIXES = (
    *("SWM", "$1$", "$2", "$5$", "$6$", "$7$", "$y$", "$gy$", "$apr1$", "$argon2", "$pbkdf2"),
    *("eyJ", "AQ", "gho_", "ghp_", "ghs_", "ghu_", "ghr_", "hvs.", "xox", "glpat-"),
    *("AgA", "AgB", "AgC", "AgD", "K10", "auth.login."),
)
_SWITCH_PREFIX = r"--?(?:no|ask|prompt|without|skip|show|hide|print|generate)-"  # --no-password takes no value
_SWITCH_FLAG = re.compile(_SWITCH_PREFIX)
_FLAG_END = rf"(?:{_SECRET_WORDS}|{_SUFFIX})"
_AFTER_KEYWORD = (  # A secret that follows a keyword without "=" or ":". Slow to compile, so not done on import.
    rf"""(?imx)
      ( \b auth_pass [ \t]+ | \b insecure-password [ \t]+ | \b (?:requirepass|masterauth) [ \t]+
      | \b (?:user|login|account) [ \t]++ \S++ [ \t]++ password [ \t]+      # haproxy.cfg, .netrc
      | \b option [ ] (?:\S{{0,100}}[.-])? password [ \t]+      # GlusterFS logs its volfiles.
      | \b option [ ] (?:username | auth\.login\.\S{{1,1024}}\.allow) [ \t]+
      | \b stats [ \t]+ auth [ \t]+ [^\s:]+:
      | (?<![\w-]) (?!{_SWITCH_PREFIX}) --?[\w-]{{0,60}}
        (?:{_SECRET_WORDS}) (?<!key) (?<!keys) [ \t]++ (?!-|source=|src=)
      | (?<![\w-]) (?!{_SWITCH_PREFIX}) --?[\w-]{{0,60}}
        {_FLAG_END} (?<=key|alt|per|.pw) [ \t]++ (?![-/~.])
      | ^ [ \t]*+ (?:{_SECRET_WORDS}) [ \t]++ (?= \S++ [ \t]*+ (?:\#.*)? $ )
      | \b (?:password|passphrase|secret|token|identified[ ]by) [ \t]+ (?=["'`])
      | \b (?:hdr|cook|urlp|cookie)\w{{0,20}} \( [^)]{{0,60}} (?:{_SECRET_WORDS}) [^)]{{0,60}} \)
        [ \t]++ (?:-m[ \t]+\w+[ \t]+|-\w[ \t]+)*
      | \b curl [ ] [^|;&]{{0,200}}? (?<!\S) (?:-u|--user) [ ] [^\s:]{{1,100}}:
      | \b redis-cli [ ] [^|;&]{{0,200}}? (?<!\S) -a [ ]
      | \b sshpass [ ] -p [ ]?
      | \b (?:mysql|mariadb)[\w-]{{0,10}} [ ] [^|;&]{{0,200}}? (?<!\S) (?-i:-p)
      ) {_WORD}"""
)
_NAME_VALUE_PAIR = re.compile(  # {"name": "DB_PASSWORD", "value": "…"}
    r"""(?i)"(?:name|key)"\s*+:\s*+"(?P<name>[\w./-]++)"\s*+,\s*+"value"\s*+:\s*+"(?P<value>(?:[^"\\]++|\\.)*)"""
)
_QUOTED_PAIR = re.compile(  # In an etcd transaction: put -- "/smtp/password" "…", value("/smtp/password") = "…"
    r"""(?:(?<= )|(?<=value\())"(?P<name>[^\s"]++)"(?: |\) = )"(?P<value>(?:[^"\\]++|\\.)*)"""
)
_AUTHORIZATION_PATTERN = re.compile(
    r"""(?i)(\bauthorization\b[^\w\n]{1,8}(?:basic|bearer|digest|token|negotiate)[\\ ]+)[^\s"']+"""
)

# Credentials that services generate under names that are harmless elsewhere
_GENERATED_CREDENTIAL = re.compile(
    r"""(\busername(?:=|: )(?=[0-9a-f]{8}-[0-9a-f-]{27})"""  # GlusterFS's info file and its bricks' log
    r"""|\ballowed user names: """
    r"""|\bencrypt\\{0,3}"? ?[:= ] ?\\{0,3}"?(?=[\w+/]{22,43}=))[\w+/=-]+"""  # Consul's gossip key
)

_URL_PATTERN = re.compile(r"""(?<=://)(?:[^\s"'<>:]++|:(?!//))+""")  # The part after the scheme.
_URL_PASSWORD = re.compile(r"\A([^/:@]*+:)(?!\d+/).+(?=@[\w\[])")
_URL_TOKEN = re.compile(r"\A[\w-]{20,}+(?=@[\w\[])")  # A token in place of the user name.
_URL_PARAMETER = re.compile(r"(?i)([?&](?:key|sig|signature|auth|code|x-amz-signature)=)[^&#\\]+")
_URL_WEBHOOK = re.compile(  # Services whose URL is itself the secret.
    r"\A(hooks\.slack\.com/\w+/|discord(?:app)?\.com/api/webhooks/|api\.telegram\.org/bot|hc-ping\.com/"
    r"|[\w.-]+\.webhook\.office\.com/|[^/]++/hooks/(?=\w{20})"
    r"|[^/]++/(?=[^?]++\?(?:[^&]++&){0,5}template=yes)"  # The topic of an ntfy receiver
    r")[^?#\\]+"
)
# Alertmanager logs the URL of a receiver that it cannot notify. Anything after the host may be a secret.
_FAILED_NOTIFICATION = re.compile(r"Notify (?:attempt|for alerts) failed.*")
_URL_AFTER_HOST = re.compile(r"""(://[^\s/?"\\]++[/?])[^\s"\\]+""")

_ASSIGNMENT_PATTERN = re.compile(r"((?:--?[\w-]++=)?)([\w./-]++)=(.*)", re.DOTALL)  # NAME=value, --env=NAME=value
_BOOLEAN_VALUE = re.compile(r"(?i)|yes|no|true|false|on|off|null|none|enabled|disabled|\$\{\w+\}")
_STRUCTURED_TEXT_HINT = re.compile(r"""[\s="'<]|://""")
_INTERPRETERS = frozenset({"sh", "bash", "python3", "perl"})
_DOCKER_SWITCHES = frozenset({"--detach", "--with-registry-auth", "--no-healthcheck"})
_PASSWORD_OPTIONS = {"redis-cli": "-a", "sshpass": "-p"}


def mask_secrets(text: str) -> str:
    """Replace the secrets that the application knows, and anything that looks like a secret, with ***."""
    return mask_secret_patterns(hide_secrets(text))


def mask_secret_patterns(text: str) -> str:
    """Replace anything that looks like a secret with ***, leaving the rest unchanged."""
    if "://" in text:
        text = _URL_PATTERN.sub(_mask_url, text)
        text = _FAILED_NOTIFICATION.sub(lambda line: _URL_AFTER_HOST.sub(rf"\1{SECRET_MASK}", line[0]), text)
    return _mask_named(_mask_unnamed(text))


def mask_arguments(arguments: Sequence[str]) -> tuple[str, ...]:
    """Mask the secrets in a command's arguments, including the value after a flag such as `--token`."""
    words = [str(word) for word in arguments]  # str() turns a Secret into ***.
    masked: list[str] = []
    program = ""
    docker_at = words.index("docker") if "docker" in words else len(words)
    image_at = _image_position(words, docker_at)
    assigns = "set" in words or "put" in words
    for index, word in enumerate(words):
        previous = words[index - 1] if index else ""
        names_docker_secret = docker_at < index < image_at and previous == "--secret"
        if names_docker_secret or (index < docker_at and _is_own_script(words, index)):
            masked.append(word)
        elif _is_secret_value(words, index, assigns) or (previous and previous == _PASSWORD_OPTIONS.get(program)):
            masked.append(SECRET_MASK)
        elif program == "curl" and previous in ("-u", "--user") and ":" in word:
            masked.append(f"{word.partition(':')[0]}:{SECRET_MASK}")
        elif program.startswith(("mysql", "mariadb")) and word.startswith("-p") and word != "-p":
            masked.append(f"-p{SECRET_MASK}")
        else:
            masked.append(mask_argument(word))
        name = word.rpartition("/")[2]
        is_value = previous.startswith("--") or "=" in word or ":" in word
        if not is_value and (name in _PASSWORD_OPTIONS or name.startswith(("curl", "mysql", "mariadb"))):
            program = name
    return tuple(masked)


def mask_argument(word: str) -> str:
    """Mask a single argument or environment entry. In "NAME=value", the name decides about the whole value."""
    if not _STRUCTURED_TEXT_HINT.search(word):  # a name, a path or an image such as "secret-store:2"
        return _mask_unnamed(word)
    assignment = _ASSIGNMENT_PATTERN.fullmatch(word)
    if assignment is None:
        return mask_secret_patterns(word)
    flag, name, value = assignment.groups()
    if flag and _is_secret_flag(flag[:-1], f"{name}={value}"):
        return flag + SECRET_MASK
    secret = _is_secret_flag(name, value) if name.startswith("-") else is_secret_name(name)
    if secret and not _BOOLEAN_VALUE.fullmatch(value):
        return f"{flag}{name}={SECRET_MASK}"
    return f"{flag}{name}={mask_secret_patterns(value)}"


def is_secret_name(name: str) -> bool:
    """Return whether a name such as "/cluster/config/smtp/password" or "APP_KEY" denotes a secret."""
    return _is_secret_name(name[-2 * _MAX_NAME_LENGTH :])


@lru_cache(8192)
def _is_secret_name(name: str) -> bool:
    if name in ("ETCD_INITIAL_CLUSTER_TOKEN", "ETCDCTL_KEY"):  # A cluster's label, and the path of a file.
        return False
    if _SECRET_SUFFIX.search(name) and not _HARMLESS_KEY.search(name):
        return True
    word_ends = [match.end() for match in _SECRET_WORD.finditer(name)]
    return bool(word_ends) and not _METADATA_SUFFIX.match(name, word_ends[-1])


def _is_own_script(words: Sequence[str], index: int) -> bool:
    """Return whether the argument is one of the application's own scripts.

    These receive their values as arguments, so they contain no secrets.
    """
    return index >= 2 and words[index - 2] in _INTERPRETERS and words[index - 1] in ("-c", "-e")


def _image_position(words: Sequence[str], docker_at: int) -> int:
    """Return the index at which the options of `docker service create` end and the image and its arguments begin."""
    for index in range(docker_at + 3, len(words)):
        previous = words[index - 1]
        is_option_value = previous.startswith("--") and "=" not in previous and previous not in _DOCKER_SWITCHES
        if not words[index].startswith("--") and not is_option_value:
            return index
    return len(words)


def _is_secret_value(words: Sequence[str], index: int, assigns: bool) -> bool:
    """Return whether the argument follows a secret flag, or ends a command such as `… set auth.password VALUE`."""
    if index == 0 or words[index].startswith("--") or _BOOLEAN_VALUE.fullmatch(words[index]):
        return False
    name = words[index - 1]
    if name.startswith("-"):
        return _is_secret_flag(name, words[index])
    is_assigned = assigns and index == len(words) - 1 and "=" not in name
    return is_assigned and is_secret_name(name) and not _is_key_file(name, words[index])


def _is_secret_flag(flag: str, value: str) -> bool:
    if "=" in flag or _SWITCH_FLAG.match(flag) or not is_secret_name(flag) or _is_key_file(flag, value):
        return False
    refers_to_docker_secret = flag in ("--secret-add", "--secret-rm") or value.startswith(("source=", "src="))
    return not refers_to_docker_secret


def _is_key_file(name: str, value: str) -> bool:
    return name.lower().endswith("key") and value.startswith(("/", "~/", "./"))


def _mask_url(match: re.Match[str]) -> str:
    url = _URL_PASSWORD.sub(rf"\1{SECRET_MASK}", match[0])
    url = _URL_TOKEN.sub(SECRET_MASK, url)
    url = _URL_WEBHOOK.sub(rf"\1{SECRET_MASK}", url)
    return _URL_PARAMETER.sub(rf"\1{SECRET_MASK}", url)


def _mask_unnamed(text: str) -> str:
    """Mask secrets that are recognizable without a name: private keys, password hashes and known token formats."""
    if "PRIVATE KEY" in text:
        text = _PRIVATE_KEY.sub(rf"\1{SECRET_MASK}", text)
        parts = _PRIVATE_KEY_END.split(text)
        for index in range(0, len(parts) - 1, 2):  # The end of a key whose beginning was cut off.
            if lines := _REVERSED_KEY_LINES.match(parts[index][::-1]):
                parts[index] = parts[index][: -lines.end()] + SECRET_MASK
        text = "".join(parts)
    if any(prefix in text for prefix in _TOKEN_PREFIXES):
        text = _KNOWN_TOKEN.sub(SECRET_MASK, text)
    return text


def _mask_named(text: str) -> str:
    """Mask the values of secret names. Only lines that contain a keyword stem are parsed."""
    lowercase = text.encode("ascii", "replace").lower()  # Same length as the text, so that offsets match.
    parts: list[str] = []
    masked_until = 0
    for first, last in _candidate_lines(lowercase):
        if last <= masked_until:
            continue
        unread = max(first, masked_until)
        values = _LineScanner(text, first, last).values(unread)
        for start, end, replacement in sorted((*_values_after_keywords(text, unread, last), *values)):
            if start >= masked_until:
                parts += [text[masked_until:start], replacement]
            masked_until = max(masked_until, end)
    return "".join([*parts, text[masked_until:]]) if parts else text


def _candidate_lines(lowercase: bytes) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each line that contains a keyword stem."""
    positions = [lowercase.find(stem) for stem in _SECRET_WORD_STEMS]
    while found := [position for position in positions if position >= 0]:
        nearest = min(found)
        line_start = lowercase.rfind(b"\n", 0, nearest) + 1
        line_end = lowercase.find(b"\n", nearest)
        if line_end < 0:
            line_end = len(lowercase)
        yield line_start, line_end
        positions = [
            lowercase.find(stem, line_end) if 0 <= position < line_end else position
            for stem, position in zip(_SECRET_WORD_STEMS, positions, strict=True)
        ]


def _values_after_keywords(text: str, first: int, last: int) -> Iterator[tuple[int, int, str]]:
    for pattern in (_AUTHORIZATION_PATTERN, _GENERATED_CREDENTIAL, re.compile(_AFTER_KEYWORD)):
        yield from ((match.end(1), match.end(), SECRET_MASK) for match in pattern.finditer(text, first, last))
    for pattern in (_NAME_VALUE_PAIR, _QUOTED_PAIR):
        for match in pattern.finditer(text, first, last):
            if match["value"] and is_secret_name(match["name"]):
                yield match.start("value"), match.end(), SECRET_MASK


class _LineScanner:
    """Finds the values assigned to secret names in one line. A value may continue on the following lines."""

    def __init__(self, text: str, first: int, last: int) -> None:
        self._text = text
        self._end = last
        indentation = _INDENTATION_PATTERN.match(text, first, last)
        self._indentation_end = indentation.end() if indentation else first
        self._line_end = -1  # a carriage return ends a value too
        self._has_more_pairs = True

    def values(self, position: int) -> Iterator[tuple[int, int, str]]:
        """Yield (start, end, replacement) for each value from `position` on."""
        while match := _SECRET_KEYWORD.search(self._text, position, self._end):
            start, position = _name_around(self._text, match)
            value = self._value(start, position) if is_secret_name(self._text[start:position]) else None
            if value is not None and value[0] < value[1]:
                yield value
                position = value[1]

    def _value(self, first: int, last: int) -> tuple[int, int, str] | None:
        """Return the span and replacement of the value assigned to the name between `first` and `last`, or None."""
        text = self._text
        before = text[first - 1 : first]
        if text.startswith(">", last) and before == "<" and text[first] != "/":  # <password>…</password>
            end = text.find("</", last)
            return last + 1, end if end >= 0 else len(text), SECRET_MASK
        equals = _ASSIGNMENT_OPERATOR.match(text, last)
        if equals is None or _HARMLESS_VALUE.match(text, equals.end()) or _COMPOSE_SECRETS.match(text, first):
            return None
        start = equals.end()
        if opened := re.compile(r"""(\\*+)("{3}|'{3}|["'`])""").match(text, start):
            return opened.end(), _quote_end(text, opened.end(), opened[0]), SECRET_MASK
        if text[start] in "[{":
            return start, _bracket_end(text, start), f'"{SECRET_MASK}"'
        if block := _TEXT_BLOCK.match(text, start):
            return _yaml_block(text, first, block.end())
        if equals[1]:  # a number in JSON
            return start, _find_or_end(text, start, r"[\s,}\]]"), f'"{SECRET_MASK}"'
        if before and before in "\"'":  # The whole "PASSWORD=…" is quoted.
            return start, _quote_end(text, start, before), SECRET_MASK
        in_yaml = equals[0].strip() == ":"  # An unquoted * is an alias in YAML.
        return start, self._unquoted_end(first, start), f'"{SECRET_MASK}"' if in_yaml else SECRET_MASK

    def _unquoted_end(self, name: int, start: int) -> int:
        """Return where an unquoted value ends.

        It ends at the next "name=". Without one, it ends with the line if the name starts the line, and otherwise with
        the word.
        """
        if self._line_end < start:
            self._line_end = _find_or_end(self._text, start, r"[\r\n]")
            self._has_more_pairs = True
        pair = _NEXT_PAIR.search(self._text, start, self._line_end) if self._has_more_pairs else None
        if pair is not None:
            return pair.start()
        self._has_more_pairs = False
        return self._line_end if name <= self._indentation_end else _find_or_end(self._text, start, r"""[\s"'<]""")


def _name_around(text: str, match: re.Match[str]) -> tuple[int, int]:
    """Return the span of the whole name that contains the matched keyword."""
    before = _NAME_PART.match(text[max(0, match.start() - _MAX_NAME_LENGTH) : match.start()][::-1])
    after = _NAME_PART.match(text, match.end())
    assert before is not None
    assert after is not None
    return match.start() - before.end(), after.end()


def _find_or_end(text: str, start: int, pattern: str) -> int:
    match = re.compile(pattern).search(text, start)
    return match.start() if match else len(text)


def _quote_end(text: str, start: int, quote: str) -> int:
    """Return the position of the closing quote, skipping escaped ones."""
    inside = rf"(?:[^\\{quote}]++|\\.)*" if len(quote) == 1 else rf"(?s:.*?)(?<!\\)(?={re.escape(quote)})"
    match = re.compile(inside, re.DOTALL).match(text, start)
    return match.end() if match else len(text)


def _bracket_end(text: str, start: int) -> int:
    depth = 0
    for match in re.compile(r"""[\[{]|[\]}]|"(?:[^"\\]++|\\.)*"?""").finditer(text, start):
        depth += {"[": 1, "{": 1, "]": -1, "}": -1}.get(match[0], 0)
        if depth == 0:
            return match.end()
    return len(text)


def _yaml_block(text: str, name: int, start: int) -> tuple[int, int, str]:
    """Return the span and replacement of a YAML block scalar: the lines indented deeper than its name."""
    column = name - text.rfind("\n", 0, name) - 1
    first = re.compile(r" *").match(text, start)
    assert first is not None
    end = start
    indentation = " " * (column + 1)
    while end < len(text) and (text[end] == "\n" or text.startswith(indentation, end)):
        end = text.find("\n", end) + 1 or len(text)
    return start, end, f"{first[0]}{SECRET_MASK}\n"
