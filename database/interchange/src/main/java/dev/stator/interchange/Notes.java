package dev.stator.interchange;

import java.util.function.Consumer;

/** Hears what a reader has guessed or left out. Unless it chooses otherwise, advice names flags. */
@FunctionalInterface
public interface Notes extends Consumer<String> {
    default void remark(Remark remark) {
        accept(remark.withFlags());
    }

    /** Hears that a file also has rows for other tables. */
    default void otherTables(Remark remark) {
        remark(remark);
    }

    /** Returns notes that begin with the name of a file. */
    default Notes about(String file) {
        Notes all = this;
        String beginning = file + ": ";
        return new Notes() {
            @Override
            public void accept(String note) {
                all.accept(beginning + note);
            }

            @Override
            public void remark(Remark remark) {
                all.remark(remark.after(beginning));
            }

            @Override
            public void otherTables(Remark remark) {
                all.otherTables(remark.after(beginning));
            }
        };
    }
}
