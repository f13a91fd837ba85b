# Translate a Debian package name. Not tested on a distribution that uses dnf.
rpm_name() {
  case $1 in
    etcd-server | etcd-client) echo etcd ;;
    glusterfs-client) echo glusterfs-fuse ;;
    docker.io | docker-cli) echo moby-engine ;;
    thin-provisioning-tools) echo device-mapper-persistent-data ;;
    *) echo "$1" ;;
  esac
}
