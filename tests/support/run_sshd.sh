# Runs OpenSSH's server on loopback until standard input ends: sh -s PORT CLIENT_KEY. Prints the user and the host key.
# The script itself arrives on standard input and shares no file with its caller, so it also runs in WSL.
serve() {
    [ -x /usr/sbin/sshd ] || exit 77
    folder=$(mktemp -d) || exit
    trap 'rm -rf "$folder"' EXIT
    [ "$(id -u)" != 0 ] || mkdir -p /run/sshd
    ssh-keygen -q -t ed25519 -N '' -C '' -f "$folder/host_key" </dev/null || exit
    echo "ssh-ed25519 $2" >"$folder/authorized_keys"
    /usr/sbin/sshd -D -e -f /dev/null -h "$folder/host_key" -p "$1" -o ListenAddress=127.0.0.1 -o PidFile=none \
        -o "AuthorizedKeysFile=$folder/authorized_keys" -o StrictModes=no -o PasswordAuthentication=no \
        -o KbdInteractiveAuthentication=no -o SetEnv=SHLVL=1 </dev/null >&2 &
    server=$!
    echo "$(id -un) $(cat "$folder/host_key.pub")"
    cat >/dev/null
    kill "$server"
    wait "$server"
    exit 0
}
serve "$@"
