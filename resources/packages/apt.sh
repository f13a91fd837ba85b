# apt's own timeout covers neither the package lists nor dpkg.
when_unlocked() {
  patience=120
  eval "$(apt-config shell patience DPkg::Lock::Timeout)"
  while :; do
    output=$("$@" 2>&1)
    status=$?
    case $status:$output in
      0:*) break ;;
      *"Could not get lock"* | *"locked by "*" process"*) ;;
      *) break ;;
    esac
    [ "$patience" != 0 ] || { printf '%s\n' "$output"; exit $status; }
    patience=$((patience - 1))
    sleep 1
  done
  printf '%s\n' "$output"
  return $status
}
apt_get() {
  # An installation may upgrade dependencies, on a node that has not been drained.
  if [ "$1" = install ]; then wrapper=without_restarts; else wrapper=; fi
  when_unlocked $wrapper apt-get -qy -o DPkg::Lock::Timeout=0 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"
}
# Finish what an interrupted dpkg left behind.
apt_repair() {
  # apt does not count pending triggers as unfinished.
  if [ -n "$(ls /var/lib/dpkg/updates)" ] || dpkg-query -W -f '${db:Status-Abbrev}\n' | grep -q '^.[Wt]'; then
    when_unlocked without_restarts dpkg --force-confold --configure -a
  fi
  states=$(dpkg-query -W -f '${db:Status-Abbrev} ${binary:Package}\n')
  echo "$states" | grep -q '^[ih][HUF]' || return 0
  # shellcheck disable=SC2046 # a list of packages
  apt_get install --fix-broken --no-remove --no-install-recommends --reinstall $(echo "$states" | sed -n 's/^i\(H.\|.R\) //p')
}
apt_install() {
  # Other sources or apt's cache may be enough.
  apt_get update -o Acquire::Retries=0 || echo "apt-get update failed; trying the existing package lists"
  apt_repair || return
  for package; do
    shift
    # Debian testing has only the other implementation.
    if [ "$package" = wsdd2 ] && ! apt-cache show wsdd2 2>/dev/null | grep -q . && apt-cache show wsdd >/dev/null 2>&1; then
      package=wsdd
    fi
    # Before Debian 13, and in Ubuntu, the client is part of docker.io.
    [ "$package" = docker-cli ] && ! apt-cache show docker-cli 2>/dev/null | grep -q . || set -- "$@" "$package"
  done
  apt_get install --no-install-recommends --no-remove --no-upgrade "$@"
}
