package dev.stator.core.alarms;

/**
 * Something that is wrong at present.
 *
 * @param subject tells the alarms of one kind apart, so it must not change while the cause lasts
 * @param message says what is wrong, with the present figures
 */
public record Condition(AlarmKind kind, String subject, String message) {}
