package dev.stator.server.roles.runtime;

import dev.stator.storageengine.store.PartitionStore;
import java.io.IOException;
import java.lang.reflect.Proxy;

/** A disk that refuses to read cold blocks of a store's files. */
final class BadSector {
    static final String ERROR = "Input/output error";

    private BadSector() {}

    /** Returns a store that works, but fails every check of its files. */
    static PartitionStore under(PartitionStore store) {
        return (PartitionStore)
                Proxy.newProxyInstance(
                        BadSector.class.getClassLoader(),
                        new Class<?>[] {PartitionStore.class},
                        (_, method, arguments) -> {
                            if (method.getName().startsWith("checkFiles")) {
                                throw new IOException(ERROR);
                            }
                            return method.invoke(store, arguments);
                        });
    }
}
