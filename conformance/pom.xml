<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>stator-conformance</artifactId>
  <name>Stator conformance</name>
  <description>Tests through real clients and processes.</description>

  <properties>
    <test.pauseMillis>60000</test.pauseMillis>
    <forkCount>2</forkCount> <!-- Two classes of tests at a time. Three clusters on two processors starve each other. -->
    <surefire.runOrder>alphabetical</surefire.runOrder> <!-- The longest, ConsoleTest, must not begin last. -->
  </properties>

  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-reporter</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-routing</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- Built before: the tests run its archive, and the example that uses its jar. -->
    <dependency>
      <groupId>dev.stator</groupId>
      <artifactId>stator-testing</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <!-- The released classes of the upgrade tests read their configuration with it. -->
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb-enhanced</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>cloudwatch</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>kinesis</artifactId><scope>test</scope></dependency>
    <!-- With the Kinesis Client Library. What reads schemas is named in its classes and not used: its hundred libraries stay away. -->
    <dependency>
      <groupId>com.amazonaws</groupId>
      <artifactId>dynamodb-streams-kinesis-adapter</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>com.github.spotbugs</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>software.amazon.glue</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.glue</groupId>
      <artifactId>schema-registry-serde</artifactId>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.elasticmq</groupId><artifactId>elasticmq-rest-sqs_2.13</artifactId><version>${elasticmq.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>lib</id><phase>none</phase></execution>
          <execution><id>native</id><phase>none</phase></execution>
          <execution>
            <id>released-rocksdb</id>
            <phase>generate-test-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb-released.version}</version></artifactItem>
              </artifactItems>
              <includes>org/**,librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so,librocksdbjni-osx-*.jnilib</includes>
              <outputDirectory>${project.build.directory}/released-rocksdb</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration><excludedGroups>${test.excludedTags},alone</excludedGroups></configuration>
          </execution>
          <execution>
            <id>alone</id>
            <goals><goal>test</goal></goals>
            <configuration><groups>alone</groups><forkCount>1</forkCount></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>quick</id>
      <properties><skipTests>true</skipTests></properties> <!-- A quick build makes no programs to test. -->
    </profile>
  </profiles>
</project>
