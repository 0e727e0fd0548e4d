<!-- Apache Avro for the tests. .ci/run copies it with its dependencies. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>evctl</groupId>
  <artifactId>avro-for-tests</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
      <version>1.12.0</version>
    </dependency>
  </dependencies>
</project>
