# shellcheck shell=sh
# Write standard input to $2/bcrypt.py ("install"), or test that it is there ("check"), if the manager's modules in $2
# import a bcrypt that is built with PyO3. $3 is the folder of Python's packages, and $4 the size of the input.
grep -qsx 'import bcrypt' "$2/mgr_util.py" && grep -qs 'PyO3 modules' "$3"/bcrypt/*.so || exit 0
if [ "$1" = install ]; then
  replace_file --size "$4" --mode 644 --backup none "$2/bcrypt.py"
else
  [ "$(wc -c <"$2/bcrypt.py")" = "$4" ]
fi
