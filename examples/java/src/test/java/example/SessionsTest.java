package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.testing.Fault;
import dev.stator.testing.RecordedRequest;
import dev.stator.testing.StatorAccount;
import dev.stator.testing.StatorTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Each test has an account of its own, which begins with the table and the item of the seed. */
@StatorTest(seed = "src/test/seed")
class SessionsTest {
    private DynamoDbClient client;

    @BeforeEach
    void connect(StatorAccount account) {
        var key = AwsBasicCredentials.create(account.accessKeyId(), account.secretAccessKey());
        client =
                DynamoDbClient.builder()
                        .endpointOverride(account.endpoint())
                        .region(Region.of(account.region()))
                        .credentialsProvider(() -> key)
                        .build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @RepeatedTest(3)
    void noTestSeesAnother() {
        assertEquals(1, count());
        logIn("second");
        assertEquals(2, count());
    }

    @Test
    void aSessionLastsAnHour(StatorAccount account) {
        logIn("second");
        account.advanceTime(Duration.ofMinutes(50));
        assertEquals(2, count());
        account.advanceTime(Duration.ofMinutes(10));
        assertEquals(1, count());
    }

    @Test
    void aStateComesBack(StatorAccount account) {
        logIn("second");
        account.saveState("two");
        account.emptyTable("sessions");
        assertEquals(0, count());
        account.restoreState("two");
        assertEquals(2, count());
        account.reset();
        assertEquals(1, count());
    }

    @Test
    void aLoginIsOneWrite(StatorAccount account) {
        logIn("second");
        assertThrows(DynamoDbException.class, () -> logIn(""));

        List<RecordedRequest> requests = account.requests();
        assertEquals(2, requests.size());
        assertEquals(1, requests.get(0).writeUnits());
        assertEquals(Optional.of("ValidationException"), requests.get(1).error());
    }

    @Test
    void aLoginSurvivesALostAnswer(StatorAccount account) {
        account.injectFault(Fault.of("error-after").operation("PutItem").table("sessions"));
        logIn("second");

        assertEquals(2, count());
        assertEquals("error-after", account.requests().get(0).faults().get(0).kind());
    }

    private void logIn(String id) {
        long expires = Instant.now().plus(Duration.ofHours(1)).getEpochSecond();
        Map<String, AttributeValue> session =
                Map.of(
                        "id", AttributeValue.fromS(id),
                        "expires", AttributeValue.fromN(Long.toString(expires)));
        client.putItem(put -> put.tableName("sessions").item(session));
    }

    private int count() {
        return client.scan(scan -> scan.tableName("sessions")).count();
    }
}
