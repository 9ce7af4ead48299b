package dev.stator.storageengine.changelog;

import java.util.concurrent.TimeUnit;

/**
 * The sizes and times of a change log.
 *
 * @param fileBytes a file is sealed once it has this size
 * @param fileMillis a file is also sealed once its first entry has this age
 * @param retentionMillis a file is deleted once its newest entry has this age
 * @param budgetBytes the bound of all files; beyond it the oldest is deleted, whatever its age
 */
public record ChangeLogOptions(
        long fileBytes, long fileMillis, long retentionMillis, long budgetBytes) {
    public static final long RETENTION_MILLIS = TimeUnit.HOURS.toMillis(24);
    public static final long BUDGET_BYTES_MIN = 1L << 30;

    private static final long FILE_BYTES = 64L << 20;
    private static final long FILE_MILLIS = TimeUnit.HOURS.toMillis(1);

    /**
     * Files are deleted as a whole, so the budget and the retention are divided among at least this
     * many.
     */
    private static final int FILES_MIN = 8;

    public ChangeLogOptions {
        if (fileBytes <= 0 || fileMillis <= 0 || retentionMillis <= 0 || budgetBytes < fileBytes) {
            throw new IllegalArgumentException(
                    "files of %d bytes and %d ms, kept for %d ms and up to %d bytes"
                            .formatted(fileBytes, fileMillis, retentionMillis, budgetBytes));
        }
    }

    /** Returns options whose file size and age suit a retention and a budget. */
    public static ChangeLogOptions keeping(long retentionMillis, long budgetBytes) {
        return new ChangeLogOptions(
                Math.clamp(budgetBytes / FILES_MIN, 1, FILE_BYTES),
                Math.clamp(retentionMillis / FILES_MIN, 1, FILE_MILLIS),
                retentionMillis,
                budgetBytes);
    }
}
