package dev.stator.conformance.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of code in a Markdown page.
 *
 * @param line where it begins, counted from 1
 * @param language empty if the block names none
 */
record CodeBlock(int line, String language, String text) {
    /** A fence may stand in a list or a quotation. */
    private static final Pattern FENCE = Pattern.compile("([\\s>*\\d.-]*)(`{3,}|~{3,})([^`]*)");

    private static final Pattern INDENTED = Pattern.compile("( {4}|\t)\\s*\\S.*");

    /** Returns the fenced blocks, and each line of the indented ones. */
    static List<CodeBlock> of(String page) {
        List<String> lines = page.lines().toList();
        List<CodeBlock> blocks = new ArrayList<>();
        int next = 0;
        while (next < lines.size()) {
            String line = lines.get(next++);
            int number = next;
            Matcher fence = FENCE.matcher(line);
            if (fence.matches()) {
                StringBuilder text = new StringBuilder();
                for (; !lines.get(next).endsWith(fence.group(2)); next++) {
                    String inside = lines.get(next);
                    int margin = Math.min(fence.group(1).length(), inside.length());
                    text.append(inside.substring(margin)).append('\n');
                }
                next++;
                blocks.add(new CodeBlock(number, fence.group(3).strip(), text.toString()));
            } else if (INDENTED.matcher(line).matches() || line.contains("<pre")) {
                blocks.add(new CodeBlock(number, "", line.strip()));
            }
        }
        return blocks;
    }
}
