package dev.stator.core.operations.api;

/** The backup that a call has begun. */
public record CreateBackupResponse(BackupResponse backup) implements ApiResponse {}
