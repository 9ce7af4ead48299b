<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>stator-structure</artifactId>
  <name>Stator structure</name>
  <description>Checks the code's structure, and that the manual matches the code.</description>

  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-simulator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-reporter</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-routing</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- It does not run here, so it needs none of its libraries. -->
    <dependency>
      <groupId>dev.stator</groupId>
      <artifactId>stator-benchmarks</artifactId>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
  </dependencies>
</project>
