<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.skep</groupId>
    <artifactId>org.skep.parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>org.skep.network</artifactId>
  <name>Skep: local network drivers</name>

  <dependencies>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.docker-java</groupId>
      <artifactId>docker-java-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.docker-java</groupId>
      <artifactId>docker-java-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.immutables</groupId>
      <artifactId>value-annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.runtime.docker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>
</project>
