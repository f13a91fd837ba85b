# Change HAProxy's configuration on this node, and roll the change back unless it is confirmed in time.
# $1 names one of the actions at the end. Needs POSIX sh, coreutils, awk, flock, perl-base and systemd.
# commands.py prepends the Perl sources $perl_library (service.pl and haproxy.pl), $perl_files (haproxy_files.pl)
# and $perl_restore_states (restore_server_states.pl). Its `rejection_error` explains the exit statuses.
# shellcheck shell=sh disable=SC1091,SC2015,SC2154,SC2174
umask 022
# These names must not change: a watchdog that an earlier release started may still use them.
state_dir=/var/lib/nascluster/haproxy
staged_file=$state_dir/staged      # the new text of all files
base_checksum_file=$state_dir/was  # the checksum of the configuration that the staged one is to replace
pending_file=$state_dir/trial      # exists while a configuration is pending confirmation
up_servers_file=$state_dir/up      # the servers that were up before the change
watchdog_script=$state_dir/watch   # a copy of this script
watchdog_unit=nascluster-haproxy-trial.service

fail() { # STATUS MESSAGE
    status=$1 && shift
    printf '%s\n' "$*" >&2
    exit "$status"
}

config() { perl -e "$perl_library$perl_files" "$@"; }

discard_staged() {
    config discard
    rm -f "$staged_file" "$base_checksum_file"
}

discard_and_fail() {
    discard_staged
    fail "$@"
}

checksum() { sha256sum | cut -c -64; }
config_checksum() { config print | checksum; }
starts_with() { [ "${1#"$2"}" != "$1" ]; }
query_haproxy() { perl -e "$perl_library"'my $reply = send_command shift; print $reply; exit !$reply' "$1"; }
log_since_reload() { journalctl -u haproxy -o cat --after-cursor="$cursor"; }

acquire_lock() { # FLOCK_OPTIONS
    mkdir -p -m 700 "$state_dir" "$state_dir/versions" && exec 9>"$state_dir/lock" || fail 4 "cannot write $state_dir"
    # shellcheck disable=SC2086 # the options are meant to be split
    flock $1 9 || fail 9 "another change to HAProxy is in progress"
}

# Save and check the configuration on standard input.
stage() { # CHECKSUM_PREFIX
    discard_staged
    cat >"$staged_file" && starts_with "$(checksum <"$staged_file")" "$1" ||
        discard_and_fail 4 "cannot write $staged_file"
    errors=$(config stage "$staged_file" 2>&1) || discard_and_fail $? "$errors"
}

# Reload HAProxy. The background process succeeds as soon as a new worker has taken over the servers' states.
reload() {
    states=$(query_haproxy 'show info;show servers state')
    cursor=$(journalctl -u haproxy -n 1 --show-cursor | sed -n 's/^-- cursor: //p')
    printf '%s\n' "$states" | perl -e "$perl_library$perl_restore_states" &
    systemctl reset-failed haproxy 2>/dev/null
    systemctl reload-or-restart haproxy 2>/dev/null || kill $!
    while kill -0 $! 2>/dev/null; do
        # HAProxy logs the first message up to version 3.0, and the second from 3.1 on.
        ! log_since_reload | grep -Eq 'Loading failure|Failed to load worker' || kill $!
        sleep 0.05
    done
    wait $!
}

# The unit is enabled, so that the watchdog survives a reboot.
start_watchdog() {
    cat >"/etc/systemd/system/$watchdog_unit" <<END && systemctl --quiet enable "$watchdog_unit" && systemctl restart "$watchdog_unit"
[Unit]
Description=Rolls back haproxy.cfg unless it is confirmed
After=haproxy.service
[Service]
ExecStart=/bin/sh $watchdog_script watch
[Install]
WantedBy=multi-user.target
END
}

# The watchdog exits by itself once the pending file is gone.
clear_pending() {
    rm -f "$pending_file"
    config cleanup
    [ ! -e "/etc/systemd/system/$watchdog_unit" ] || systemctl --quiet disable "$watchdog_unit"
    rm -f "/etc/systemd/system/$watchdog_unit"
}

# This only renames files, so it works on a full disk.
roll_back() {
    config restore
    reload
    clear_pending
}

read_pending() {
    read -r pending_since expires_at pending_checksum title 2>/dev/null <"$pending_file" || return 1
}

# A configuration that has just been confirmed, or that somebody else has edited, is left in place.
roll_back_and_exit() { # REASON, for `_rollback_reason` in parse.py
    acquire_lock ''
    read_pending && [ "$pending_since" = "$applied_at" ] || exit 0
    [ "$(config_checksum)" = "$pending_checksum" ] || set -- edited
    printf '%s\n%s\n' "$1" "$title" >"$state_dir/reverted"
    if [ "$1" = edited ]; then clear_pending; else roll_back; fi
    exit 0
}

# Roll back if the time is up, HAProxy stops responding, or a server goes down. Column 18 of "show stat" is the status.
run_watchdog() {
    failed_queries=0
    read_pending && applied_at=$pending_since
    while sleep 1; do
        read_pending && [ "$pending_since" = "$applied_at" ] || exit 0
        [ "$(date +%s)" -lt "$expires_at" ] || roll_back_and_exit late
        if statistics=$(query_haproxy 'show stat'); then failed_queries=0; else failed_queries=$((failed_queries + 1)); fi
        [ "$failed_queries" -lt 8 ] || roll_back_and_exit silent
        down_servers=$(printf '%s\n' "$statistics" | awk -F, 'NR == FNR { up[$0]; next }
            $18 ~ /^DOWN/ && ($1 "/" $2) in up { print $1 "/" $2 }' "$up_servers_file" - | paste -sd ' ' -)
        [ -z "$down_servers" ] || roll_back_and_exit "lost $down_servers"
    done
}

# Load the staged configuration. This script runs as `sh -c SCRIPT`, so it copies itself from its command line.
apply() { # TITLE SECONDS_TO_CONFIRM
    [ ! -e "$pending_file" ] || fail 8 "another configuration is pending confirmation"
    [ -s "$staged_file" ] && read -r base_checksum <"$base_checksum_file" || fail 10 "no new configuration was checked"
    [ "$(config_checksum)" = "$base_checksum" ] || fail 3 "the configuration was changed meanwhile"
    version=$(printf %.12s "$base_checksum")
    applied_at=$(date +%s)
    { config print >"$state_dir/versions/$version" && config backup &&
        query_haproxy 'show stat' |
        awk -F, '$18 ~ /^(UP|no check)/ && $2 != "BACKEND" { print $1 "/" $2 }' >"$up_servers_file" &&
        perl -0ne 'chomp, print if $. == 3' "/proc/$$/cmdline" >"$watchdog_script" &&
        echo "$applied_at $((applied_at + $2)) $(checksum <"$staged_file") $1" >"$pending_file" && start_watchdog; } || {
        clear_pending
        fail 4 "cannot write $state_dir"
    }
    rm -f "$state_dir/reverted" "$base_checksum_file" "$staged_file"
    trap '' HUP INT TERM PIPE # finish even if the SSH connection is lost
    config install
    reload || {
        alerts=$(log_since_reload | grep ALERT | grep -v 'has no server available') # that one is no configuration error
        roll_back
        fail 6 "$alerts"
    }
    echo "$applied_at $version $1" >>"$state_dir/log"
    find "$state_dir/versions" -type f -ctime +400 -delete || :
}

action=$1 && shift
[ "$action" = watch ] || acquire_lock '-w 30'
case $action in
    stage) # OLD_CHECKSUM_PREFIX NEW_CHECKSUM_PREFIX
        base_checksum=$(config_checksum)
        starts_with "$base_checksum" "$1" || fail 3 "the configuration was changed meanwhile"
        stage "$2"
        echo "$base_checksum" >"$base_checksum_file" || discard_and_fail 4 "cannot write $state_dir"
        ;;
    validate) # NEW_CHECKSUM_PREFIX
        stage "$1"
        discard_staged
        ;;
    apply) apply "$@" ;;
    keep) # confirm the pending configuration
        read_pending || fail 7 "no configuration is pending confirmation"
        clear_pending
        ;;
    revert | undo) # undo also succeeds if the watchdog has already rolled back
        read_pending || [ "$action" = undo ] || fail 7 "no configuration is pending confirmation"
        [ "$pending_checksum" ] || exit 0
        [ "$(config_checksum)" = "$pending_checksum" ] || fail 12 "the configuration was changed meanwhile"
        roll_back
        ;;
    watch) run_watchdog ;;
esac
