package dev.stator.api.rules;

import dev.stator.api.catalogue.RequestContext;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.SseType;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.tables.TableChange;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Validates a request's encryption settings and resolves its key (API reference, SSESpecification).
 * Stator has no key service: every key name is accepted, and an alias always resolves to the same
 * key.
 */
public final class EncryptionRules {
    /** The AWS managed key, which every account has by default. */
    public static final String MANAGED_KEY = "alias/aws/dynamodb";

    private static final String ALIAS = "alias/";

    private EncryptionRules() {}

    public static void check(SseSpecification requested) {
        boolean disables = !requested.enabled().orElse(true);
        if (disables && requested.sseType().isPresent()) {
            throw Refusal.invalid("SSEType can not be specified if Enabled is false");
        }
        if (disables && requested.kmsMasterKeyId().isPresent()) {
            throw Refusal.invalid("KMSMasterKeyId can not be specified if Enabled is false");
        }
        if (requested.sseType().filter(type -> type == SseType.AES256).isPresent()) {
            throw Refusal.invalid("SSEType AES256 is not supported");
        }
        if (requested.kmsMasterKeyId().isPresent() && requested.sseType().isEmpty()) {
            throw Refusal.invalid("SSEType KMS is required if KMSMasterKeyId is specified");
        }
    }

    /** Returns the ARN of the requested key; empty for the default, AWS owned key. */
    public static Optional<String> keyArn(SseSpecification requested, RequestContext context) {
        return requested.enabled().orElse(requested.sseType().isPresent())
                ? Optional.of(
                        keyArn(
                                requested.kmsMasterKeyId().orElse(MANAGED_KEY),
                                context.region(),
                                context.accountId()))
                : Optional.empty();
    }

    public static String keyArn(String given, String region, String accountId) {
        String owner = Arns.arn("kms", region) + ":" + accountId + ":";
        String name = given;
        if (given.startsWith("arn:")) {
            int alias = given.indexOf(":" + ALIAS);
            if (alias < 0) {
                return given;
            }
            owner = given.substring(0, alias + 1);
            name = given.substring(alias + 1);
        }
        return owner + "key/" + (name.startsWith(ALIAS) ? keyOf(owner + name) : name);
    }

    private static String keyOf(String aliasArn) {
        return UUID.nameUUIDFromBytes(aliasArn.getBytes(StandardCharsets.UTF_8)).toString();
    }

    public static TableChange change(SseSpecification requested, RequestContext context) {
        Optional<String> keyArn = keyArn(requested, context);
        return new TableChange.EncryptionKey(
                keyArn, keyArn.isPresent() && keyArn.equals(requested.kmsMasterKeyId()));
    }

    /**
     * Starts a change of the key, which takes effect later. A request may name the current key
     * again, but not by its ARN.
     */
    static TableDescriptor changed(TableDescriptor table, TableChange.EncryptionKey change) {
        Encryption encryption = table.settings().storage().encryption();
        Optional<String> present = Optional.ofNullable(encryption.keyArn());
        if (encryption.change() != null) {
            return table;
        }
        if (present.isEmpty() && change.keyArn().isEmpty()) {
            throw Refusal.invalid("Table is already encrypted by default");
        }
        if (change.isNamedByArn() && change.keyArn().equals(present)) {
            throw Refusal.invalid(
                    "Table is already encrypted with given KMSMasterKeyId. Use KMSMasterKeyId"
                            + " parameter if you want to change Master Key");
        }
        return with(table, encryption.changingTo(change.keyArn().orElse(null)));
    }

    static TableDescriptor withChangeApplied(TableDescriptor table) {
        return with(table, table.settings().storage().encryption().withChangeApplied());
    }

    private static TableDescriptor with(TableDescriptor table, Encryption encryption) {
        TableSettings settings = table.settings();
        return table.withSettings(
                settings.withStorage(settings.storage().withEncryption(encryption)));
    }
}
