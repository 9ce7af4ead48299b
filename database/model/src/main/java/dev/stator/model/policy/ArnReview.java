package dev.stator.model.policy;

import dev.stator.model.validation.Misspelling;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds why a Resource can match no ARN of the service that it means.
 *
 * @param regions see {@link PolicyReview.Scope}
 */
record ArnReview(List<String> regions) {
    static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]{0,256}+)}");

    private static final int REGION_LENGTH_MAX = 100;
    private static final String PARTS = "(index|stream|backup|export|import)";
    private static final Pattern RESOURCE =
            Pattern.compile("global-table/[\\w.-]+|table/[\\w.-]+(/" + PARTS + "/[\\w.:-]+)?");
    private static final Pattern OF_AWS =
            Pattern.compile(
                    "(us|eu|ap|sa|ca|me|af|il|mx|cn|eusc-de)(-gov|-iso[a-z]?)?-(central|(north|south)(east|west)?|east|west)-[1-9]");

    Optional<String> problemOf(String text) {
        // A variable stands for any text.
        String[] parts = VARIABLE.matcher(text).replaceAll("*").split(":", 6);
        if (parts.length < 3 || isPattern(parts[2])) {
            return Optional.empty();
        }
        Optional<String> problem =
                parts[2].equals("dynamodb")
                        ? ofDynamoDb(parts)
                        : parts[2].equalsIgnoreCase("dynamodb")
                                ? Optional.of("its service must be in lower case")
                                : IamNames.SERVICES.contains(parts[2])
                                        ? Optional.of("it ends in a space")
                                                .filter(_ -> !text.equals(text.strip()))
                                                .or(() ->
                                                        parts.length > 3
                                                                ? problemOfRegion(parts[3])
                                                                : Optional.empty())
                                        : IamNames.serviceMeantBy(parts[2])
                                                .map(meant ->
                                                        "did you mean the service " + meant + "?");
        return problem.map(it -> "'" + text + "' matches no ARN: " + it);
    }

    private Optional<String> ofDynamoDb(String[] parts) {
        if (!isPattern(parts[1]) && !parts[1].matches("aws(-[a-z-]+)?")) {
            return Optional.of("its partition is not aws");
        }
        if (parts.length > 3
                && regions.contains(parts[3])
                && !isPattern(parts[1])
                && !parts[1].equals(IamNames.partitionOf(parts[3]))) {
            return Optional.of("its partition is not " + IamNames.partitionOf(parts[3]));
        }
        String last = parts[parts.length - 1];
        if (parts.length < 6 && last.contains("/") && !last.endsWith("*")) {
            return Optional.of("it lacks a region or an account");
        }
        // A wildcard also matches colons, so it may stand for what is missing.
        if (parts.length > 4
                && !isPattern(parts[4])
                && !parts[4].matches("\\d{12}")
                && !isPattern(parts[3])) {
            return Optional.of("its account does not have twelve digits");
        }
        if (parts.length > 5 && !mayBeResource(parts[5])) {
            return Optional.of(
                    "it must end in table/NAME, or an index, stream, backup, export or import of that");
        }
        if (parts.length > 5
                && parts[3].isEmpty()
                && parts[5].startsWith("table/")
                && !regions.isEmpty()) {
            return Optional.of("it lacks a region, or * for all");
        }
        return parts.length > 3 ? problemOfRegion(parts[3]) : Optional.empty();
    }

    private static boolean mayBeResource(String text) {
        String[] steps = text.split("/", -1);
        if (!text.matches("[\\w.:/*?-]*")
                || (steps.length > 3 && !isPattern(steps[2]) && !steps[2].matches(PARTS))) {
            return false;
        }
        if (!isPattern(text)) {
            return RESOURCE.matcher(text).matches();
        }
        String head = text.replaceFirst("[*?].*", "");
        return Stream.of("table/", "global-table/")
                        .anyMatch(kind -> kind.startsWith(head) || head.startsWith(kind))
                && (head.split("/", -1).length < 3
                        || Stream.of(PARTS.split("\\W+", -1))
                                .anyMatch(part -> part.startsWith(head.split("/", -1)[2])));
    }

    /** A policy may be meant for other regions too, so only a near miss is a mistake. */
    Optional<String> problemOfRegion(String written) {
        if (written.length() > REGION_LENGTH_MAX
                || regions.stream()
                        .anyMatch(
                                Template.of(written, Template.Syntax.WILDCARDS, null)
                                        ::matchesLiterally)) {
            return Optional.empty();
        }
        String text = written.replaceFirst("-[*?]$", "-1");
        // Only the numbers of AWS's regions have one digit.
        boolean isSibling =
                regions.stream()
                        .filter(OF_AWS.asMatchPredicate().negate())
                        .anyMatch(it ->
                                it.replaceFirst("\\d+$", "1")
                                        .equals(text.replaceFirst("\\d+$", "1")));
        if (isPattern(text) || isSibling || OF_AWS.matcher(text).matches()) {
            return Optional.empty();
        }
        return Misspelling.nearest(text, regions)
                .map(meant -> "'%s' is no region; did you mean %s?".formatted(written, meant));
    }

    static boolean isPattern(String text) {
        return text.contains("*") || text.contains("?");
    }
}
