package dev.stator.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test of a class an account of its own, which begins with the seed and is dropped
 * afterwards. A test and its {@code BeforeEach} and {@code AfterEach} methods get it as a parameter
 * of the type {@link StatorAccount}. Tests may run in parallel.
 *
 * <pre>
 * &#64;StatorTest(seed = "src/test/seed")
 * class OrdersTest {
 *     &#64;Test
 *     void storesAnOrder(StatorAccount account) { ... }
 * }
 * </pre>
 *
 * <p>Classes with the same settings share a server, which ends with this virtual machine.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(AccountExtension.class)
public @interface StatorTest {
    /** The directory of {@code stator start --seed}; empty for accounts without tables. */
    String seed() default "";

    /** As {@code --regions}; empty for one set of tables in all regions. */
    String[] regions() default {};

    /** As {@code --lambda-endpoint}: where triggers invoke their functions. */
    String lambdaEndpoint() default "";

    /** As {@code --faults}, such as {@code "all"}: the faults that each test gets. */
    String faults() default "";
}
