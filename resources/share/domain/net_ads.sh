# shellcheck shell=sh
# Defines net_ads, which acts as a member of realm $1 and workgroup $2, whatever smb.conf says. Shifts both arguments.
realm=$1 workgroup=$2
shift 2
net_ads() {
  KRB5CCNAME=MEMORY:nascluster LC_ALL=C.UTF-8 net --option=security=ads --option="server role=member server" \
    --option="kerberos method=secrets only" --option="realm=$realm" --option="workgroup=$workgroup" ads "$@" </dev/null
}
