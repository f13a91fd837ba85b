# Installs Debian's packages $@. None of them starts before it has its settings.
# apt_install comes from packages/apt.sh.
trap 'systemctl -q unmask --runtime "$@"' EXIT
systemctl -q mask --runtime "$@" 2> /dev/null
apt_install "$@" &&
  for unit; do printf '# nascluster absent\nARGS=""\n' >> "/etc/default/$unit" || break; done && exit
dpkg --purge "$@" > /dev/null 2>&1
exit 1
