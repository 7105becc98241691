<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Used by .ci/check-api, which sets the properties. It is not part of the build. -->
  <groupId>dev.clockwise</groupId>
  <artifactId>api-check</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <build>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>0.27.0</version>
        <configuration>
          <oldVersions>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-core.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-dialects.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-topology.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-imports.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-spymemcached.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-wire.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${baseline}/clockwise-router.jar</path>
            </file>
          </oldVersions>
          <newVersions>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-core/${clockwise.version}/clockwise-core-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-dialects/${clockwise.version}/clockwise-dialects-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-topology/${clockwise.version}/clockwise-topology-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-imports/${clockwise.version}/clockwise-imports-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-spymemcached/${clockwise.version}/clockwise-spymemcached-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-wire/${clockwise.version}/clockwise-wire-${clockwise.version}.jar</path>
            </file>
            <file implementation="japicmp.maven.ConfigurationFile">
              <path>${repository}/dev/clockwise/clockwise-router/${clockwise.version}/clockwise-router-${clockwise.version}.jar</path>
            </file>
          </newVersions>
          <!-- Without this, the plugin looks for a jar of this project. -->
          <dependencies/>
          <parameter>
            <includes>
              <include>dev.clockwise</include>
              <include>dev.clockwise.placement</include>
              <include>dev.clockwise.planner</include>
              <include>dev.clockwise.load</include>
              <include>dev.clockwise.hash</include>
              <include>dev.clockwise.dialect</include>
              <include>dev.clockwise.dialect.hash</include>
              <include>dev.clockwise.difference</include>
              <include>dev.clockwise.imports</include>
              <include>dev.clockwise.spymemcached</include>
              <include>dev.clockwise.topology</include>
              <include>dev.clockwise.topology.document</include>
              <include>dev.clockwise.topology.store</include>
              <include>dev.clockwise.topology.file.FileStore</include>
              <include>dev.clockwise.router</include>
              <include>dev.clockwise.router.health</include>
              <include>dev.clockwise.router.node.NodeOptions</include>
              <include>dev.clockwise.wire.resp.Value*</include>
              <include>dev.clockwise.router.fleet.Checks</include>
              <include>dev.clockwise.router.fleet.FailurePolicy</include>
              <include>dev.clockwise.router.fleet.Fleet</include>
              <include>dev.clockwise.router.fleet.FleetEvents</include>
              <include>dev.clockwise.router.fleet.FleetOptions</include>
              <include>dev.clockwise.router.fleet.ReadPolicy</include>
              <include>dev.clockwise.router.fleet.ReplicationOptions*</include>
              <include>dev.clockwise.wire.Limits</include>
              <include>dev.clockwise.router.node.NodeMeters</include>
              <include>dev.clockwise.router.node.ConnectionStatus</include>
              <include>dev.clockwise.router.fleet.MoveWaits</include>
              <include>dev.clockwise.router.fleet.MovingKeys</include>
              <include>dev.clockwise.router.fleet.NodeState</include>
              <include>dev.clockwise.router.fleet.NodeStatus</include>
              <include>dev.clockwise.router.fleet.RoutingTable</include>
            </includes>
            <excludes>
              <!-- Programs read a fleet through Router.fleet(). Starting one takes internal types. -->
              <exclude>dev.clockwise.router.fleet.Fleet#start(dev.clockwise.topology.TopologySource,dev.clockwise.router.node.Environment,dev.clockwise.router.fleet.FleetOptions,dev.clockwise.router.fleet.Readmission,java.util.function.BiConsumer)</exclude>
            </excludes>
            <skipPomModules>false</skipPomModules>
            <includeExclusively>true</includeExclusively>
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <onlyModified>true</onlyModified>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
