<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.clockwise</groupId>
    <artifactId>clockwise-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>clockwise</artifactId>
  <packaging>pom</packaging>
  <name>Clockwise archive</name>
  <description>The release archive: the command-line tool, the manual, the Javadoc and the examples.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.clockwise</groupId>
      <artifactId>clockwise-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <id>sbom</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <projectType>application</projectType>
              <outputFormat>json</outputFormat>
              <outputName>sbom.cdx</outputName>
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- One Javadoc site for all library jars. The packages are those that the modules export. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <id>site</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>javadoc-no-fork</goal>
            </goals>
            <configuration>
              <legacyMode>true</legacyMode>
              <sourcepath>
                ../library/core/src/main/java;../library/dialects/src/main/java;../library/topology/src/main/java;
                ../library/imports/src/main/java;../library/spymemcached/src/main/java;../library/jdbc/src/main/java;
                ../redis/wire/src/main/java;../redis/router/src/main/java
              </sourcepath>
              <sourceFileExcludes>
                <exclude>module-info.java</exclude>
                <exclude>**/internal/**</exclude>
              </sourceFileExcludes>
              <additionalDependencies>
                <additionalDependency>
                  <groupId>net.spy</groupId>
                  <artifactId>spymemcached</artifactId>
                  <version>${spymemcached.version}</version>
                </additionalDependency>
                <additionalDependency>
                  <groupId>org.jspecify</groupId>
                  <artifactId>jspecify</artifactId>
                  <version>${jspecify.version}</version>
                </additionalDependency>
              </additionalDependencies>
              <!-- On the source path above, javadoc would find a module-info.java and require a module path. -->
              <additionalOptions>-sourcepath .</additionalOptions>
              <overview>${project.basedir}/overview.html</overview>
              <doctitle>Clockwise ${project.version}</doctitle>
              <windowtitle>Clockwise ${project.version}</windowtitle>
              <bottom>Clockwise is licensed under the Apache License 2.0.</bottom>
              <use>false</use>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.7.1</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>archive.xml</descriptor>
              </descriptors>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
