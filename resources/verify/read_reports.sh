# Prints the summary of each brick's report and replaced copies, and each error, as a line of JSON.
for file in /var/lib/nascluster/verify/*.report /var/lib/nascluster/verify/*.error /var/lib/nascluster/verify/*.replaced; do
    [ -e "$file" ] || continue
    IFS= read -r line <"$file" || [ ! -s "$file" ] || exit
    printf '%s\n' "$line"
done
