package dev.stator.tools.credentials;

import dev.stator.interchange.json.Documents;
import dev.stator.model.AttributeValue;
import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.KeySource;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The credential_process of a profile: a command that prints an access key as JSON (AWS SDKs and
 * Tools Reference Guide, "Process credential provider"). The shell runs it, as in the AWS SDKs for
 * Java and Go. What it prints is never put into a message.
 *
 * <p>The SDK's ProcessCredentialsProvider has no timeout, leaves the command's input open, and
 * hides its standard error, where a command asks the user to log in.
 */
record CredentialProcess(String profile, String command) implements KeySource {
    private static final int OUTPUT_BYTES_MAX = 64 << 10;
    private static final int TIMEOUT_SECONDS = 60;

    @Override
    public CachedKey read() throws IOException, InterruptedException {
        Map<String, AttributeValue> members;
        try {
            members =
                    Documents.read(run()) instanceof AttributeValue.M(var object)
                            ? object
                            : Map.of();
        } catch (Documents.MalformedException e) {
            throw failure("printed no JSON");
        }
        AccessKey key =
                new AccessKey(
                        text(members, "AccessKeyId"),
                        text(members, "SecretAccessKey"),
                        text(members, "SessionToken"));
        if (key.id().isEmpty() || key.secret().isEmpty()) {
            throw failure("printed no AccessKeyId or no SecretAccessKey");
        }
        if (!key.fitsInHeaders()) {
            throw failure("printed an AccessKeyId or a SessionToken with a control character");
        }
        String expiration = text(members, "Expiration");
        try {
            return expiration.isEmpty()
                    ? new CachedKey(key, Instant.MAX)
                    : CachedKey.expiring(key, OffsetDateTime.parse(expiration).toInstant());
        } catch (DateTimeParseException e) {
            throw failure("printed an Expiration that is no time of RFC 3339");
        }
    }

    /** The command gets no input, since that of this program may be the file to import. */
    private byte[] run() throws IOException, InterruptedException {
        List<String> shell =
                System.getProperty("os.name", "").startsWith("Windows")
                        ? List.of("cmd.exe", "/C", command)
                        : List.of("/bin/sh", "-c", command);
        Process process =
                new ProcessBuilder(shell).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            process.getOutputStream().close();
            FutureTask<byte[]> reading =
                    new FutureTask<>(
                            () -> process.getInputStream().readNBytes(OUTPUT_BYTES_MAX + 1));
            Thread.ofPlatform().daemon().name("credential-process").start(reading);
            byte[] output = reading.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (output.length > OUTPUT_BYTES_MAX) {
                throw failure("printed more than " + (OUTPUT_BYTES_MAX >> 10) + " KiB");
            }
            int exitCode = process.onExit().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).exitValue();
            if (exitCode != 0) {
                throw failure("ended with exit code " + exitCode);
            }
            return output;
        } catch (ExecutionException e) {
            throw failure("could not be read: " + e.getCause());
        } catch (TimeoutException e) {
            throw failure("did not end in " + TIMEOUT_SECONDS + " s");
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }
    }

    private IOException failure(String what) {
        return new IOException("the credential_process of profile " + profile + " " + what);
    }

    private static String text(Map<String, AttributeValue> members, String name) {
        return members.get(name) instanceof AttributeValue.S(String text) ? text : "";
    }
}
