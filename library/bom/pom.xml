<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: it would bring the versions of all our dependencies along. -->
  <groupId>dev.clockwise</groupId>
  <artifactId>clockwise-bom</artifactId>
  <version>1.3.0</version>
  <packaging>pom</packaging>

  <name>Clockwise BOM</name>
  <description>Bill of materials for the Clockwise libraries.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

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
        <artifactId>clockwise-zookeeper-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
