<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.skep</groupId>
    <artifactId>org.skep.parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.skep.docker.api</artifactId>
  <name>Skep: Docker API</name>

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
      <artifactId>org.skep.rules</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.template</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.control.api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.http</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.docker.json</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.shell</artifactId>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.access</artifactId>
    </dependency>

    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.pki</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.control.api</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- In-memory requests for the simulation. -->
            <id>testing</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <archive combine.self="override" />
              <includes>
                <include>**/testing/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
