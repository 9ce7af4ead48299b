package dev.stator.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A cluster for each test class, given to constructors, methods and tests that have a parameter of
 * the type {@link Stator}. Nested classes use that of the outer one.
 *
 * <pre>{@code
 * @ExtendWith(StatorExtension.class)
 * class OrdersTest {
 *     @Test
 *     void storesAnOrder(Stator stator) { ... }
 * }
 * }</pre>
 */
public final class StatorExtension
        implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(StatorExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        if (find(context) == null) {
            context.getStore(NAMESPACE).put(Stator.class, Stator.start());
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        // A nested class sees its outer class's cluster, and must not close it.
        if (context.getParent().map(StatorExtension::find).isEmpty()) {
            Stator stator = context.getStore(NAMESPACE).remove(Stator.class, Stator.class);
            if (stator != null) {
                stator.close();
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Stator.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Stator stator = find(context);
        if (stator == null) {
            throw new IllegalStateException("no cluster was started for this class");
        }
        return stator;
    }

    private static @Nullable Stator find(ExtensionContext context) {
        return context.getStore(NAMESPACE).get(Stator.class, Stator.class);
    }
}
