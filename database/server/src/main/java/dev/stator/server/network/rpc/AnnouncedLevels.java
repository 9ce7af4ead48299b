package dev.stator.server.network.rpc;

import dev.stator.protocol.encoding.FeatureLevel;
import java.util.function.IntConsumer;

/**
 * The feature levels that a node announces on its connections: the highest that it offers, and the
 * one that it knows to be in force. A node of the first release announces neither, and ignores
 * those of others. Any thread may use it.
 */
public final class AnnouncedLevels {
    private final int offered;
    private volatile int inForce;
    private final IntConsumer onHigher;

    /**
     * The levels that one end of a connection announces.
     *
     * @param knowsStopping whether that end supports {@link RpcFrames#STOPPING}
     */
    record LevelsFrame(int offered, int inForce, boolean knowsStopping) {
        private static final LevelsFrame FIRST_RELEASE =
                new LevelsFrame(FeatureLevel.FIRST, FeatureLevel.FIRST, false);

        byte[] encode() {
            return new byte[] {(byte) offered, (byte) inForce, (byte) (knowsStopping ? 1 : 0)};
        }

        /**
         * Decodes a frame's content. A later version may send more bytes, and the first release
         * sends none.
         */
        static LevelsFrame decode(byte[] content) {
            return content.length < 2
                    ? FIRST_RELEASE
                    : new LevelsFrame(
                            Byte.toUnsignedInt(content[0]),
                            Byte.toUnsignedInt(content[1]),
                            content.length > 2 && content[2] != 0);
        }
    }

    /**
     * @param offered the highest level that this node agrees to
     * @param inForce the highest level known to be in force
     * @param onHigher is called, on any thread, with each higher level that comes into force;
     *     messages of that level are received or sent only after it returns
     */
    public AnnouncedLevels(int offered, int inForce, IntConsumer onHigher) {
        this.offered = offered;
        this.inForce = inForce;
        this.onHigher = onHigher;
    }

    /** Creates levels without a listener, with the first level in force. */
    AnnouncedLevels() {
        this(FeatureLevel.HIGHEST, FeatureLevel.FIRST, _ -> {});
    }

    int offered() {
        return offered;
    }

    public int inForce() {
        return inForce;
    }

    LevelsFrame toFrame() {
        return new LevelsFrame(offered, inForce(), true);
    }

    /** Records that a level is in force. It blocks until the node is prepared for that level. */
    public synchronized void raise(int level) {
        if (inForce < level) {
            inForce = level;
            onHigher.accept(level);
        }
    }

    /** Returns why a node that offers this level cannot take part, or an empty string if it can. */
    static String refusal(int offers, int wanted) {
        return offers >= wanted
                ? ""
                : "the cluster uses feature level "
                        + wanted
                        + ", which the version of Stator on this node does not know (it knows "
                        + offers
                        + "): start the version that the other nodes run";
    }
}
