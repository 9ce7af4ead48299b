package dev.stator.interchange;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recognises documents that are mistaken for items, such as manifests and table definitions. They
 * get a more helpful error than that of a missing key.
 */
final class NonItemDocuments {
    private NonItemDocuments() {}

    static void check(Item item, String key) {
        if (item.get(key) != null) {
            return;
        }
        if (item.get("dataFileS3Key") != null || item.get("manifestFilesS3Key") != null) {
            throw ApiException.validation(
                    "no item, but the manifest of an export: name its folder");
        }
        if (item.get("KeySchema") != null || has(item.get("Table"), "KeySchema")) {
            throw ApiException.validation(
                    "no item, but the definition of a table: 'stator start --seed' creates tables from such files");
        }
        if (item.get("AWSTemplateFormatVersion") != null) {
            throw ApiException.validation(
                    "no item, but a CloudFormation template: 'stator start --seed' creates its tables");
        }
        for (Map.Entry<String, AttributeValue> member : item.attributes().entrySet()) {
            if (member.getValue() instanceof AttributeValue.L(var elements)
                    && !elements.isEmpty()
                    && has(elements.getFirst(), key)) {
                String name = DisplayText.text(member.getKey());
                throw ApiException.validation(
                        "no item, but an object around items: take out the array \"%s\", such as by jq '.[\"%s\"]'"
                                .formatted(name, name.replace("'", "'\\''")));
            }
        }
    }

    private static boolean has(@Nullable AttributeValue object, String name) {
        return object instanceof AttributeValue.M(var members) && members.containsKey(name);
    }
}
