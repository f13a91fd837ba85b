# Write files of one of the application's programs, and delete the Python modules that it no longer has.
# Arguments: the file with its version, the version above which it is left alone (or nothing), its paths, all its files,
# and then pairs of a path and its number of bytes in standard input.
# is_newer comes from program_version.sh, and replace_file from files/replace.sh.
# shellcheck shell=sh
# shellcheck disable=SC2086 # The paths are a list.
if [ -n "$2" ] && is_newer "$1" "$2"; then
  cat >/dev/null
  exit
fi
paths=$3 own_files=$4
shift 4
while [ $# -gt 2 ]; do
  replace_file --size "$2" "$1" || exit
  shift 2
done
find $paths -mindepth 1 -type f -name "*.py" 2>/dev/null | while read -r file; do
  case " $own_files " in *" $file "*) continue ;; esac
  folder=${file%/*} name=${file##*/}
  rm -rf -- "$file" "$folder/.$name.old~" "$folder/.$name.same~" "$folder/__pycache__" || exit
  rmdir -- "$folder" 2>/dev/null || true
done || exit
replace_file --size "$2" "$1"
