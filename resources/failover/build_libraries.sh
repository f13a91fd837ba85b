# shellcheck shell=sh
# Let the agent $1 build the libraries that flush each change, and restart the NFS servers that run without theirs.
/usr/bin/python3 -IBXutf8 "$1" build-libraries || exit
for server in /run/nascluster-exports/*/pid; do
  [ -s "$server" ] || continue
  grep -qs ' /var/cache/nascluster-volume/ganesha.so$' "/proc/$(cat "$server")/maps" ||
    systemctl try-restart "nascluster-nfs@$(basename "${server%/pid}").service" || exit
done
