package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * An item in plain or DynamoDB JSON, alone or in a wrapper.
 *
 * <table>
 *  <caption>Wrappers</caption> <tr><td>{@code {"Item":{…}}}</td><td>a line of DynamoDB's full export</td></tr> <tr><td>{@code {"Metadata":…,"Keys":{…},"NewImage":{…}}}</td><td>a line of an incremental export</td></tr> <tr><td>{@code {"PutRequest":{"Item":{…}}}}</td><td>a put of BatchWriteItem</td></tr> <tr><td>{@code {"DeleteRequest":{"Key":{…}}}}</td><td>a delete of BatchWriteItem</td></tr>
 * </table>
 */
public record JsonRecord(FilePosition position, byte[] text, TypeOverrides types)
        implements ItemRecord {
    @Override
    public Change change() throws BadRecordException {
        try {
            if (Documents.readItem(text, types.asText()) instanceof AttributeValue.M(var members)) {
                return change(members);
            }
            throw new BadRecordException(position, "an item is an object, in {}");
        } catch (Documents.MalformedException e) {
            throw BadRecordException.malformed(
                    positionOf(e.offset()),
                    TextFile.isUtf8(text)
                            ? Diagnostic.of(String.valueOf(e.getMessage()))
                            : TextFile.notUtf8(text));
        } catch (TypedValues.NotTypedException e) {
            throw new BadRecordException(position, String.valueOf(e.getMessage()));
        }
    }

    private Change change(SequencedMap<String, AttributeValue> members)
            throws TypedValues.NotTypedException {
        if (members.size() == 1) {
            SequencedMap<String, AttributeValue> item = object(members, "Item");
            if (item != null && TypedValues.isTypedItem(item)) {
                return new Change.Put(TypedValues.item(item));
            }
        }
        // Serialisers of Go and .NET write the other kind of request as null.
        if (members.size() == 1
                || (members.size() == 2 && members.containsValue(AttributeValue.Null.INSTANCE))) {
            if (Documents.member(members.get("PutRequest"), "Item")
                    instanceof AttributeValue.M(var item)) {
                return new Change.Put(TypedValues.item(item));
            }
            if (Documents.member(members.get("DeleteRequest"), "Key")
                    instanceof AttributeValue.M(var key)) {
                return new Change.Delete(TypedValues.item(key));
            }
        }
        SequencedMap<String, AttributeValue> keys = object(members, "Keys");
        // An item may have attributes of these names; its Metadata then has a type.
        AttributeValue metadata = members.get("Metadata");
        if (keys != null
                && metadata != null
                && !TypedValues.isTyped(metadata)
                && TypedValues.isTypedItem(keys)) {
            SequencedMap<String, AttributeValue> image = object(members, "NewImage");
            return image == null
                    ? new Change.Delete(TypedValues.item(keys))
                    : new Change.Put(TypedValues.item(image), true);
        }
        return new Change.Put(
                TypedValues.isTypedItem(members) ? TypedValues.item(members) : types.item(members));
    }

    private static @Nullable SequencedMap<String, AttributeValue> object(
            SequencedMap<String, AttributeValue> members, String name) {
        return members.get(name) instanceof AttributeValue.M(var entries) ? entries : null;
    }

    private FilePosition positionOf(int offset) {
        int end = Math.min(offset, text.length);
        int lines = 0;
        int lineStart = 0;
        for (int i = 0; i < end; i++) {
            if (text[i] == '\n') {
                lines++;
                lineStart = i + 1;
            }
        }
        int characters = new String(text, lineStart, end - lineStart, UTF_8).length();
        long column = lines == 0 ? position.column() + characters : 1L + characters;
        return new FilePosition(position.file(), position.line() + lines, column);
    }
}
