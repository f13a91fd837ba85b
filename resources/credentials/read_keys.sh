# Print the authorized keys of all accounts, and which other ways to log in sshd offers to the user $1.
# "@active" names the files that sshd reads. $2 lists the fingerprints of revoked keys.
set -f
PATH=$PATH:/usr/sbin:/sbin
settings=$(sshd -T -C "user=$1,host=localhost,addr=127.0.0.1" 2> /dev/null)
setting() { printf '%s\n' "$settings" | sed -n "s/^$1 //p"; }
[ "$(setting passwordauthentication) $(setting kbdinteractiveauthentication)" = "no no" ] || echo @passwords
[ "$(setting authorizedkeyscommand) $(setting trustedusercakeys)" = "none none" ] || echo @other_sources
[ ! -f "$2" ] || awk '{ print "@revoked", $1 }' "$2" || exit
defaults='.ssh/authorized_keys .ssh/authorized_keys2'
configured=$(setting authorizedkeysfile)
patterns="$configured $defaults"
{ getent passwd; getent passwd "$1"; } | sort -u | while IFS=: read -r user _ uid _ _ home _; do
    for pattern in $patterns; do
        case " ${configured:-$defaults} " in *" $pattern "*) is_active=true ;; *) is_active=false ;; esac
        case $pattern in *%*) pattern=$(printf %s "$pattern" | sed "s:%h:$home:g; s:%u:$user:g; s:%U:$uid:g") ;; esac
        case $pattern in /*) file=$pattern ;; *) file=$home/$pattern ;; esac
        [ -f "$file" ] || continue
        file=$(realpath -- "$file" | tr -d '\n')
        printf '@file %s:%s:%s\n' "$user" "$(stat -c %U -- "${file%/*}/")" "$file"
        ! $is_active || printf '@active %s\n' "$file"
        awk '{ print "@line", $0 }' "$file" || exit
    done
done && echo @end
