package dev.stator.server.network.rpc;

import dev.stator.protocol.encoding.FeatureLevel;
import java.util.function.IntConsumer;

/**
 * The feature levels of a node and of its cluster, as connections tell them: both ends say which
 * level they offer, and which one is in force as far as they know. A node of the first release says
 * neither, and reads over it. Used by any thread.
 */
public final class AnnouncedLevels {
    private final int offered;
    private volatile int inForce;
    private final IntConsumer onHigher;

    /**
     * What one end of a connection says.
     *
     * @param knowsStopping whether it knows {@link RpcFrames#STOPPING}
     */
    record LevelsFrame(int offered, int inForce, boolean knowsStopping) {
        private static final LevelsFrame FIRST_RELEASE =
                new LevelsFrame(FeatureLevel.FIRST, FeatureLevel.FIRST, false);

        byte[] encode() {
            return new byte[] {(byte) offered, (byte) inForce, (byte) (knowsStopping ? 1 : 0)};
        }

        /** Of a later version there may be more; of the first release there is nothing. */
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
     * @param offered the highest level that this node would go along with
     * @param inForce the highest one that it has heard to be in force
     * @param onHigher told of each higher one that is in force, by any thread; anything of that
     *     level is taken or sent only when it has returned
     */
    public AnnouncedLevels(int offered, int inForce, IntConsumer onHigher) {
        this.offered = offered;
        this.inForce = inForce;
        this.onHigher = onHigher;
    }

    /** Of a node that nobody tells. */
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

    /** This level is in force. Whoever says so goes on once the node has prepared itself. */
    public synchronized void raise(int level) {
        if (inForce < level) {
            inForce = level;
            onHigher.accept(level);
        }
    }

    /** Why a node that offers this level can take no part; empty where it can. */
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
