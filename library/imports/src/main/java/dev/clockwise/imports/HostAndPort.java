package dev.clockwise.imports;

/** Converts addresses to the syntax that the router accepts. */
final class HostAndPort {

    private HostAndPort() {}

    /**
     * Puts an IPv6 host in brackets, assuming that the port follows the last colon. Other addresses and paths are
     * unchanged.
     */
    static String bracketed(String address) {
        int colon = address.lastIndexOf(':');
        boolean isBareIpv6 = colon > address.indexOf(':') && !address.contains("[") && !address.contains("/");
        return isBareIpv6 ? "[" + address.substring(0, colon) + "]" + address.substring(colon) : address;
    }
}
