"""The POSIX shell script that follows all selected logs of one node through one SSH session.

The script writes one record per line. No line exceeds the size of an atomic pipe write, so the output of different
writers never interleaves:

    j TEXT          a journal entry as JSON
    j+TEXT          a fragment of a journal entry; more follows
    j!N             N journal entries were skipped
    j.              following the journal has ended
    3>INODE OFFSET  the next lines of file 3 start at this offset of this inode
    3 TEXT          a line of file 3
    3+TEXT          a fragment of such a line; more follows
    3<INODE OFFSET  file 3 has been sent up to this offset
    3!N             N lines of file 3 were skipped
    t               all files have been polled; send a line to poll them again a second later

Back-pressure: files are polled only on request, and the SSH window limits how far the journal writer can get ahead.
Rate limits: see `MAX_JOURNAL_RATE`, which goes by the journal's timestamps, and `MAX_FILE_BYTES`, which keeps the
newest bytes. When its input is closed, the script stops its child processes and exits.
"""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.subsystems.logs.commands.pages import journal_arguments
from nasclustergui.subsystems.logs.model import LogPosition, LogQuery

MAX_JOURNAL_RATE = 400  # journal entries per second and node, plus as many errors
MAX_FILE_BYTES = 128 * 1024  # per file and poll; there is one poll per second
POLL_REQUEST = b"l\n"
_MAX_CHUNK_SIZE = 3600  # bytes; PIPE_BUF is 4096

# mawk buffers its I/O unless given -W interactive, which other awks reject. tail -c +N counts from 1. A file that has
# shrunk was copied and truncated (copytruncate), so its unread end is in the copy. A renamed file may still be written
# until its daemon reopens the log, so it is followed under its new name too.
#
# Functions: `feed` streams the journal, `look` checks one file for growth and rotation, and `send` sends its bytes from
# offset a to z. File N has the variables fN (path), iN (inode), oN (offset), cN (its number in the output) and oldN
# (set once it has been rotated).
_SCRIPT = r"""
LC_ALL=C; export LC_ALL
journal=$1 rate=$2 cap=$3 piece=$4; shift 4
case $(awk -W version 2>&1 </dev/null) in mawk*) w="-W interactive";; *) w=;; esac
put='function put(t, s) { while (length(s) > '$piece') { print t "+" substr(s, 1, '$piece'); fflush();
  s = substr(s, '$piece' + 1) } print t " " s; fflush() }'
feed() {
  eval "$journal" 2>/dev/null </dev/null | awk $w -v r="$rate" "$put"'
    function told() { if (out) { print "j!" out; fflush() } out = 0 }
    { if (match($0, /"__REALTIME_TIMESTAMP":"[0-9]+/)) { q = substr($0, RSTART + 24, 10) }
      if (q != s) { told(); s = q; n = bad = 0 }
      if ($0 ~ /"PRIORITY":\[?"[0-3]"/ ? ++bad > r : ++n > r) { if (++out >= 100) told(); next }
      put("j", $0) }
    END { told() }'
  echo "j."
}
send() {
  a=$3 z=$4 skip=0
  if [ $((z - a)) -gt "$cap" ]; then
    a=$((z - cap)) skip=1
    echo "$c!$(($(tail -c +$(($3 + 1)) "$1" | head -c $((a - $3)) | wc -l) + 1))"
  fi
  if [ -n "$(tail -c +"$z" "$1" | head -c 1)" ]; then
    z=$((z - $(tail -c +$((a + 1)) "$1" | head -c $((z - a)) | awk 'END { print length($0) }')))
    [ "$z" -gt "$a" ] || { z=$3; return 0; }
  fi
  if [ $skip = 1 ]; then
    a=$((a + $(tail -c +$((a + 1)) "$1" | head -c $((z - a)) | head -n 1 | wc -c)))
  fi
  echo "$c>$2 $a"
  tail -c +$((a + 1)) "$1" | head -c $((z - a)) | awk -v t="$c" "$put"'{ put(t, $0) }'
  echo "$c<$2 $z"
}
look() {
  set -- $(stat -L -c '%i %s' "$f" 2>/dev/null)
  [ $# = 2 ] || return 0
  if [ "$i" = 0 ]; then i=$1; fi
  if [ "$1" != "$i" ]; then
    if [ "$old" = y ]; then f=; return 0; fi
    for g in "$f".* "$f"-*; do
      if [ "$(stat -c %i "$g" 2>/dev/null)" = "$i" ]; then
        now=$(stat -c %s "$g") z=$o
        [ "$now" -gt "$o" ] && send "$g" "$i" "$o" "$now"
        k=$((k + 1))
        eval "f$k=\$g i$k=\$i o$k=\$z c$k=\$c old$k=y"
        break
      fi
    done
    i=$1 o=0
    echo "$c<$i 0"
  fi
  if [ "$2" -lt "$o" ]; then
    z=$o
    if [ -f "$f.1" ] && [ $(($(date +%s) - $(stat -c %Z "$f.1"))) -lt 60 ]; then
      now=$(stat -c %s "$f.1")
      [ "$now" -gt "$o" ] && send "$f.1" "$i" "$o" "$now"
    fi
    o=0
    echo "$c<$i 0"
  fi
  if [ "$2" -gt "$o" ]; then z=$o; send "$f" "$i" "$o" "$2"; o=$z; fi
}
{
  [ -z "$journal" ] || feed &
  k=0
  while [ $# -ge 3 ]; do
    k=$((k + 1))
    eval "f$k=\$1 i$k=\$2 o$k=\$3 c$k=$k old$k="
    shift 3
  done
  last=
  while read -r q; do
    names=
    n=0
    set --
    while [ $n -lt $k ]; do n=$((n + 1)); eval "[ -z \"\$f$n\" ] || set -- \"\$@\" \"\$f$n\""; done
    now=
    [ $# = 0 ] || now=$(stat -L -c '%i %s %n' "$@" 2>/dev/null)
    if [ "$now" != "$last" ]; then
      last=$now
      n=0
      while [ $n -lt $k ]; do
        n=$((n + 1))
        eval "f=\$f$n i=\$i$n o=\$o$n c=\$c$n old=\$old$n"
        m=$n
        [ -z "$f" ] || look
        eval "f$m=\$f i$m=\$i o$m=\$o"
      done
    fi
    echo t
    sleep 1
  done
  trap '' TERM
  kill 0
} | cat
"""


class FollowedFile(NamedTuple):
    """A file to follow from the given position."""

    path: str
    position: LogPosition


def follow_command(
    query: LogQuery, journal_position: LogPosition | None, files: Sequence[FollowedFile], as_root: bool
) -> Command:
    """Build the follow command. It continues after `journal_position`; None skips the journal."""
    journal_command = ""
    if journal_position is not None:
        words = ["journalctl", "-f", "--no-tail", *journal_arguments(query)]
        words.append(f"--after-cursor={journal_position.cursor}" if journal_position.cursor else "--since=now")
        journal_command = shlex.join(words)
    file_args = [str(word) for file in files for word in (file.path, file.position.inode, file.position.offset)]
    numbers = [str(n) for n in (MAX_JOURNAL_RATE, MAX_FILE_BYTES, _MAX_CHUNK_SIZE)]
    return Command(
        ("sh", "-c", _SCRIPT, "sh", journal_command, *numbers, *file_args),
        timeout=None,
        needs_root=as_root,
        include_in_recording=False,
    )
