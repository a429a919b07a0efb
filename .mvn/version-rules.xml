<?xml version="1.0" encoding="UTF-8"?>
<!-- The versions that .ci/outdated omits. The root POM has the reasons, beside each library's version. -->
<ruleset xmlns="https://www.mojohaus.org/VERSIONS/RULE/3.0.0">
  <ignoreVersions>
    <!-- Dates from before the first numbered release, and variants for Java 5 -->
    <ignoreVersion type="regex">200[0-9]{5}(\..*)?|.*-jdk5</ignoreVersion>
  </ignoreVersions>
  <rules>
    <rule groupId="org.jline">
      <ignoreVersions>
        <ignoreVersion type="range">[4,)</ignoreVersion>
      </ignoreVersions>
    </rule>
    <rule groupId="org.junit">
      <ignoreVersions>
        <ignoreVersion type="range">[6,)</ignoreVersion>
      </ignoreVersions>
    </rule>
    <rule groupId="org.apache.httpcomponents.client5">
      <ignoreVersions>
        <ignoreVersion type="range">[5.7,)</ignoreVersion>
      </ignoreVersions>
    </rule>
    <rule groupId="org.apache.httpcomponents.core5">
      <ignoreVersions>
        <ignoreVersion type="range">[5.5,)</ignoreVersion>
      </ignoreVersions>
    </rule>
    <rule groupId="org.codehaus.plexus" artifactId="plexus-compiler-eclipse">
      <ignoreVersions>
        <ignoreVersion type="regex">.*</ignoreVersion>
      </ignoreVersions>
    </rule>
  </rules>
</ruleset>
