package dev.stator.server.config;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The setting {@code trustedProxies}: the addresses whose forwarding headers are trusted to
 * identify the client.
 */
public final class TrustedProxies {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    private static final int RANGES_MAX = 100;

    private final List<IpSubnetFilterRule> ranges;

    private TrustedProxies(List<IpSubnetFilterRule> ranges) {
        this.ranges = ranges;
    }

    static TrustedProxies parse(List<String> words) {
        if (words.size() > RANGES_MAX) {
            throw new ConfigException(
                    "at most " + RANGES_MAX + " addresses and ranges are allowed");
        }
        return new TrustedProxies(
                words.stream()
                        .map(String::strip)
                        .filter(word -> !word.isEmpty())
                        .map(TrustedProxies::range)
                        .toList());
    }

    private static IpSubnetFilterRule range(String word) {
        String[] parts = word.split("/", 2);
        InetAddress address =
                word.matches("[\\p{XDigit}:.]+(/\\d{1,3})?")
                        ? NetUtil.createInetAddressFromIpAddressString(parts[0])
                        : null;
        if (address == null) {
            throw new ConfigException(
                    ConfigException.quotedUrl(word)
                            + " is not an IP address or a range such as 10.0.1.0/24");
        }
        int bitsMax = address.getAddress().length * Byte.SIZE;
        int bits = parts.length == 1 ? bitsMax : Integer.parseInt(parts[1]);
        if (bits > bitsMax) {
            throw new ConfigException(
                    "'%s' has a prefix of more than %d bits".formatted(word, bitsMax));
        }
        if (bits == 0) {
            throw new ConfigException(
                    "'%s' would let every client choose its address; list only the proxies"
                            .formatted(word));
        }
        return new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT);
    }

    public boolean has(InetAddress address) {
        for (IpSubnetFilterRule range : ranges) {
            if (range.matches(new InetSocketAddress(address, 0))) {
                return true;
            }
        }
        return false;
    }
}
