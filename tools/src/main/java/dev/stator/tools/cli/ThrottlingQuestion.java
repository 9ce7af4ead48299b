package dev.stator.tools.cli;

import dev.stator.tools.report.ThrottlingTable;

/** {@code stator admin throttling}. */
final class ThrottlingQuestion extends Question {
    private final ThrottlingOptions options = new ThrottlingOptions();

    ThrottlingQuestion(Terminal terminal) {
        super(
                terminal,
                "throttling",
                "Shows or changes throttling: its mode, its limits, and the quotas of accounts.");
        options.addTo(spec());
    }

    @Override
    String operation() {
        return "ConfigureThrottling";
    }

    @Override
    String body() {
        return options.body();
    }

    @Override
    String forPeople(String answer) {
        return ThrottlingTable.of(answer);
    }
}
