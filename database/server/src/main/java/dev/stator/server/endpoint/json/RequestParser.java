package dev.stator.server.endpoint.json;

import dev.stator.model.NumberList;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.UTF8StreamJsonParser;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;

/**
 * Jackson's parser, which can also read an element {@code {"N":"-0.25"}} of a list in one step. Its
 * four tokens and its string would cost several times as much, and a vector has thousands.
 */
final class RequestParser extends UTF8StreamJsonParser {
    private static final byte[] BEFORE_NAME = {',', '{', '"'};
    private static final byte[] BEFORE_NUMBER = {':', '"'};
    private static final byte[] AFTER_NUMBER = {'}'};

    /** Up to this length, even a zero has a supported magnitude. */
    private static final int NUMBER_BYTES_MAX = 32;

    /** Below this value, one more digit cannot overflow a long. */
    private static final long DIGITS_BOUND = 100_000_000_000_000_000L;

    /** Creates such a parser for a text that begins as an object in UTF-8. */
    static final class Factory extends JsonFactory {
        private static final long serialVersionUID = 1L;

        Factory(JsonFactoryBuilder settings) {
            super(settings);
        }

        @Override
        protected JsonParser _createParser(
                ObjectReadContext context, IOContext io, byte[] text, int offset, int length) {
            return length >= 2 && text[offset] == '{' && text[offset + 1] != 0
                    ? new RequestParser(this, io, text, offset, length)
                    : super._createParser(context, io, text, offset, length);
        }

        private ByteQuadsCanonicalizer names() {
            return _byteSymbolCanonicalizer.makeChild(_factoryFeatures);
        }
    }

    private RequestParser(Factory factory, IOContext io, byte[] text, int offset, int length) {
        super(
                ObjectReadContext.empty(),
                io,
                factory.getStreamReadFeatures(),
                factory.getFormatReadFeatures(),
                null,
                factory.names(),
                text,
                offset,
                offset + length,
                0,
                false);
    }

    /**
     * Reads the next element of a list, if it is a number without an exponent that the builder
     * accepts. The parser must be at the end of an element. Otherwise it consumes nothing and
     * returns false, so the ordinary path reports any error.
     */
    boolean nextNumber(NumberList.Builder numbers) {
        byte[] text = _inputBuffer;
        int at = skipSymbols(BEFORE_NAME, _inputPtr);
        if (!has('N', at) || !has('"', at + 1)) {
            return false;
        }
        at = skipSymbols(BEFORE_NUMBER, at + 2);
        int sign = has('-', at) ? 1 : 0;
        int first = at + sign;
        int end = Math.min(_inputEnd, first + NUMBER_BYTES_MAX);
        int point = -1;
        long digits = 0;
        for (at = first; at < end; at++) {
            int digit = text[at] - '0';
            if (digit >= 0 && digit <= 9 && digits < DIGITS_BOUND) {
                digits = digits * 10 + digit;
            } else if (text[at] == '.' && point < 0 && at > first) {
                point = at;
            } else {
                break;
            }
        }
        int scale = point < 0 ? 0 : at - point - 1;
        for (; scale > 0 && digits % 10 == 0; scale--) {
            digits /= 10;
        }
        int next = at > first && has('"', at) ? skipSymbols(AFTER_NUMBER, at + 1) : _inputEnd;
        if (next == _inputEnd || !numbers.tryAdd(digits * (1 - 2 * sign), scale)) {
            return false;
        }
        _inputPtr = next;
        return true;
    }

    /**
     * Returns the index after these symbols, each of which may follow one space. Returns the text's
     * end if one is missing.
     */
    private int skipSymbols(byte[] symbols, int from) {
        int at = from;
        for (byte symbol : symbols) {
            if (has(' ', at)) {
                at++;
            }
            if (!has(symbol, at++)) {
                return _inputEnd;
            }
        }
        return at;
    }

    private boolean has(int symbol, int at) {
        return at < _inputEnd && _inputBuffer[at] == symbol;
    }
}
