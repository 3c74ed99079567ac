import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

class ConsumeShared {
  public static void main(String[] args) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", "workers");
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      // A new group receives only the records that are sent after it has joined.
      for (int i = 0; i < 45; i++) {
        producer.send(new ProducerRecord<>("orders", "shared")).get();
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.print(record.value());
          return;
        }
      }
    }
  }
}
