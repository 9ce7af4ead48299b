package dev.stator.tools.load;

import dev.stator.tools.load.TableSpec.Form;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** The requests of a workload, for random keys and without end. */
final class RequestMix extends RequestSource {
    private static final int PERCENT = 100;

    private final Map<Operation, RequestTemplate> templates = new EnumMap<>(Operation.class);
    private final Workload workload;
    private final KeyChooser chooser;
    private final RandomGenerator random;
    private final ValueText values;
    private final byte[] body;

    private Operation operation = Operation.PUT;
    private long key;
    private int bodyLength;

    RequestMix(Workload workload, TableSpec tables, KeySpace space, RandomGenerator random) {
        this.workload = workload;
        this.chooser =
                space.distribution()
                        .among(space.partitionKeys(workload.form() == Form.COLLECTIONS));
        this.random = random;
        this.values = tables.values();
        int length = 0;
        for (Operation each : workload.operations()) {
            RequestTemplate template = each.template(tables);
            templates.put(each, template);
            length = Math.max(length, template.length());
        }
        this.body = new byte[length];
    }

    @Override
    boolean hasNext() {
        return true;
    }

    @Override
    void next() {
        operation = workload.operation(random.nextInt(PERCENT));
        key = chooser.next(random);
        RequestTemplate template = Objects.requireNonNull(templates.get(operation));
        long second = operation == Operation.TRANSACT ? chooser.next(random) : key;
        // A transaction must not name an item twice.
        RequestTemplate.Keys keys =
                new RequestTemplate.Keys(key, 0, second == key ? key ^ 1 : second);
        template.fill(body, 0, keys, values, random);
        bodyLength = template.length();
    }

    @Override
    Operation operation() {
        return operation;
    }

    @Override
    long key() {
        return key;
    }

    @Override
    byte[] body() {
        return body;
    }

    @Override
    int bodyLength() {
        return bodyLength;
    }
}
