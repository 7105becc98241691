package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BindFailureTest {

    @ParameterizedTest
    @CsvSource({
        "6379, bind(..) failed with error(-98): Address already in use, Address already in use, 'stop"
                + " the process that is using the port, or choose another port, or 0 for any free one'",
        "6379, bind(..) failed with error(-99): Cannot assign requested address, Cannot assign requested"
                + " address, use an address of this machine",
        "6379, Cannot assign requested address: bind, Cannot assign requested address, use an address of"
                + " this machine",
        "80, bind(..) failed with error(-13): Permission denied, Permission denied, 'use port 1024 or"
                + " higher, or allow this user to bind privileged ports'",
        "6379, Permission denied, Permission denied, 'use another port, or check security policies such"
                + " as SELinux'",
        "6379, bind(..) failed with error(-97): Address family not supported by protocol, Address family"
                + " not supported by protocol, use another address",
        "6379, Protocol family unavailable, Protocol family unavailable, use another address"
    })
    void messageHasOsReasonAndMatchingRemedy(int port, String message, String reason, String remedy)
            throws UnknownHostException {
        InetAddress host = InetAddress.getByAddress(new byte[] {10, 0, 0, 5});
        BindFailure failure = new BindFailure(new InetSocketAddress(host, port), new BindException(message));
        assertThat(failure).hasToString("cannot listen on 10.0.0.5:" + port + " (" + reason + "): " + remedy);
    }

    @ParameterizedTest
    @CsvSource({"Address already in use", "Cannot assign requested address"})
    void hostsWithColonsAreInBrackets(String reason) throws UnknownHostException {
        byte[] host = new byte[16];
        host[0] = 0x20;
        host[1] = 1;
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(host), 7379);
        assertThat(new BindFailure(address, new SocketException(reason)).toString())
                .startsWith("cannot listen on [2001:0:0:0:0:0:0:0]:7379 (" + reason + "): ");
    }
}
