package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.MessageCodec;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the stated level of each golden message with what the releases can read. */
class ReleasedMessagesTest {
    private static final Path GOLDEN =
            Path.of(
                    "../database/protocol/src/test/resources/dev/stator/protocol/messages/golden-messages.txt");

    private static final String RELEASED_CODEC = "dev.stator.core.wire.MessageCodec";

    /** Examples are only appended, and the release of level 8 had this many. */
    private static final int EXAMPLES_OF_LEVEL_8 = 234;

    /** A message of level 1 carries these values only once a later level is in force. */
    private static final Pattern LATER_VALUE =
            Pattern.compile("Role\\.ABSENT|Kind\\.CONFIGURATION|cleanupRange=\\[[^]]");

    /** A message of level 9 carries these values only once level 10 is in force. */
    private static final Pattern VALUE_OF_LEVEL_10 =
            Pattern.compile("Backup\\.(Lost|LossAccepted)\\(|Finding\\.Kind\\.(COPY|STORE_UNFIT)>");

    private record Example(String text, byte[] bytes) {
        int level() {
            return Compatibility.levelOf(MessageCodec.decode(bytes).message());
        }
    }

    private static List<Example> examples() throws IOException {
        List<String> lines = Files.readAllLines(GOLDEN);
        List<Example> examples = new ArrayList<>();
        for (int i = 0; i < lines.size(); i += 2) {
            examples.add(new Example(lines.get(i), HexFormat.of().parseHex(lines.get(i + 1))));
        }
        return examples;
    }

    @Test
    void theFirstReleaseDecodesExactlyTheMessagesOfLevelOne() throws Exception {
        URL[] jar = {ReleasedMessagesTest.class.getResource("/released/first.jar")};
        try (var first = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Method decode = first.loadClass(RELEASED_CODEC).getMethod("decode", byte[].class);
            for (Example example : examples()) {
                if (!LATER_VALUE.matcher(example.text()).find()) {
                    assertThat(decodes(decode, example.bytes()))
                            .as(example.text())
                            .isEqualTo(example.level() == FeatureLevel.FIRST);
                }
            }
        }
    }

    @Test
    void theThirdReleaseDecodesExactlyTheMessagesUpToLevelNine() throws Exception {
        URL[] jar = {ReleasedMessagesTest.class.getResource("/released/a3c292c0.jar")};
        try (var third = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Method decode = third.loadClass(RELEASED_CODEC).getMethod("decode", byte[].class);
            List<String> wrong = new ArrayList<>();
            for (Example example : examples()) {
                boolean isOfNine =
                        example.level() <= 9 && !VALUE_OF_LEVEL_10.matcher(example.text()).find();
                if (decodes(decode, example.bytes()) != isOfNine) {
                    wrong.add(example.text().replaceFirst(".*?message=", ""));
                }
            }
            assertThat(wrong).isEmpty();
        }
    }

    @Test
    void theFourthReleaseDecodesExactlyTheMessagesUpToLevelTen() throws Exception {
        URL[] jar = {ReleasedMessagesTest.class.getResource("/released/1ba1ada7.jar")};
        try (var fourth = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Method decode = fourth.loadClass(RELEASED_CODEC).getMethod("decode", byte[].class);
            for (Example example : examples()) {
                assertThat(decodes(decode, example.bytes()))
                        .as(example.text())
                        .isEqualTo(example.level() <= 10);
            }
        }
    }

    private static boolean decodes(Method decode, byte[] bytes) throws IllegalAccessException {
        try {
            decode.invoke(null, (Object) bytes);
            return true;
        } catch (InvocationTargetException e) {
            assertThat(String.valueOf(e.getCause())).contains("MalformedEncodingException");
            return false;
        }
    }

    @Test
    void noMessageOfTheSecondReleaseNeedsALaterLevel() throws IOException {
        assertThat(examples().subList(0, EXAMPLES_OF_LEVEL_8))
                .allSatisfy(example ->
                        assertThat(example.level()).as(example.text()).isLessThanOrEqualTo(8));
    }
}
