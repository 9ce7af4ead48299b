package dev.stator.protocol.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FrameChecksum;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The file golden-link.txt has a line that describes a call or an answer, and then its bytes. They
 * must be read and written like that while their version of the link is supported. {@code
 * -Dstator.golden=add} gives an example to each kind that has none.
 */
class LinkCodecTest {
    private static final Path FILE =
            Path.of("src/test/resources/dev/stator/protocol/messages/golden-link.txt");
    private static final RemoteCall.Target TARGET = new RemoteCall.Target("1", "orders", "a", "b");
    private static final RemoteCall<?> CALL = new RemoteCall.DescribeReplica(TARGET);
    private static final int SEEDS = 100;

    private static Object outcome(RemoteCall<?> call, byte[] answer) {
        List<Object> outcomes = new ArrayList<>();
        LinkCodec.deliver(call, answer, outcomes::add, outcomes::add);
        assertThat(outcomes).hasSize(1);
        return outcomes.getFirst();
    }

    private static Object refusalOf(byte[] call) {
        return outcome(
                CALL,
                catchThrowableOfType(
                                LinkCodec.UnreadableCall.class, () -> LinkCodec.decodeCall(call))
                        .answer());
    }

    private static String hexOf(Object value) {
        return HexFormat.of()
                .formatHex(
                        value instanceof RemoteCall<?> call
                                ? LinkCodec.encode(call)
                                : LinkCodec.encode((RemoteAnswer) value));
    }

    private static byte[] framed(int... content) {
        BinaryWriter writer = new BinaryWriter();
        IntStream.of(content).forEach(writer::writeByte);
        writer.writeFixed32(
                FrameChecksum.of(content[0], writer.unsafeArray(), 1, content.length - 1));
        return writer.toByteArray();
    }

    @Test
    void callsAndAnswersAreReadAndWrittenAsTheyEverWere() throws Exception {
        List<String> lines = Files.readAllLines(FILE);
        for (int i = 0; i < lines.size(); i += 2) {
            byte[] bytes = HexFormat.of().parseHex(lines.get(i + 1));
            Object read =
                    lines.get(i).startsWith("RemoteCall.")
                            ? LinkCodec.decodeCall(bytes)
                            : DerivedCodec.readRemoteAnswer(
                                    new BinaryReader(bytes, 2, bytes.length));

            assertThat(Described.text(read)).as("line %d", i + 1).isEqualTo(lines.get(i));
            assertThat(hexOf(read)).as("line %d", i + 2).isEqualTo(lines.get(i + 1));
        }
    }

    /** The kinds that messages between nodes have too are held by their golden bytes. */
    @ParameterizedTest
    @ValueSource(classes = {RemoteCall.class, RemoteAnswer.class})
    void everyKindHasAnExample(Class<?> type) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(FILE));
        Set<String> kinds = new LinkedHashSet<>(Described.kinds(type));
        kinds.removeAll(Described.kinds(Envelope.class));
        for (String kind : kinds) {
            if (lines.stream().noneMatch(line -> line.contains(kind))) {
                assertThat(System.getProperty("stator.golden"))
                        .as("no example of " + kind)
                        .isEqualTo("add");
                Object example =
                        LongStream.range(0, SEEDS)
                                .mapToObj(seed -> new RandomMessages(seed, kind).value(type))
                                .filter(value -> Described.text(value).contains(kind))
                                .findFirst()
                                .orElseThrow();
                lines.addAll(List.of(Described.text(example), hexOf(example)));
                Files.write(FILE, lines);
            }
        }
    }

    @Test
    void anErrorArrivesAsItIs() {
        ApiError error = new ApiError.ResourceInUse("in use");

        assertThat(outcome(CALL, LinkCodec.encode(error))).isEqualTo(error);
    }

    @Test
    void aCallOfANewerVersionGetsTheRefusalThatNeverChanges() {
        byte[] refusal =
                catchThrowableOfType(
                                LinkCodec.UnreadableCall.class,
                                () -> LinkCodec.decodeCall(framed(200, 1)))
                        .answer();

        assertThat(refusal).isEqualTo(framed(0, 1, 2));
        assertThat(outcome(CALL, framed(0, 3, 4)).toString())
                .contains("link versions 3 to 4, and this one has 1 to 2");
    }

    @Test
    void anUnknownCallIsRefusedWithBothVersions() {
        assertThat(refusalOf(framed(1, 99)).toString())
                .contains(
                        "link version 2 cannot read this call of link version 1: unknown tag of RemoteCall: 99");
    }

    @Test
    void everyAlteredOrMissingByteIsNoticed() {
        byte[] call = LinkCodec.encode(CALL);
        for (int i = 0; i < call.length; i++) {
            byte[] altered = call.clone();
            altered[i] ^= 1;
            assertThat(refusalOf(altered)).isInstanceOf(ApiError.Serialization.class);
            assertThat(refusalOf(Arrays.copyOf(call, i)))
                    .isInstanceOf(ApiError.Serialization.class);
        }
    }

    @Test
    void anAnswerOfAnotherKindOfCallIsAnError() {
        assertThat(outcome(CALL, LinkCodec.encode(new RemoteAnswer.Applied(1))))
                .isInstanceOf(ApiError.ServiceUnavailable.class);
    }
}
