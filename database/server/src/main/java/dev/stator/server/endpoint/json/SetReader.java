package dev.stator.server.endpoint.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;
import dev.stator.model.error.Messages;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Reads the three kinds of sets. Sets are never empty, and no member comes twice, numbers being
 * compared by value.
 */
final class SetReader {
    private final RequestReader in;
    private final ValueErrors errors;

    SetReader(RequestReader in, ValueErrors errors) {
        this.in = in;
        this.errors = errors;
    }

    AttributeValue strings() {
        List<String> sent =
                members(
                        "An string set may not have a null string as a member",
                        in::string,
                        String::length);
        if (sent.isEmpty()) {
            errors.add(Messages.EMPTY_STRING_SET);
        }
        LinkedHashSet<String> members = new LinkedHashSet<>(sent);
        if (members.size() < sent.size()) {
            errors.add(
                    Messages.INVALID_PARAMETERS
                            + "Input collection "
                            + show(sent, Utf8::compare, ", ", Function.identity())
                            + " contains duplicates.");
        }
        return new AttributeValue.StringSet(members);
    }

    AttributeValue numbers() {
        List<DecimalNumber> sent =
                members(
                        "Numeric sets may not contain null",
                        () -> errors.number(in.string()),
                        ItemSize::of);
        if (sent.isEmpty()) {
            errors.add(Messages.EMPTY_NUMBER_SET);
        }
        LinkedHashSet<DecimalNumber> members = new LinkedHashSet<>(sent);
        if (members.size() < sent.size()) {
            errors.add(Messages.DUPLICATE_NUMBERS);
        }
        return new AttributeValue.NumberSet(members);
    }

    AttributeValue binaries() {
        List<Bytes> sent =
                members("Binary sets may not contain null or empty values", in::blob, Bytes::size);
        if (sent.isEmpty()) {
            errors.add(Messages.EMPTY_BINARY_SET);
        }
        LinkedHashSet<Bytes> members = new LinkedHashSet<>(sent);
        if (members.size() < sent.size()) {
            // There is no blank before "of" in DynamoDB's message either.
            errors.add(
                    Messages.INVALID_PARAMETERS
                            + "Input collection "
                            + show(sent, Comparator.naturalOrder(), ",", SetReader::base64)
                            + "of type BS contains duplicates.");
        }
        return new AttributeValue.BinarySet(members);
    }

    private <T> List<T> members(String nullMember, Supplier<T> read, ToIntFunction<T> bytesMin) {
        in.beginList();
        List<T> members = new ArrayList<>();
        boolean hasEmpty = false;
        while (in.nextElement()) {
            if (in.isNull()) {
                errors.addUntyped(Messages.INVALID_PARAMETERS + nullMember);
            } else {
                T member = read.get();
                int bytes = bytesMin.applyAsInt(member);
                // A set may have one empty member. Further ones count, or they would have no limit.
                in.size().count(bytes == 0 && hasEmpty ? 1 : bytes);
                hasEmpty |= bytes == 0;
                members.add(member);
            }
        }
        return members;
    }

    /**
     * Formats a set for an error message: the members before the first duplicate sorted, then the
     * rest as sent.
     */
    private static <T> String show(
            List<T> sent, Comparator<T> order, String separator, Function<T, String> form) {
        Set<T> seen = new LinkedHashSet<>();
        int firstDuplicate = 0;
        while (seen.add(sent.get(firstDuplicate))) {
            firstDuplicate++;
        }
        List<T> shown = new ArrayList<>(seen);
        shown.sort(order);
        shown.addAll(sent.subList(firstDuplicate, sent.size()));
        return shown.stream()
                .map(member -> '"' + form.apply(member) + '"')
                .collect(Collectors.joining(separator, "[", "]"));
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.unsafeArray());
    }
}
