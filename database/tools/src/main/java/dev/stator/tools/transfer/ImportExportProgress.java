package dev.stator.tools.transfer;

/** Hears how an import or an export goes. Called by several threads. */
public interface ImportExportProgress {
    /** A row will not be in the table. */
    void bad(BadRow row);

    /** Something that a person may want to know. */
    void note(String text);

    /**
     * Called again and again.
     *
     * @param fraction how much of the input has been read, from 0 to 1; NaN if nobody knows
     * @param records how many are done
     */
    void update(double fraction, long records);
}
