<!-- The Kotlin compiler for the tests. .ci/run copies it with its dependencies. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>evctl</groupId>
  <artifactId>kotlin-for-tests</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-compiler</artifactId>
      <version>2.1.21</version>
    </dependency>
  </dependencies>
</project>
