package dev.stator.api.shapes;

/** The backup that a call has begun. */
public record CreateBackupResponse(BackupResponse backup) implements ApiResponse {}
