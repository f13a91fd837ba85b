# Create what Grafana needs at its first start, delete dashboards that are no longer provided, and restart it.
# replace_file comes from files/replace.sh.
name=nascluster-grafana
data=/var/lib/$name
[ -x /usr/share/grafana/bin/grafana ] || { echo "Grafana 10 or later is required" >&2; exit 1; }
id $name >/dev/null 2>&1 || useradd --system --user-group --home-dir $data --shell /usr/sbin/nologin $name || exit
install -d -m 0700 -o $name -g $name $data || exit
install -d /etc/$name/provisioning/plugins /etc/$name/provisioning/alerting || exit
random_secret() { od -An -N24 -tx1 /dev/urandom | tr -d ' \n'; }
for file in $data/initial-password $data/secret-key; do
  [ -s $file ] || replace_file --backup none --link replace --mode 600 --owner $name:$name $file random_secret || exit
done
for file in /etc/$name/dashboards/*; do
  grep -qF "$file" /etc/$name/checksums || rm -f "$file"
done
systemctl daemon-reload && systemctl enable -q $name && systemctl restart $name
