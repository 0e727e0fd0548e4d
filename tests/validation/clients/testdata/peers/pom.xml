<!-- The Kafka client and the native validator for Java. peers.sh copies them with their dependencies. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>evctl</groupId>
  <artifactId>client-peers</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>3.9.1</version></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>1.5.6</version></dependency>
  </dependencies>
</project>
