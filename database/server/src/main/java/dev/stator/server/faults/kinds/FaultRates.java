package dev.stator.server.faults.kinds;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** For each kind of fault, the share of its occasions on which it happens. Immutable. */
public final class FaultRates {
    public static final FaultRates NONE = new FaultRates(new EnumMap<>(FaultKind.class));

    private static final int WORDS_MAX = 100;
    private static final int WORD_LENGTH_MAX = 100;

    /** Holds no zero. */
    private final EnumMap<FaultKind, Double> rates;

    private FaultRates(EnumMap<FaultKind, Double> rates) {
        this.rates = rates;
    }

    /**
     * Returns these rates after some changes, each of the form {@code KIND}, {@code KIND=RATE},
     * {@code all}, {@code all=RATE} or {@code none}. A later change overrides an earlier one.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public FaultRates with(List<String> words) {
        if (words.size() > WORDS_MAX
                || words.stream().anyMatch(w -> w.length() > WORD_LENGTH_MAX)) {
            throw new IllegalArgumentException(
                    "The faults are at most %d words of %d characters each"
                            .formatted(WORDS_MAX, WORD_LENGTH_MAX));
        }
        EnumMap<FaultKind, Double> changed = new EnumMap<>(rates);
        for (String word : words) {
            String[] parts = (word.strip().equals("none") ? "all=0" : word).split("=", 2);
            String name = parts[0].strip();
            for (FaultKind kind :
                    name.equals("all")
                            ? List.of(FaultKind.values())
                            : List.of(FaultKind.of(name))) {
                changed.put(kind, parts.length == 1 ? kind.usualRate() : rateOf(parts[1].strip()));
            }
        }
        changed.values().removeIf(rate -> rate == 0);
        return new FaultRates(changed);
    }

    private static double rateOf(String text) {
        if (!text.matches("[0-9]*\\.?[0-9]+") || Double.parseDouble(text) > 1) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a rate between 0 and 1, such as 0.25");
        }
        return Double.parseDouble(text);
    }

    public double of(FaultKind kind) {
        return rates.getOrDefault(kind, 0.0);
    }

    public boolean isNone() {
        return rates.isEmpty();
    }

    /** Returns the rates of the kinds that are on, by their words. */
    public SequencedMap<String, Double> byWord() {
        SequencedMap<String, Double> all = new LinkedHashMap<>();
        rates.forEach((kind, rate) -> all.put(kind.word(), rate));
        return all;
    }

    @Override
    public String toString() {
        return isNone() ? "none" : byWord().toString();
    }
}
