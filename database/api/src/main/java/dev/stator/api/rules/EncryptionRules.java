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
 * What a request may ask of encryption at rest (API reference, SSESpecification), and which key it
 * means. There is no key service to ask: a key is what its name says, and an alias stands for a key
 * that is always the same.
 */
public final class EncryptionRules {
    /** The key that an account has without having made one. */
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

    /** The key that is asked for; empty for the service's own. */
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

    /** Another key takes the place of the present one after a while. The same may be given anew. */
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
