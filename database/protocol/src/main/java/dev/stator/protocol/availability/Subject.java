package dev.stator.protocol.availability;

import dev.stator.generator.Tag;
import java.util.Comparator;

/**
 * The service, table, canary or application for which requests are counted.
 *
 * @param account the owning account; for a canary, its zone or name
 * @param name the table's or application's name; for a canary, the node or endpoint that it calls
 */
public record Subject(Kind kind, String account, String name) implements Comparable<Subject> {
    public static final Subject SERVICE = new Subject(Kind.SERVICE, "", "");

    /** In place of a table's name, stands for its account. Only alarms have such subjects. */
    public static final String WHOLE_ACCOUNT = "";

    /** No table has a longer name. */
    public static final int NAME_LENGTH_MAX = 255;

    private static final Comparator<Subject> ORDER =
            Comparator.comparing(Subject::kind)
                    .thenComparing(Subject::account)
                    .thenComparing(Subject::name);

    /** Routers measure the service and its tables. Clients measure the other two. */
    public enum Kind {
        @Tag(0)
        SERVICE,
        @Tag(1)
        TABLE,
        @Tag(2)
        CANARY,
        @Tag(3)
        APPLICATION;

        /** Returns the subject that stands for all of this kind beyond a bound. */
        public Subject others() {
            return new Subject(this, "", "(others)");
        }
    }

    /** Shortens long names and replaces control characters, because clients choose the names. */
    public Subject {
        account = plain(account);
        name = plain(name);
    }

    private static String plain(String text) {
        boolean isPlain = text.length() <= NAME_LENGTH_MAX;
        for (int i = 0; isPlain && i < text.length(); i++) {
            isPlain = isPlain(text.charAt(i));
        }
        if (isPlain) {
            return text;
        }
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), NAME_LENGTH_MAX); i++) {
            plain.append(isPlain(text.charAt(i)) ? text.charAt(i) : '?');
        }
        return plain.toString();
    }

    private static boolean isPlain(char letter) {
        return !Character.isISOControl(letter) && !Character.isSurrogate(letter);
    }

    public static Subject table(String account, String name) {
        return new Subject(Kind.TABLE, account, name);
    }

    public static Subject canary(String zoneOrName, String target) {
        return new Subject(Kind.CANARY, zoneOrName, target);
    }

    public static Subject application(String account, String name) {
        return new Subject(Kind.APPLICATION, account, name);
    }

    public boolean isAccount() {
        return kind == Kind.TABLE && name.equals(WHOLE_ACCOUNT);
    }

    /** Returns the subject as alarms name it. */
    public String displayName() {
        return switch (kind) {
            case SERVICE -> "service";
            case TABLE -> (isAccount() ? "" : "table " + name + " of ") + "account " + account;
            case CANARY -> "canary %s at %s".formatted(account, name);
            case APPLICATION -> "application %s of account %s".formatted(name, account);
        };
    }

    @Override
    public int compareTo(Subject other) {
        return ORDER.compare(this, other);
    }
}
