<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.skep</groupId>
    <artifactId>org.skep.parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.skep.compose.projects</artifactId>
  <name>Skep: Compose projects</name>

  <dependencies>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.command.support</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.rules</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.shell.commands</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.shell.commands</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.builds</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.control.api</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
