# Packs a prebuilt tree: nothing is compiled, stripped or changed.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
# Bundled libraries are excluded from Provides and Requires.
%global __provides_exclude_from ^/usr/lib/nasclustergui/.*$
%global __requires_exclude ^(@BUNDLED@)[.(]

Name: nasclustergui
Version: @VERSION@
Release: 1
Summary: Monitor and manage a cluster of NAS machines
License: MIT AND LGPL-3.0-only AND LGPL-2.1-only AND Apache-2.0 AND BSD-3-Clause AND PSF-2.0 AND OFL-1.1
Vendor: Stumpf.Works and the NAS Cluster GUI contributors
Recommends: ca-certificates
Recommends: openssh-clients
Recommends: xdg-utils

%description
NAS Cluster GUI connects to the nodes over SSH and to etcd. It monitors cluster
health, suggests fixes, and manages GlusterFS volumes, load balancers, the
configuration in etcd and cluster membership.

Nothing has to be installed on the nodes. Every change is shown as the exact
commands before it runs. A command line is included for scripting.

%install
cp -a @TREE@/. %{buildroot}
# rpm scans only executable files for dependencies.
find %{buildroot}/usr/lib \( -name '*.so' -o -name '*.so.*' \) -type f -exec chmod 755 {} +

%files
/usr/bin/nasclustergui
/usr/lib/nasclustergui
/usr/share/applications/org.nasclustergui.NasClusterGui.desktop
/usr/share/icons/hicolor/scalable/apps/nasclustergui.svg
/usr/share/metainfo/org.nasclustergui.NasClusterGui.metainfo.xml
/usr/share/mime/packages/org.nasclustergui.NasClusterGui.xml
%doc /usr/share/man/man1/nasclustergui.1.gz
%license /usr/share/doc/nasclustergui
