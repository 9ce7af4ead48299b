package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.StatementText;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the statements of a batch or transaction. */
final class StatementListReader {
    /**
     * Reading stops at this many statements. It is more than any list may have, and more than the
     * error message shows.
     */
    private static final int READ_MAX = 128;

    private final String name;
    private final int max;
    private final Function<StatementReader, String> formatter;
    private @Nullable List<StatementReader> statements;

    /**
     * @param name the member's name in error messages
     * @param max the most statements allowed
     * @param formatter formats a statement for error messages
     */
    StatementListReader(String name, int max, Function<StatementReader, String> formatter) {
        this.formatter = formatter;
        this.name = name;
        this.max = max;
    }

    void read(RequestReader in) {
        List<StatementReader> read = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            StatementReader statement = new StatementReader();
            if (!in.isNull()) {
                in.beginStructure(Position.VALUE);
                String member;
                while ((member = in.nextMember()) != null) {
                    statement.read(member, in);
                }
            }
            read.add(statement);
            if (read.size() == READ_MAX) {
                Violations violations = new Violations();
                violations.checkCount(read, formatter, name, max);
                violations.throwIfAny();
            }
        }
        statements = read;
    }

    void check(Violations violations) {
        if (statements == null) {
            violations.addNull(name);
            return;
        }
        violations.checkCount(statements, formatter, name, max);
        for (int i = 0; i < statements.size(); i++) {
            statements.get(i).check(name + '.' + (i + 1) + ".member", violations);
        }
    }

    /** Returns the statements. They must have been checked. */
    List<StatementText> texts() {
        List<StatementText> texts = new ArrayList<>();
        Objects.requireNonNull(statements).forEach(statement -> texts.add(statement.text()));
        return texts;
    }
}
