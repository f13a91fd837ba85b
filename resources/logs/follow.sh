# Stream the new entries of the journal and of log files.
# shellcheck disable=SC2034,SC2046,SC2154 # The variables of each file are used through eval, and words are split on purpose.
# mawk buffers its I/O unless given -W interactive, which other awks reject. tail -c +N counts from 1. A file that has
# shrunk was copied and truncated (copytruncate), so its unread end is in the copy. A renamed file may still be written
# until its daemon reopens the log, so it is followed under its new name too.
#
# Functions: `feed` streams the journal, `look` checks one file for growth and rotation, and `send` sends its bytes from
# offset a to z. File N has the variables fN (path), iN (inode), oN (offset), cN (its number in the output) and oldN
# (set once it has been rotated).

LC_ALL=C; export LC_ALL
journal=$1 rate=$2 cap=$3 piece=$4; shift 4
case $(awk -W version 2>&1 </dev/null) in mawk*) w="-W interactive";; *) w=;; esac
# Unbuffered, `print` writes the line break separately, and another writer's line could come in between.
put='function emit(line) { printf "%s", line "\n"; fflush() }
function put(t, s) { while (length(s) > '$piece') { emit(t "+" substr(s, 1, '$piece'));
  s = substr(s, '$piece' + 1) } emit(t " " s) }'
feed() {
  eval "$journal" 2>/dev/null </dev/null | awk $w -v r="$rate" "$put"'
    function told() { if (out) { emit("j!" out) } out = 0 }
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
