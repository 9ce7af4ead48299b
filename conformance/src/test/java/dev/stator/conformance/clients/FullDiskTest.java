package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;

/**
 * Another program fills the disk to the last byte. Needs the right to mount a small one. It waits
 * most of the time, while other classes are run.
 */
@Execution(ExecutionMode.CONCURRENT)
class FullDiskTest {
    private static final String TABLE = "orders";
    private static final Map<String, AttributeValue> ITEM = Map.of("id", AttributeValue.fromS("1"));
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Within it every store would write what it has in memory, which finds no free space. */
    private static final Duration FULL_FOR = Duration.ofSeconds(33);

    @TempDir private Path directory;
    private boolean isMounted;

    private static boolean run(String... command) throws IOException, InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }

    @BeforeEach
    void mount() throws Exception {
        isMounted =
                run("mount", "-t", "tmpfs", "-o", "size=600m", "stator-test", directory.toString());
        assumeTrue(isMounted, "no right to mount a file system");
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            assertThat(run("umount", directory.toString())).isTrue();
        }
    }

    private static void fill(Path file) throws IOException {
        byte[] part = new byte[1 << 20];
        try (OutputStream filling = Files.newOutputStream(file)) {
            while (true) {
                filling.write(part);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    private static void create(DynamoDbClient client) {
        try {
            new KeyedTable(TABLE, "id").create(client);
        } catch (ResourceInUseException repeated) {
            assertThat(repeated).hasMessageContaining("already exists"); // By a first attempt.
        }
    }

    private static Map<String, AttributeValue> read(DynamoDbClient client) {
        return client.getItem(request -> request.tableName(TABLE).key(ITEM).consistentRead(true))
                .item();
    }

    private static void write(DynamoDbClient client) {
        client.putItem(request -> request.tableName(TABLE).item(ITEM));
    }

    @Test
    void itStartsOnAFullDiskWhereADeletedTableFreesSpaceForWrites() throws Exception {
        Path data = directory.resolve("data");
        try (Stator stator = Stator.start(data);
                DynamoDbClient client = stator.client()) {
            create(client);
            write(client);
            new KeyedTable("large", "id").create(client);
            SplittableRandom random = new SplittableRandom(1);
            byte[] value = new byte[350_000];
            for (int i = 0; i < 150; i++) {
                random.nextBytes(value);
                Map<String, AttributeValue> item =
                        Map.of(
                                "id",
                                AttributeValue.fromS("" + i),
                                "v",
                                AttributeValue.fromB(SdkBytes.fromByteArray(value)));
                client.putItem(request -> request.tableName("large").item(item));
            }
        }
        fill(directory.resolve("of-another-program"));
        try (Stator stator = Stator.start(data);
                DynamoDbClient client = stator.client()) {
            assertThat(read(client)).isEqualTo(ITEM);
            assertThatThrownBy(() -> write(client)).hasMessageContaining("disk");
            fill(directory.resolve("of-a-third-program"));

            client.deleteTable(request -> request.tableName("large"));
            awaitWrite(client);
        }
    }

    private static void awaitWrite(DynamoDbClient client) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(DynamoDbException.class)
                .until(() -> {
                    write(client);
                    return true;
                });
    }

    @Test
    void readsGoOnAndWritesComeBackWithTheSpace() throws Exception {
        Path filling = directory.resolve("of-another-program");
        try (Stator stator = Stator.start(directory.resolve("data"));
                DynamoDbClient client = stator.client()) {
            create(client);
            write(client);
            fill(filling);
            long began = System.nanoTime();
            await().atMost(FULL_FOR.plus(TIMEOUT))
                    .until(() -> {
                        assertThat(read(client)).isEqualTo(ITEM);
                        return System.nanoTime() - began > FULL_FOR.toNanos();
                    });
            assertThatThrownBy(() -> write(client))
                    .isInstanceOf(DynamoDbException.class)
                    .hasMessageContaining("disk");

            Files.delete(filling);
            awaitWrite(client);
        }
    }
}
