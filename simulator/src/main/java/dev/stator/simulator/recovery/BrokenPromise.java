package dev.stator.simulator.recovery;

import java.util.Locale;

/** Ends a history at its first violation. */
final class BrokenPromise extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The promises, as verdicts name them. */
    enum Rule {
        /** What succeeds has the right items. */
        CONTENTS,
        /** What is called restorable can be restored. */
        CLAIMS,
        /** Each loss is reported, and nothing else is. */
        LOSSES,
        /** What was restorable stays so while its objects are there. */
        DURABILITY,
        PROGRESS,
        INVARIANTS
    }

    private final Rule rule;

    BrokenPromise(Rule rule, String what) {
        super(what);
        this.rule = rule;
    }

    String rule() {
        return rule.name().toLowerCase(Locale.ROOT);
    }
}
