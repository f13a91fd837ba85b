#!/bin/sh
# Apply a fault to a lab node, or undo it. Usage: inject.sh apply|undo ACTION ARGUMENT…
set -eu
case $(hostname) in node[0-9]*) ;; *) echo "this is no lab node" >&2 && exit 1 ;; esac

apply_stop() { timeout 20 systemctl stop "$1" || [ $? = 124 ]; }
undo_stop() { :; } # see apply_revive

apply_hang() { kill -STOP "$@"; }
undo_hang() { kill -CONT "$@" || true; }

apply_kill() { kill -KILL "$@"; }
undo_kill() { :; }

apply_revive() { # PROGRAM UNIT …: restart the units of the programs that do not run
    systemctl reset-failed
    running=$(ps -eo stat=,comm= | sed -n 's/^[^Z][^ ]* *//p')
    units=""
    while [ $# -gt 0 ]; do
        echo "$running" | grep -qxF "$1" || units="$units $2"
        shift 2
    done
    # shellcheck disable=SC2086 # words on purpose
    [ -z "$units" ] || systemctl restart --no-block $units
}

# This chain also sees the packets that are forwarded to containers.
apply_drop() { iptables --wait --table mangle --insert PREROUTING "$@" --jump DROP; }
undo_drop() { iptables --wait --table mangle --flush PREROUTING; }

apply_blackhole() { # ADDRESS PORT, for nodes without iptables
    ip rule add priority 77 to "$1" sport "$2" blackhole
    ip rule add priority 77 to "$1" dport "$2" blackhole
}
undo_blackhole() { ip rule flush priority 77; }

apply_fill_space() {
    mkdir "$1/filler"
    size=$(($(stat --file-system --format '%f * %S' "$1")))
    number=0
    while [ "$size" -ge 4096 ] && [ $number -lt 60 ]; do
        number=$((number + 1))
        fallocate --length "$size" "$1/filler/$number" 2>/dev/null || size=$((size / 2))
    done
}
undo_fill_space() { rm -rf "${1:?}/filler"; }

apply_fill_inodes() {
    xfs_growfs -m 1 "$1" >/dev/null 2>&1 || true # XFS would allow a hundred thousand
    mkdir "$1/filler"
    cd "$1/filler"
    seq $(($(stat --file-system --format %d .) + 200)) | xargs touch 2>/dev/null || true
}
undo_fill_inodes() {
    undo_fill_space "$1"
    xfs_growfs -m 25 "$1" >/dev/null 2>&1 || true
}

apply_freeze() { fsfreeze --freeze "$1"; }
undo_freeze() { fsfreeze --unfreeze "$1"; }

apply_remount() { # the kernel refuses a remount while files are open for writing
    mountpoint -q "$1" && mount -i -o remount,ro "$1" 2>/dev/null && return
    mount -i --bind -o ro "$1" "$1"
    touch /run/fault-bind-mount
}
undo_remount() {
    if rm /run/fault-bind-mount 2>/dev/null; then umount -il "$1"; else mount -i -o remount,rw "$1"; fi
}

backup_of() { echo "${1%/*}/.${1##*/}.before-fault"; }

apply_remove() { mv "$1" "$(backup_of "$1")"; }
undo_remove() {
    [ -e "$(backup_of "$1")" ] || return 0
    rm -rf "$1"
    mv "$(backup_of "$1")" "$1"
}

apply_empty() {
    cp -p "$1" "$(backup_of "$1")"
    : >"$1"
}
undo_empty() {
    cp "$(backup_of "$1")" "$1"
    rm "$(backup_of "$1")"
}

apply_chown() {
    stat --format '%u:%g %a' "$1" >/var/tmp/owner.before-fault
    chown 4321:4321 "$1"
    chmod go= "$1"
}
undo_chown() {
    read -r owner mode </var/tmp/owner.before-fault
    chown "$owner" "$1"
    chmod "0$mode" "$1"
}

apply_option() { sh -ec "$1"; }
undo_option() { sh -ec "$2"; }

function=$1_$2
shift 2
"$function" "$@"
