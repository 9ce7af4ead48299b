package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.DocumentPath.Element;
import dev.stator.model.expression.Projection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The select list of a SELECT. Unlike a projection, which leaves values nested, it returns each
 * value as a top-level attribute: {@code SELECT a.b[0]} returns {@code b[0]}.
 */
public final class Columns {
    private final SequencedMap<String, DocumentPath> paths;

    /** The position of the first column that is not an attribute, such as COUNT(*). */
    private final @Nullable Position notAttribute;

    private Columns(SequencedMap<String, DocumentPath> paths, @Nullable Position notAttribute) {
        this.paths = paths;
        this.notAttribute = notAttribute;
    }

    static Columns of(List<Term> listed) {
        SequencedMap<String, DocumentPath> paths = new LinkedHashMap<>();
        Position notAttribute = null;
        for (Term column : listed) {
            if (!(column instanceof Term.Path written)) {
                notAttribute = notAttribute == null ? column.position() : notAttribute;
                continue;
            }
            DocumentPath path = Paths.of(written);
            String name = name(path);
            if (paths.put(name, path) != null) {
                throw ApiException.validation("Duplicate identifiers in select clause: " + name);
            }
        }
        return new Columns(paths, notAttribute);
    }

    /**
     * Refuses columns that are not attributes. DynamoDB does so only when it has found the table or
     * index.
     *
     * @throws ApiException (validation)
     */
    public void requireAttributes() {
        if (notAttribute != null) {
            throw ApiException.validation("Unexpected path component at " + notAttribute);
        }
    }

    /** Returns a column's name: the last name of its path, and the list indexes after that. */
    private static String name(DocumentPath path) {
        StringBuilder name = new StringBuilder(path.attribute());
        for (Element element : path.elements()) {
            switch (element) {
                case Element.Attribute(String attribute) -> {
                    name.setLength(0);
                    name.append(attribute);
                }
                case Element.Index(int index) -> name.append('[').append(index).append(']');
            }
        }
        return name.toString();
    }

    public List<DocumentPath> paths() {
        return List.copyOf(paths.values());
    }

    /** The attributes of the item that hold all columns; they are what has to be read. */
    public Projection projection() {
        SequencedSet<String> attributes = new LinkedHashSet<>();
        paths.values().forEach(path -> attributes.add(path.attribute()));
        List<DocumentPath> whole = new ArrayList<>(attributes.size());
        attributes.forEach(attribute -> whole.add(DocumentPath.of(attribute)));
        return new Projection(whole);
    }

    /** Returns the columns inside their parents, as a SELECT in a transaction answers them. */
    public Item inPlace(Item item) {
        return new Projection(paths()).apply(item);
    }

    /** The columns of an item, without those that it does not have. */
    public Item of(Item item) {
        AttributesBuilder row = new AttributesBuilder(paths.size());
        paths.forEach((name, path) -> {
            AttributeValue value = path.resolve(item);
            if (value != null) {
                row.put(name, value);
            }
        });
        return row.toItem();
    }
}
