package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.Proxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens a tunnel through a proxy (RFC 9110, CONNECT), and then replaces itself with the TLS
 * handler. The handlers behind it see the channel become active only then.
 */
final class ProxyTunnel extends ChannelInboundHandlerAdapter {
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int TIMEOUT_SECONDS = 20;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})[ \r]");

    private final String request;
    private final Supplier<SslHandler> tls;
    private final Consumer<String> refused;
    private final StringBuilder head = new StringBuilder();

    /**
     * @param refused receives the reason why there is no tunnel, before the channel is closed
     */
    ProxyTunnel(
            Endpoint endpoint, Proxy proxy, Supplier<SslHandler> tls, Consumer<String> refused) {
        String target = endpoint.uri().getHost() + ":" + endpoint.port();
        this.request =
                "CONNECT "
                        + target
                        + " HTTP/1.1\r\nHost: "
                        + target
                        + "\r\n"
                        + proxy.authorization()
                        + "\r\n";
        this.tls = tls;
        this.refused = refused;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.copiedBuffer(request, ISO_8859_1), context.voidPromise());
        context.executor()
                .schedule(
                        () -> {
                            if (!context.isRemoved()) {
                                giveUp(
                                        context,
                                        "the proxy has not answered in " + TIMEOUT_SECONDS + " s");
                            }
                        },
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf read = (ByteBuf) message;
        head.append(read.toString(ISO_8859_1));
        read.release();
        if (head.indexOf("\r\n\r\n") < 0 && head.length() <= HEAD_BYTES_MAX) {
            return;
        }
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt() || head.indexOf("\r\n\r\n") < 0) {
            giveUp(context, "the proxy does not answer in HTTP");
        } else if (!status.group(1).startsWith("2")) {
            giveUp(context, "the proxy has refused the tunnel with status " + status.group(1));
        } else {
            context.pipeline().addAfter(context.name(), null, tls.get());
            context.fireChannelActive();
            context.pipeline().remove(this);
        }
    }

    private void giveUp(ChannelHandlerContext context, String reason) {
        refused.accept(reason);
        context.close();
    }
}
