<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>stator-benchmarks</artifactId>
  <name>Stator benchmarks</name>
  <description>Micro-benchmarks, the replicated write path beside its floor and Ratis, and a cluster beside etcd and MongoDB.</description>

  <properties>
    <main.class>dev.stator.benchmarks.Main</main.class>
  </properties>

  <!-- Nothing that is shipped depends on this module: what it brings along stays in it. JMH is GPLv2 with the classpath exception. -->
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-server</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-tools</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
    <!-- Only the generated stubs of etcd's API. The rest of jetcd needs Vert.x, and with it another version of Netty. -->
    <dependency>
      <groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>${grpc.version}</version></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version></dependency>
    <dependency><groupId>org.mongodb</groupId><artifactId>mongodb-driver-sync</artifactId><version>${mongodb.version}</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version><scope>runtime</scope></dependency>
    <!-- Its libraries are for JSON and Unix sockets, which are not used. -->
    <dependency>
      <groupId>io.valkey</groupId><artifactId>valkey-java</artifactId><version>${valkey.version}</version>
      <exclusions>
        <exclusion><groupId>org.json</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.kohlschutter.junixsocket</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- Its age tells bin/launch whether sources are newer. -->
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
    </plugins>
  </build>
</project>
