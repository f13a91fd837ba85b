"""Print "@configured [ID, PATH, PSEUDO]" for each export in Ganesha's files, which may also hold secrets.

Usage: configured_exports.py GANESHA_ARGUMENTS [tokens], with one of Ganesha's arguments per line.
With "tokens", print "@token WORD" for all words of the files instead, with secrets masked.
The syntax is that of src/config_parsing/conf_lex.l in NFS-Ganesha 4.3. %url is not followed.
"""

import fnmatch
import json
import os
import re
import sys

TOKEN = re.compile(r"""#[^\n]*|"(?:\\.|[^"\\])*"|'[^']*'|[{}=;]|[^\s{}=;#"']+""")


def unquote(token):
    if token.startswith('"'):
        return re.sub(r"\\(.)", r"\1", token[1:-1])
    return token.strip("'")


def directory_files(argument):
    """Return the files of a %dir, whose last component may be a pattern. Ganesha skips symbolic links."""
    directory, pattern = os.path.split(argument) if "*" in argument else (argument, "*")
    if not os.path.isdir(directory):
        return []
    files = (entry for entry in os.scandir(directory) if entry.is_file(follow_symlinks=False))
    return sorted(entry.path for entry in files if fnmatch.fnmatchcase(entry.name, pattern))


def read_tokens(path, base_directory, seen):
    """Yield the tokens of a file and of those that it includes."""
    if path in seen or not os.path.isfile(path):
        return
    seen.add(path)
    with open(path, encoding="utf-8", errors="replace") as file:
        tokens = (token for token in TOKEN.findall(file.read()) if not token.startswith("#"))
    for word in tokens:
        if word not in ("%include", "%dir"):
            yield word
            continue
        argument = unquote(next(tokens, ""))
        for included in directory_files(argument) if word == "%dir" else [argument]:
            yield from read_tokens(os.path.join(base_directory, included), base_directory, seen)


def export_blocks(words):
    """Return the settings of each EXPORT block, with names such as "path" and "fsal.name"."""
    exports = []
    open_blocks = []
    for index, word in enumerate(words[:-1]):
        name = words[index - 1].lower()
        if word == "{":
            open_blocks.append(name)
            if open_blocks == ["export"]:
                exports.append({})
        elif word == "}":
            open_blocks = open_blocks[:-1]
        elif word == "=" and open_blocks[:1] == ["export"]:
            exports[-1].setdefault(".".join([*open_blocks[1:], name]), unquote(words[index + 1]))
    return exports


def parse_id(text):
    try:
        return int(text, 8 if re.fullmatch(r"0\d+", text) else 0)
    except ValueError:
        return None


def asks_for_nfs3(words):
    """Return whether a Protocols setting names NFS 3, and the server's own setting does not exclude it."""
    block = ""
    is_named = False
    for match in re.finditer(r"(\w+) \{|\b(?:nfs_)?protocols = ([^;]*)", " ".join(words).lower()):
        if match[1]:
            block = match[1]
        elif "3" in match[2]:
            is_named = True
        elif block == "nfs_core_param":
            return False
    return is_named


def print_tokens(words):
    is_secret = False
    for index, word in enumerate(words):
        is_secret = is_secret and word != ";"
        text = "***" if is_secret else " ".join(word.splitlines())
        sys.stdout.write(f"@token {text}\n")
        if word == "=" and re.search("secret|key|passw|token", words[index - 1], re.IGNORECASE):
            is_secret = True


def main(arguments, mode=""):
    option = re.search(r"^-[CFx]*f\n?(.+)", arguments, re.MULTILINE)
    path = option[1] if option else "/etc/ganesha/ganesha.conf"
    words = list(read_tokens(path, os.path.dirname(path), set()))
    if mode == "tokens":
        print_tokens(words)
        return
    if re.search(r" mount_path_pseudo = (true|yes|on) ", " ".join(words), re.IGNORECASE):
        sys.stdout.write("@mount_path_pseudo\n")
    if asks_for_nfs3(words):
        sys.stdout.write("@nfs3\n")
    for export in export_blocks(words):
        if export.get("fsal.name", "").lower() != "pseudo":
            fields = [parse_id(export.get("export_id", "")), export.get("path", ""), export.get("pseudo", "")]
            sys.stdout.write(f"@configured {json.dumps(fields)}\n")


main(*sys.argv[1:])
