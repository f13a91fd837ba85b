# shellcheck shell=sh
# What a user does on a mounted share, which is the current directory. Each result is compared with a local original.
set -e
original=$(mktemp -d)
mkdir "$original/Büro 1"
seq 50000 >"$original/numbers"
echo draft >"$original/Büro 1/letter.txt"
: >"$original/empty"

rsync -a "$original/" synced
echo more >>"$original/numbers"
rm "$original/empty"
rsync -a --delete "$original/" synced
diff -r "$original" synced

mkdir unpacked
tar -c -f archive.tar -C "$original" .
tar -x -f archive.tar -C unpacked
diff -r "$original" unpacked

git config --global user.name Alice
git config --global user.email alice@example.org
cd unpacked
git init -q --template=
git add .
git commit -q -m first
echo change >>numbers
git commit -q -a -m second
git gc -q
git checkout -q HEAD~
git fsck --strict
cd ..
diff -r --exclude=.git "$original" unpacked

echo draft >document
echo final >document.tmp
mv document.tmp document
