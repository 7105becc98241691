<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.clockwise</groupId>
    <artifactId>clockwise-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>clockwise-bom</artifactId>
  <packaging>pom</packaging>

  <name>Clockwise BOM</name>
  <description>Bill of materials for the Clockwise libraries.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-dialects</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-topology</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-imports</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-spymemcached</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-router</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-router-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-zookeeper</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.clockwise</groupId>
        <artifactId>clockwise-zookeeper-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- The published POM has no parent, which would bring the versions of all our dependencies along. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>oss</flattenMode>
          <pomElements>
            <dependencyManagement>keep</dependencyManagement>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
