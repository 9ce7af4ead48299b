package dev.stator.server.endpoint.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class JsonEscapesTest {
    private static final int LENGTH_MAX = 20;

    /** Every byte, at every place among others, in arrays of every length. */
    @Test
    void controlsQuotationMarksAndBackslashesNeedOneWhereverTheyStand() {
        for (int length = 1; length <= LENGTH_MAX; length++) {
            for (int at = 0; at < length; at++) {
                for (int value = Byte.MIN_VALUE; value <= Byte.MAX_VALUE; value++) {
                    byte[] text = new byte[length];
                    Arrays.fill(text, (byte) 'x');
                    text[at] = (byte) value;
                    boolean special = value == '"' || value == '\\' || (value >= 0 && value < ' ');
                    assertThat(areNeeded(text))
                            .as("%d at %d of %d", value, at, length)
                            .isEqualTo(special);
                }
            }
        }
    }

    @Test
    void neighboursDoNotHideOrFeignOne() {
        assertThat(areNeeded("!#[]~\u007f \u00e9\u20ac\ud83d\ude00 ![".getBytes(UTF_8))).isFalse();
        assertThat(areNeeded("\u00e9\u00e9\u00e9\"\u20ac\u20ac".getBytes(UTF_8))).isTrue();
        assertThat(areNeeded(new byte[0])).isFalse();
    }

    @Test
    void seesWhatIsNotPlainWhereverItStands() {
        byte[] plain = "{\"pk\":{\"S\":\"~ [] \u007F 0123456789\"}}".getBytes(UTF_8);
        assertThat(JsonEscapes.isPlain(plain, 0, plain.length)).isTrue();
        for (byte other : new byte[] {'\\', (byte) 0x80, (byte) 0xED, (byte) 0xFF, (byte) 0xDC}) {
            for (int at = 0; at < plain.length; at++) {
                byte[] text = plain.clone();
                text[at] = other;
                assertThat(JsonEscapes.isPlain(text, 0, text.length)).isFalse();
                assertThat(JsonEscapes.isPlain(text, at + 1, text.length - at - 1)).isTrue();
                assertThat(JsonEscapes.isPlain(text, 0, at)).isTrue();
            }
        }
    }

    /** Also where other bytes stand around the text. */
    private static boolean areNeeded(byte[] text) {
        byte[] surrounded = new byte[text.length + 2];
        surrounded[0] = '"';
        surrounded[text.length + 1] = '"';
        System.arraycopy(text, 0, surrounded, 1, text.length);
        boolean needed = JsonEscapes.areNeeded(text, 0, text.length);
        assertThat(JsonEscapes.areNeeded(surrounded, 1, text.length)).isEqualTo(needed);
        return needed;
    }
}
