<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>jgroups-raft-server</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>1.0.10.Final</version>
      <exclusions><exclusion><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId><version>5.2.14.Final</version></dependency>
  </dependencies>
</project>
