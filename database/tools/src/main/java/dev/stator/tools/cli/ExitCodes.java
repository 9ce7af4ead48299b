package dev.stator.tools.cli;

import java.util.Map;

/** Declares the exit codes of a command for its help. */
final class ExitCodes {
    private ExitCodes() {}

    /** Takes the meanings of {@link ToolsCommand#OK} and {@link ToolsCommand#FAILED}. */
    static Map<String, String> of(String ok, String failed) {
        return Map.of(
                Integer.toString(ToolsCommand.OK), ok,
                Integer.toString(ToolsCommand.FAILED), failed,
                Integer.toString(ToolsCommand.USAGE), "The flags are invalid.");
    }
}
