package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the members of a PartiQL statement, alone or in a batch or transaction. */
final class StatementReader {
    private static final StringMember STATEMENT = new StringMember("statement", 1, 8192, false);
    private static final String PARAMETERS = "parameters";
    private static final EnumMember<ReturnValuesOnConditionCheckFailure> ON_FAILURE =
            MemberConstraints.RETURN_VALUES_ON_CONDITION_CHECK_FAILURE;

    private @Nullable String statement;
    private @Nullable List<AttributeValue> parameters;
    private Optional<ApiError> badParameter = Optional.empty();
    private boolean consistentRead;
    private @Nullable String onFailure;
    private ReturnValuesOnConditionCheckFailure knownOnFailure =
            ReturnValuesOnConditionCheckFailure.NONE;

    /** Reads the member if it belongs to a statement, and otherwise skips it. */
    void read(String member, RequestReader in) {
        switch (member) {
            case "Statement" -> statement = in.string();
            case "Parameters" -> parameters(in);
            case "ConsistentRead" -> consistentRead = in.bool();
            case "ReturnValuesOnConditionCheckFailure" -> onFailure = in.string();
            default -> in.skip();
        }
    }

    private void parameters(RequestReader in) {
        ValueErrors errors = new ValueErrors();
        parameters = new AttributeValueReader(in, errors).parameters();
        badParameter = errors.take().map(ApiError.Validation::new);
    }

    /** Checks the constraints of a statement at the top of a request. */
    void check(Violations violations) {
        if (statement == null) {
            violations.addNull(STATEMENT.name());
        }
        STATEMENT.check(statement, violations);
        checkParameters(PARAMETERS, violations);
        knownOnFailure =
                ON_FAILURE.check(onFailure, ReturnValuesOnConditionCheckFailure.NONE, violations);
    }

    /** Checks the constraints of a statement whose structure has the given path. */
    void check(String parent, Violations violations) {
        STATEMENT.checkRequired(parent, statement, violations);
        checkParameters(parent + "." + PARAMETERS, violations);
        knownOnFailure =
                ON_FAILURE
                        .check(parent, onFailure, violations)
                        .orElse(ReturnValuesOnConditionCheckFailure.NONE);
    }

    private void checkParameters(String path, Violations violations) {
        if (parameters != null && parameters.isEmpty()) {
            violations.add("[]", path, Violations.NOT_EMPTY);
        }
    }

    /**
     * Formats the statement as DynamoDB does in the error for a list, but without the values of
     * parameters.
     */
    String describeInBatch() {
        return "BatchStatementRequest(statement=%s, parameters=%s, consistentRead=%s, returnValuesOnConditionCheckFailure=%s)"
                .formatted(
                        statement,
                        describeParameters(),
                        consistentRead ? "true" : "null",
                        onFailure);
    }

    String describeInTransaction() {
        return "ParameterizedStatement(statement=%s, parameters=%s, returnValuesOnConditionCheckFailure=%s)"
                .formatted(statement, describeParameters(), onFailure);
    }

    private String describeParameters() {
        return parameters == null ? "null" : "[...]";
    }

    StatementText text() {
        return new StatementText(
                Objects.requireNonNull(statement),
                parameters == null ? List.of() : parameters,
                consistentRead,
                knownOnFailure,
                badParameter);
    }
}
