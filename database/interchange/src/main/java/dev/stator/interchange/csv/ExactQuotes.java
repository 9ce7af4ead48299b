package dev.stator.interchange.csv;

import de.siegmar.fastcsv.writer.QuoteStrategy;

/**
 * An empty cell in quotes is an empty value; without, an attribute that is not there. A cell with
 * any usual separator is quoted, because a spreadsheet may split at another one than the file's.
 */
final class ExactQuotes implements QuoteStrategy {
    @Override
    public boolean quoteEmpty(int lineNo, int fieldIdx) {
        return true;
    }

    @Override
    public boolean quoteValue(int lineNo, int fieldIdx, String value) {
        return value.charAt(0) <= ' '
                || value.charAt(value.length() - 1) <= ' '
                || value.chars().anyMatch(c -> c == ',' || c == ';' || c == '\t');
    }
}
