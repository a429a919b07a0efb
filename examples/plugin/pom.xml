<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.example</groupId>
  <artifactId>org.example.scratch</artifactId>
  <version>1.0.0</version>
  <name>Example plug-in for Skep: scratch volumes</name>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Makes the jar reproducible -->
    <project.build.outputTimestamp>2026-11-20T00:00:00Z</project.build.outputTimestamp>
    <!-- The version of Skep to build for -->
    <skep.version>0.8.0</skep.version>
    <osgi.component.version>1.5.1</osgi.component.version>
    <bnd.version>7.5.0</bnd.version>
    <compiler.version>3.16.0</compiler.version>
    <resources.version>3.5.0</resources.version>
    <jar.version>3.5.1</jar.version>
    <surefire.version>3.7.0</surefire.version>
  </properties>

  <dependencies>
    <!-- The only Skep dependency of a plug-in; it includes picocli -->
    <dependency>
      <groupId>org.skep</groupId>
      <artifactId>org.skep.api</artifactId>
      <version>${skep.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <version>${osgi.component.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler.version}</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>${resources.version}</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
      </plugin>
      <plugin>
        <!-- Writes the manifest and the component descriptions from the annotations -->
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>${bnd.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>bnd-process</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${jar.version}</version>
        <configuration>
          <archive>
            <manifestFile>${project.build.outputDirectory}/META-INF/MANIFEST.MF</manifestFile>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds with an installed Skep instead of the source repository: mvn package -Dskep.home=/opt/skep -->
      <id>installed</id>
      <activation>
        <property>
          <name>skep.home</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.skep</groupId>
          <artifactId>org.skep.api</artifactId>
          <version>${skep.version}</version>
          <scope>system</scope>
          <systemPath>${skep.home}/share/sdk/org.skep.api-${skep.version}.jar</systemPath>
        </dependency>
        <dependency>
          <groupId>info.picocli</groupId>
          <artifactId>picocli</artifactId>
          <version>4.7.7</version>
          <scope>provided</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
