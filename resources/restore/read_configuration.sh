# shellcheck shell=sh
# Print files of a backup's folder /configuration as "@file NAME BASE64". Those that it lacks are left out.
# Arguments: the backup runner, the job, the backup's ID, and the names.
set -e
runner=$1 job=$2 backup=$3
shift 3
folder=$(mktemp -d -p /run) # In memory, because of the password hashes
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM PIPE
for name; do
  shift
  set -- "$@" "--include=/configuration/$name"
done
"$runner" restic "$job" restore "$backup" --quiet --no-lock "--target=$folder" "$@" >&2
if cd "$folder/configuration" 2>/dev/null; then
  find . -type f | while IFS= read -r file; do
    echo "@file ${file#./} $(base64 -w0 "$file")"
  done
fi
echo @end
