package dev.clockwise.server.front;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;

/** An IP network in CIDR notation, such as {@code 10.0.0.0/8}. Immutable. */
public final class Subnet {

    private final String text;
    private final byte[] network;
    private final int prefixLength;

    private Subnet(String text, byte[] network, int prefixLength) {
        this.text = text;
        this.network = network;
        this.prefixLength = prefixLength;
    }

    /**
     * Parses an IPv4 or IPv6 network or single address.
     *
     * @throws IllegalArgumentException if the text is malformed or has host bits set
     */
    public static Subnet parse(String text) {
        int slash = text.indexOf('/');
        byte[] network = NetUtil.createByteArrayFromIpAddressString(slash < 0 ? text : text.substring(0, slash));
        if (network == null) {
            throw malformed(text);
        }
        String length = slash < 0 ? Integer.toString(8 * network.length) : text.substring(slash + 1);
        if (!length.matches("0|[1-9][0-9]{0,2}") || Integer.parseInt(length) > 8 * network.length) {
            throw malformed(text);
        }
        int prefixLength = Integer.parseInt(length);
        byte[] first = masked(network, prefixLength);
        if (!Arrays.equals(first, network)) {
            throw new IllegalArgumentException("a network must not have host bits set (was " + text + "): write "
                    + NetUtil.bytesToIpAddress(first) + "/" + prefixLength);
        }
        return new Subnet(text, network, prefixLength);
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "a network must be in CIDR notation (was " + text + "): write it as 10.0.0.0/8 or fd00::/8");
    }

    /** Returns whether the address is in this network. */
    public boolean contains(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == network.length && Arrays.equals(masked(bytes, prefixLength), network);
    }

    private static byte[] masked(byte[] address, int prefixLength) {
        byte[] masked = new byte[address.length];
        for (int i = 0; i < address.length; i++) {
            int bits = Math.max(0, Math.min(8, prefixLength - 8 * i));
            masked[i] = (byte) (address[i] & (0xff << (8 - bits)));
        }
        return masked;
    }

    /** Returns the original text. */
    @Override
    public String toString() {
        return text;
    }
}
