package dev.clockwise.imports;

/** Spells addresses as routers read them. */
final class HostAndPort {

    private HostAndPort() {}

    /** An address whose port follows the last colon, with an IPv6 host in brackets. A path stays as it is. */
    static String bracketed(String address) {
        int colon = address.lastIndexOf(':');
        boolean bare = colon > address.indexOf(':') && !address.contains("[") && !address.contains("/");
        return bare ? "[" + address.substring(0, colon) + "]" + address.substring(colon) : address;
    }
}
