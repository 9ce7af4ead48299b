package dev.stator.structure;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arrows point down only, packages form no cycles, and the core is pure. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    private static final String[] PURE = {
        "dev.stator.model..",
        "dev.stator.replication..",
        "dev.stator.protocol..",
        "dev.stator.api..",
        "dev.stator.storagenode..",
        "dev.stator.controlplane..",
        "dev.stator.router..",
        "dev.stator.consumers.."
    };

    /** The protocols outside the core that the simulator runs with its own time and randomness. */
    private static final String[] ENTRY = {
        "dev.stator.bootstrap.formation..", "dev.stator.bootstrap.join.."
    };

    private final JavaClasses classes = MainClasses.all();

    /** Maven alone would let a module use all that its dependencies use. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    model         | ''
                    replication   | ''
                    interchange   | model
                    protocol      | model replication
                    api           | model replication protocol
                    storagenode   | model replication protocol
                    controlplane  | model replication protocol api
                    router        | model replication protocol api
                    consumers     | model replication protocol api router
                    storageengine | model replication protocol storagenode
                    bootstrap     | model replication protocol storageengine
                    archive       | model replication protocol api interchange controlplane storagenode storageengine
                    tools         | model interchange
                    reporter      | ''
                    routing       | ''
                    """)
    void aModuleUsesOnlyThoseThatItMay(String module, String allowed) {
        String[] packages =
                Stream.of((module + " generator " + allowed).strip().split(" "))
                        .map(name -> "dev.stator." + name + "..")
                        .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(packages[0])
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("dev.stator..")
                                .and(DescribedPredicate.not(resideInAnyPackage(packages))))
                .check(classes);
    }

    /** Nested types may share a name with each other, since their outer types tell them apart. */
    @Test
    void noOtherTypeOfAModuleHasTheNameOfATopLevelType() {
        Map<String, List<JavaClass>> byModuleAndName = new TreeMap<>();
        for (JavaClass type : classes) {
            if (!type.getSimpleName().equals("package-info")) {
                String module = type.getName().split("\\.", -1)[2];
                byModuleAndName
                        .computeIfAbsent(
                                module + " " + type.getSimpleName(), _ -> new ArrayList<>())
                        .add(type);
            }
        }
        assertThat(byModuleAndName.values())
                .filteredOn(types ->
                        types.size() > 1 && types.stream().anyMatch(JavaClass::isTopLevelClass))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "server, benchmarks",
        "tools, benchmarks",
        "simulator, spec",
        "benchmarks, conformance"
    })
    void aProgramIsUsedOnlyByWhatMeasuresOrChecksIt(String program, String user) {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "dev.stator." + program + "..", "dev.stator." + user + "..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.stator." + program + "..")
                .check(classes);
    }

    /** JMH carries a licence; the others are there to be compared with. */
    @Test
    void onlyBenchmarksUseTheirLibraries() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.stator.benchmarks..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.openjdk.jmh..",
                        "org.apache.ratis..",
                        "io.etcd..",
                        "io.grpc..",
                        "com.mongodb..",
                        "org.bson..")
                .check(classes);
    }

    /** The generator is in no program. Only its annotations are used, and no program loads them. */
    @Test
    void nothingCallsTheGenerator() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.stator.generator..")
                .should()
                .accessClassesThat()
                .resideInAPackage("dev.stator.generator..")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("dev.stator.generator.processor..")
                .check(classes);
    }

    @Test
    void packagesFormNoCycles() {
        slices().matching("dev.stator.(**)").should().beFreeOfCycles().check(classes);
    }

    /**
     * A port is named so, or a process implements it. With a default, the simulator could leave a
     * method out unnoticed.
     */
    @Test
    void thePortsOfTheCoreHaveNoDefaultMethods() {
        DescribedPredicate<JavaClass> isPure = resideInAnyPackage(PURE);
        List<JavaClass> ports =
                classes.that(isPure).stream()
                        .filter(JavaClass::isInterface)
                        .filter(type ->
                                type.getSimpleName().matches(".*(Port|Host)")
                                        || !type.getAllSubclasses().stream().allMatch(isPure))
                        .toList();

        assertThat(ports)
                .map(JavaClass::getSimpleName)
                .contains("ShardPort", "PartitionHost", "Requester");
        assertThat(ports.stream().flatMap(port -> port.getAllMethods().stream()))
                .filteredOn(
                        method -> isPure.test(method.getOwner()) && method.reflect().isDefault())
                .isEmpty();
    }

    @Test
    void theCoreDependsOnTheLanguageOnly() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        "java.lang..",
                        "java.math..",
                        "java.nio.charset..",
                        "java.nio",
                        "java.security", // digests; not its randomness, see below
                        "java.time..",
                        "java.util",
                        "java.util.function..",
                        "java.util.regex",
                        "java.util.stream..",
                        "java.util.zip..",
                        "java.util.concurrent",
                        "org.jspecify..",
                        "dev.stator..")
                .check(classes);
    }

    @Test
    void theCoreHasNoThreadsClocksLocksOrRandomness() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .or()
                .resideInAnyPackage(ENTRY)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java\\.lang\\.(Thread|ThreadLocal|Process|ProcessBuilder|Runtime)(\\$.*)?"
                                + "|java\\.util\\.(Random|SplittableRandom|Timer|TimerTask)"
                                + "|java\\.util\\.concurrent\\.(?!TimeUnit).*"
                                + "|java\\.security\\.SecureRandom"
                                + "|java\\.time\\.Clock")
                .check(classes);
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .or()
                .resideInAnyPackage(ENTRY)
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .callMethod(java.time.Instant.class, "now")
                .check(classes);
    }

    /** The last bit of these results depends on the processor. That of StrictMath does not. */
    @Test
    void theCoreComputesTheSameOnEveryProcessor() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .or()
                .resideInAPackage("dev.stator.simulator..")
                .should()
                .callMethodWhere(
                        DescribedPredicate.describe(
                                "Math approximates it",
                                call ->
                                        call.getTargetOwner().isEquivalentTo(Math.class)
                                                && call.getName()
                                                        .matches(
                                                                "pow|cbrt|hypot|(log|exp|a?sin|a?cos|a?tan).*")))
                .check(classes);
    }

    @Test
    void theCoreIteratesNothingWhoseOrderDiffersBetweenRuns() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .callMethod(java.util.Set.class, "copyOf", java.util.Collection.class)
                .orShould()
                .callMethod(java.util.Map.class, "copyOf", java.util.Map.class)
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.(IdentityHashMap|WeakHashMap)")
                .check(classes);
    }
}
