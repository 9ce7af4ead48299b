package dev.stator.tools.importexport;

/** Receives the progress of an import or export. Called by several threads. */
public interface ImportExportProgress {
    /** Reports a rejected row. */
    void bad(BadRow row);

    /** Reports a message for the user. */
    void note(String text);

    /**
     * Is called periodically.
     *
     * @param fraction how much of the input has been read, from 0 to 1; NaN if it is unknown
     * @param records how many are done
     */
    void update(double fraction, long records);
}
