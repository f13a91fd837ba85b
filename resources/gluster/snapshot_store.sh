# Prints the state of the node's snapshots and of the boot guard, as lines of "@TAG VALUE". Changes nothing.
# Arguments: the guard's unit, then the arguments of print_programs, which comes from machine/programs.sh.
# Standard input: boot_guard.py, which need not be installed.
report=$(python3 -I - inspect) || exit
printf '@report %s\n' "$report"
echo "@release $(glusterfsd --version 2>/dev/null | sed -n '1s/^glusterfs \([0-9]*\).*/\1/p')"
if systemctl --quiet is-enabled "$1" 2>/dev/null; then echo "@enabled"; fi
shift
print_programs "$@"
echo "@end"
