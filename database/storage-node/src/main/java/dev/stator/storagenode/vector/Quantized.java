package dev.stator.storagenode.vector;

/**
 * A vector rounded to whole multiples of a step.
 *
 * @param codes the multiples, padded with zeros to a length that four divides
 * @param norm the length of the rounded vector
 * @param error its distance from the vector
 */
record Quantized(int[] codes, double step, double norm, double error) {
    /** Rounds the difference of two vectors to codes from -codeMax to codeMax. */
    static Quantized of(float[] vector, float[] origin, int codeMax) {
        double largest = 0;
        for (int i = 0; i < vector.length; i++) {
            double size = Math.abs((double) vector[i] - origin[i]);
            if (size > largest) {
                largest = size;
            }
        }
        double step = largest / codeMax;
        double stepsPerUnit = largest == 0 ? 0 : codeMax / largest;
        int[] codes = new int[Math.ceilDiv(vector.length, 4) * 4];
        double squares = 0;
        double errors = 0;
        for (int i = 0; i < vector.length; i++) {
            double steps = ((double) vector[i] - origin[i]) * stepsPerUnit;
            double code = Math.rint(steps);
            codes[i] = (int) code;
            squares += code * code;
            errors += (steps - code) * (steps - code);
        }
        return new Quantized(codes, step, step * Math.sqrt(squares), step * Math.sqrt(errors));
    }
}
