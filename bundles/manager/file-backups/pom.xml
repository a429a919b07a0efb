<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.skep</groupId>
    <artifactId>org.skep.parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.skep.file.backups</artifactId>
  <name>Skep: scheduled backup files</name>

  <properties>
    <test.jit>${test.jit.optimizing}</test.jit>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.store</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.backup.file</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.control.api</artifactId>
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
  </dependencies>
</project>
