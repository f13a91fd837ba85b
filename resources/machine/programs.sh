# Print which of the application's programs are installed. Each program has seven arguments: its name, a test whether it
# is installed, a test whether it is in use, the file with its version, its services, its tasks, and its files.
# read_version comes from program_version.sh.
# shellcheck shell=sh
# shellcheck disable=SC2086,SC2154 # Lists are separated by spaces.
succeeds() { eval "$1" >/dev/null 2>&1; }
print_running() (
  set -f
  systemctl list-units --plain --no-legend --full --state=active,activating -- $3 |
    while read -r unit _; do echo "@$1 $2 $unit"; done
)
print_programs() {
  while [ $# -ge 7 ]; do
    if succeeds "$2"; then
      read_version "$4"
      echo "@installed $1 $version"
      ! succeeds "$3" || echo "@in_use $1"
      [ -z "$5" ] || print_running service "$1" "$5"
      [ -z "$6" ] || print_running task "$1" "$6"
      [ -z "$7" ] || sha256sum -- $7 2>/dev/null | sed 's/^/@file /'
    fi
    shift 7
  done
}
