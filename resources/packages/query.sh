# Print the version of a package, or fail if it is not installed and configured.
installed_version() {
  if command -v apt-get >/dev/null; then
    dpkg-query -W -f '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null | sed -n 's/^installed //p' | grep . && return
    # Docker's own packages count, and so does a docker.io that includes the client.
    case $1 in
      docker.io) installed_version docker-ce ;;
      docker-cli) command -v docker >/dev/null && installed_version docker.io ;;
      wsdd2) installed_version wsdd ;;
      *) false ;;
    esac
  else
    rpm -q --quiet "$(rpm_name "$1")" && rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$(rpm_name "$1")"
  fi
}
