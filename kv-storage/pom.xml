<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.trivet</groupId>
    <artifactId>trivet</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>kv-storage</artifactId>
  <description>Native memory, keyspace, log, checkpoint, recovery.</description>

  <properties>
    <!-- What lays out native memory runs with every access checked; the simulations would take too long. -->
    <checked.tests>**/memory/*Test.java,**/key/*Test.java,**/table/*Test.java,**/keyspace/*Test.java,**/txn/*Test.java,**/page/*Test.java,**/value/*Test.java,**/cold/*Test.java,**/ReplayNeedsTest.java,**/DefragmenterTest.java</checked.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes>${checked.tests}</excludes>
            </configuration>
          </execution>
          <execution>
            <id>checked-memory</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>${checked.tests}</includes>
              <systemPropertyVariables>
                <trivet.memory.checked>true</trivet.memory.checked>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
