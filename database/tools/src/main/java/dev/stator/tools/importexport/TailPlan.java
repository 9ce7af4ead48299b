package dev.stator.tools.importexport;

import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@code stator tail}.
 *
 * @param fromStart whether changes of the past are wanted too, as far as the stream has them
 * @param streams where the streams of the endpoint's tables are read
 * @param caBundle a file of trusted certificates; null for those that Java trusts
 */
public record TailPlan(
        String table,
        boolean fromStart,
        Endpoint endpoint,
        Endpoint streams,
        Credentials credentials,
        @Nullable Path caBundle) {}
