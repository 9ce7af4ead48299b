package dev.stator.tools.importexport;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.csv.CellType;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Notices entries of {@code --types} that have no effect. Safe for several threads. */
final class RequestedTypes {
    private final Map<String, CellType> unmet;
    private final Map<String, String> otherTypes = new ConcurrentHashMap<>();

    RequestedTypes(Map<String, CellType> asked) {
        unmet = new ConcurrentHashMap<>(asked);
    }

    void observe(Item item) {
        unmet.forEach((name, type) -> {
            AttributeValue value = item.get(name);
            if (value != null && (type == CellType.ANY || type == CellType.of(value))) {
                unmet.remove(name);
            } else if (value != null && !(value instanceof AttributeValue.Null)) {
                otherTypes.putIfAbsent(name, value.typeName());
            }
        });
    }

    /** Reports, after all rows were seen. */
    void report(Consumer<String> notes) {
        new TreeMap<>(unmet)
                .forEach((name, type) -> {
                    String other = otherTypes.get(name);
                    notes.accept(
                            DisplayText.flag("--types", name, type.name())
                                    + " had no effect: "
                                    + (other == null
                                            ? "no row has a value of that name"
                                            : "the file or the table's key gives it the type "
                                                    + other));
                });
    }
}
