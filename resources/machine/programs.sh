# Print which of the application's programs are installed. Each program has seven arguments: its name, a test whether it
# is installed, a test whether it is in use, the file with its version, its services, its tasks, and its files.
# shellcheck shell=sh
# shellcheck disable=SC2086 # Lists are separated by spaces.
set -f
succeeds() { (set +f; eval "$1") >/dev/null 2>&1; }
print_running() {
  [ -z "$3" ] || systemctl list-units --plain --no-legend --full --state=active,activating -- $3 |
    while read -r unit _; do echo "@$1 $2 $unit"; done
}
while [ $# -ge 7 ]; do
  if succeeds "$2"; then
    version=$(head -n 5 "$4" 2>/dev/null | sed -n 's/^\(# nascluster-[a-z-]* \)\{0,1\}\([0-9]\{1,9\}\)$/\2/p' | head -n 1)
    echo "@installed $1 $version"
    ! succeeds "$3" || echo "@in_use $1"
    print_running service "$1" "$5"
    print_running task "$1" "$6"
    [ -z "$7" ] || sha256sum -- $7 2>/dev/null | sed 's/^/@file /'
  fi
  shift 7
done
echo @end
