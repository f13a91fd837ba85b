# Remove one of the application's programs. Arguments: a test whether it is in use, its units, then its other paths.
# shellcheck shell=sh
# shellcheck disable=SC2086 # The units are a list of patterns.
if (eval "$1") >/dev/null 2>&1; then
  echo "the program is in use" >&2
  exit 1
fi
cd /etc/systemd/system || exit
for unit in $2; do
  [ -f "$unit" ] || continue
  case $unit in
    *@.*) systemctl stop "${unit%@*}@*.${unit##*.}" || exit ;;
    *) systemctl disable --quiet --now "$unit" || exit ;;
  esac
done
for unit in $2; do
  rm -f -- "$unit" ".$unit.old~" ".$unit.same~" || exit
done
shift 2
rm -rf -- "$@" && systemctl daemon-reload
