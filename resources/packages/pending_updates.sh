# shellcheck shell=sh
# Print "@REASON PACKAGE" for each update that is not installed. A package's first reason counts.
# Needs upgrade_action.sh.
export LC_ALL=C
print_installs() {
  reason=$1
  shift
  simulation=$(apt-get -s -o Debug::NoLocking=1 "$@") || exit
  echo "$simulation" | awk -v reason="$reason" '/^Inst [^ ]* \[/ { print "@" reason, $2 }'
}
dpkg-query -W -f '${db:Status-Abbrev} ${Package}\n' | awk '/^.([HUFWt]|.R)/ { print "@unconfigured", $2 }'
with_upgrade_action print_installs installable
kept_back=$(echo "$simulation" | awk '!/^ / { listed = /kept back|due to phasing/; next } listed')
if [ -n "$kept_back" ]; then
  held=$(apt-mark showhold)
  for package in $kept_back; do
    if echo "$held" | grep -qxF -- "$package"; then echo "@held $package"; fi
  done
  with_upgrade_action print_installs phased -o APT::Get::Always-Include-Phased-Updates=true
  if installs=$(print_installs needs-removal dist-upgrade && echo "$simulation" | grep -q '^Remv '); then echo "$installs"; fi
  for package in $kept_back; do echo "@kept-back $package"; done
fi
echo @end
