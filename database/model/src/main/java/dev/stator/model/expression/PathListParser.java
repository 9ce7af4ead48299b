package dev.stator.model.expression;

import java.util.ArrayList;
import java.util.List;

/** The parser of projections: {@code path { "," path }}. */
final class PathListParser {
    private PathListParser() {}

    static Projection parse(ExpressionReader reader) {
        List<DocumentPath> paths = new ArrayList<>();
        do {
            paths.add(reader.path());
        } while (reader.skipIf(TokenKind.COMMA));
        if (reader.peek() != TokenKind.END) {
            throw reader.syntaxError();
        }
        reader.errors().refuseAny();
        DisjointPaths disjoint = new DisjointPaths();
        for (DocumentPath path : paths.reversed()) {
            String problem = disjoint.add(path);
            if (problem != null) {
                throw reader.errors().refusal(problem);
            }
        }
        return new Projection(paths);
    }
}
