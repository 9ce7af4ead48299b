package dev.stator.server.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns the text of a flag, or a key of the file, into a value. On invalid input it throws a {@link
 * ConfigException}.
 *
 * @param label stands for the value in the help
 * @param nested the keys inside the value
 */
record Parser<T>(
        FlagForm form,
        String label,
        Function<String, T> ofFlag,
        KeyReader<T> ofKey,
        List<NestedKey<?>> nested) {
    /** How a flag takes its value. */
    enum FlagForm {
        /** The flag alone means true. */
        SWITCH,
        TEXT,

        /** Words with commas between them. The flag may be repeated. */
        WORDS
    }

    interface KeyReader<T> {
        /**
         * Returns empty if the file gives no value.
         *
         * @param flags the parsed flags, for the few keys whose meaning depends on a flag
         */
        Optional<T> read(ConfigSection top, String key, Settings flags);
    }

    static <T> Parser<T> text(String label, Function<String, T> parse) {
        return new Parser<>(
                FlagForm.TEXT, label, parse, (top, key, _) -> top.parsed(key, parse), List.of());
    }

    static <T> Parser<T> words(String label, Function<List<String>, T> parse) {
        return new Parser<>(
                FlagForm.WORDS,
                label,
                text -> parse.apply(List.of(text.split(",", -1))),
                (top, key, _) -> top.parsedWords(key, parse),
                List.of());
    }

    /** Returns the parser of a list or a mapping, which only the file can give. */
    static <T> Parser<T> structured(List<NestedKey<?>> nested, KeyReader<T> reader) {
        return new Parser<>(
                FlagForm.TEXT,
                "",
                text -> {
                    throw new IllegalArgumentException(
                            "only the file can give this value: " + text);
                },
                reader,
                nested);
    }

    /** Returns a copy that reads the file's key with another reader. */
    Parser<T> inFile(KeyReader<T> reader) {
        return new Parser<>(form, label, ofFlag, reader, nested);
    }

    @SuppressWarnings("OptionalMapToOptional") // The outer Optional is empty if the key is absent.
    Parser<Optional<T>> optional() {
        return new Parser<>(
                form,
                label,
                ofFlag.andThen(Optional::of),
                (top, key, flags) -> ofKey.read(top, key, flags).map(Optional::of),
                nested);
    }
}
