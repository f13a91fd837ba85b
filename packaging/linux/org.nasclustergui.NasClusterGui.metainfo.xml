<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>org.nasclustergui.NasClusterGui</id>
  <metadata_license>MIT</metadata_license>
  <project_license>MIT</project_license>
  <name>NAS Cluster GUI</name>
  <developer_name>Stumpf.Works and the NAS Cluster GUI contributors</developer_name>
  <summary>Manage a cluster of NAS machines</summary>
  <summary xml:lang="de">Einen Cluster aus NAS-Geräten verwalten</summary>
  <description>
    <p>
      Monitor the health of a NAS cluster, and manage its GlusterFS volumes, load balancers, configuration in etcd
      and nodes.
    </p>
    <p xml:lang="de">
      Überwacht den Zustand eines NAS-Clusters und verwaltet seine GlusterFS-Volumes, Load Balancer, die
      Konfiguration in etcd und die Knoten.
    </p>
    <p>
      The program logs in over SSH; nothing has to be installed on the nodes. Every change is shown as the exact
      commands, with their risk and how to undo them, before it runs.
    </p>
    <p xml:lang="de">
      Das Programm meldet sich über SSH an; auf den Knoten muss nichts installiert werden. Jede Änderung wird vorher
      mit den genauen Befehlen, ihrem Risiko und dem Weg zurück gezeigt.
    </p>
  </description>
  <launchable type="desktop-id">org.nasclustergui.NasClusterGui.desktop</launchable>
  <provides>
    <binary>nasclustergui</binary>
    <mediatype>application/x-nasclustergui-recording</mediatype>
  </provides>
  <supports>
    <control>keyboard</control>
    <control>pointing</control>
  </supports>
  <content_rating type="oars-1.1"/>
  <releases>
    <release version="@VERSION@" date="@DATE@"/>
  </releases>
</component>
