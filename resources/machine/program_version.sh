# shellcheck shell=sh
# Set `version` to the number that one of the first five lines of the file $1 states, or to "". Starts no process.
read_version() {
  version=
  [ -r "$1" ] || return 0
  for _ in 1 2 3 4 5; do
    read -r line || [ -n "$line" ] || break
    case ${line#"# nascluster-"*" "} in
      "" | *[!0-9]* | ??????????*) ;;
      *) version=${line##* } && break ;;
    esac
  done <"$1"
}
# Succeed if the file $1 states a version above $2.
is_newer() {
  read_version "$1"
  [ "${version:-1}" -gt "$2" ]
}
