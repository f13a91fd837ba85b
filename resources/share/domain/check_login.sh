# shellcheck shell=sh
# Log in as $1, and fail if computer account $2 exists, unless $3 is "may-exist". domain/errors.py knows the statuses.
if ! output=$(net_ads search "(sAMAccountName=$2\$)" distinguishedName --user="$1" 2>&1); then
  printf "%s\n" "$output" >&2
  case $output in
    *"Preauthentication failed"* | *"not found in Kerberos database"* | *"Invalid credentials"* | *LOGON_FAILURE*)
      echo "The domain has rejected the user name or the password." >&2
      exit 81
      ;;
  esac
  exit 1
fi
if [ "$3" != may-exist ] && printf "%s\n" "$output" | grep "^distinguishedName:" >&2; then
  echo "The domain already has a computer account named $2." >&2
  exit 82
fi
