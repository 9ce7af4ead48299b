package dev.stator.conformance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Follows a page from its first block of code to its last, and can skip none.
 *
 * <p>A block marked {@code sh} is run. A block marked {@code text} after it shows lines of its
 * output, in their order; an ellipsis stands for any text. Every other block must be taken with
 * {@link #take}, and used.
 */
final class PageReader {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private final Path page;
    private final Shell shell;
    private final List<CodeBlock> blocks;
    private int next;

    PageReader(Path page, Shell shell) throws IOException {
        this.page = page;
        this.shell = shell;
        blocks = CodeBlock.of(Files.readString(page));
    }

    /** Runs the examples before the next block that has this text. */
    void runUpTo(String text) throws IOException {
        int end = find(text, next);
        while (next < end) {
            runNext();
        }
    }

    void runRest() throws IOException {
        while (next < blocks.size()) {
            runNext();
        }
    }

    /** Runs the next example, whose commands must fail with exactly these exit codes. */
    void runNext(Integer... failures) throws IOException {
        next = run(next, failures);
    }

    /** Repeats the next example until it shows its output, where the page says to wait. */
    void awaitNext() {
        await().atMost(WAIT_MAX).pollInSameThread().untilAsserted(this::runNext);
    }

    /** Runs the page's first example that has this text, out of turn. */
    void repeat(String text) throws IOException {
        run(find(text, 0));
    }

    /** Returns the next block, which is a configuration in this language. */
    String take(String language) {
        assertThat(blocks.get(next).language()).as(place(next)).isEqualTo(language);
        return blocks.get(next++).text();
    }

    private int find(String text, int from) {
        return IntStream.range(from, blocks.size())
                .filter(index -> blocks.get(index).text().contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no further block with " + text));
    }

    /** Returns the index of the block after the example and its output. */
    private int run(int index, Integer... failures) throws IOException {
        CodeBlock example = blocks.get(index);
        assertThat(example.language())
                .as("%s is marked sh, or ManualExamplesTest uses it", place(index))
                .isEqualTo("sh");
        Shell.Result result = shell.attempt(example.text());
        assertThat(result.failures())
                .as("exit codes of %s\n%s%s", place(index), example.text(), result.output())
                .containsExactlyInAnyOrder(failures);
        if (index + 1 == blocks.size() || !blocks.get(index + 1).language().equals("text")) {
            return index + 1;
        }
        String shown = shell.adapted(blocks.get(index + 1).text());
        assertThat(squeezed(result.output())).as(place(index + 1)).containsPattern(pattern(shown));
        return index + 2;
    }

    private static String pattern(String shown) {
        return squeezed(shown)
                .lines()
                .map(line ->
                        Stream.of(line.split(" ?… ?", -1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*", "^", "$")))
                .collect(Collectors.joining("(?s:.*)", "(?m)", ""));
    }

    private static String squeezed(String text) {
        return text.lines()
                .map(line -> line.strip().replaceAll("\\s+", " "))
                .collect(Collectors.joining("\n"));
    }

    private String place(int index) {
        return page.getFileName() + ":" + blocks.get(index).line();
    }
}
