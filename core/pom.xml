<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>stator-core</artifactId>
  <name>Stator core</name>
  <description>The pure state machines: partitions, operations, routing, metadata, auto-admin; wire and disk codecs.</description>

  <properties>
    <forkCount>2</forkCount> <!-- Two classes of tests at a time. -->
    <!-- Some tests run the same code for minutes. The second compiler pays if it takes only that. -->
    <test.tuning>-XX:MetaspaceSize=512m -XX:ReservedCodeCacheSize=512m -Xms2g -Xmn1200m -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=4000 -XX:Tier4CompileThreshold=60000 -XX:MaxInlineLevel=5 -XX:FreqInlineSize=80 -XX:InlineSmallCode=600 -XX:LoopOptsCount=5 -XX:-PartialPeelLoop</test.tuning>
    <jvm>${project.basedir}/../bin/java-when-idle</jvm>
    <skipTests>${computing.skip}</skipTests>
  </properties>

  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-generator</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-model</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-replication</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>dev.stator</groupId><artifactId>stator-generator</artifactId><version>${project.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
