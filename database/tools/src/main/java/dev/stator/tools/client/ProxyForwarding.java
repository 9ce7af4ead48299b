package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.Proxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Gives each request the whole URL as its target, as a proxy needs it (RFC 9112, absolute form).
 * Plain HTTP takes no tunnel, since most proxies open those to port 443 only.
 */
final class ProxyForwarding extends ChannelOutboundHandlerAdapter {
    private final byte[] start;

    ProxyForwarding(Endpoint endpoint, Proxy proxy) {
        start =
                ("POST http://" + endpoint.host() + "/ HTTP/1.1\r\n" + proxy.authorization())
                        .getBytes(ISO_8859_1);
    }

    /** Each message is one whole request. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf request = ((ByteBuf) message).skipBytes(RequestSigner.REQUEST_LINE.length());
        context.write(Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(start), request), promise);
    }
}
