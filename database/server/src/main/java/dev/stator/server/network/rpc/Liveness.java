package dev.stator.server.network.rpc;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the other end of a connection is gone without having closed it, as after a power
 * loss or a network partition. Both ends send keep-alives, and close a connection on which nothing
 * arrives. Otherwise the end that only writes would wait for TCP's timeout, until minutes after the
 * network has recovered.
 *
 * @param keepAliveMillis a keep-alive is sent after this long without a write
 * @param timeoutMillis the connection is closed after this long without a read
 */
record Liveness(long keepAliveMillis, long timeoutMillis) {
    static final Liveness DEFAULT = new Liveness(1_000, 5_000);

    /**
     * Returns the handler that detects idleness. It must precede {@link #keepAliveHandler} in the
     * pipeline.
     */
    IdleStateHandler idleDetector() {
        return new IdleStateHandler(timeoutMillis, keepAliveMillis, 0, TimeUnit.MILLISECONDS);
    }

    ChannelDuplexHandler keepAliveHandler() {
        return new ChannelDuplexHandler() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof IdleStateEvent idle) {
                    if (idle.state() == IdleState.READER_IDLE) {
                        var _ = ctx.close();
                    } else {
                        var _ =
                                ctx.writeAndFlush(
                                        RpcFrames.signal(ctx.alloc(), RpcFrames.KEEP_ALIVE));
                    }
                } else {
                    ctx.fireUserEventTriggered(event);
                }
            }
        };
    }
}
