package dev.stator.server.recover;

import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The items of a range of store keys, as they are stored. */
record RowPage(StoreRange keys, NavigableMap<byte[], StoreValue> rows) {
    RowPage(StoreRange keys) {
        this(keys, new TreeMap<>(Arrays::compareUnsigned));
    }

    void apply(StoreWrite write) {
        switch (write) {
            case StoreWrite.Put(byte[] key, StoreValue value) -> rows.put(key, value);
            case StoreWrite.Delete(byte[] key) -> rows.remove(key);
        }
    }
}
