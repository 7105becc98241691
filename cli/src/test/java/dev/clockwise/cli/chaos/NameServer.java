package dev.clockwise.cli.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The DNS server of the virtual network. It answers for each machine's host name, and can lag or fail. Thread-safe. */
final class NameServer {
    private static final int PORT = 53;
    private static final int MAX_MESSAGE_BYTES = 512;
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    private static final short CLASS_IN = 1;
    private static final short POINTER_TO_QUESTION = (short) 0xc00c;
    private static final int AUTHORITATIVE_RESPONSE = 0x8580;
    private static final int TTL_SECONDS = 1;

    /** The JVM options that make Clockwise use this server only. */
    static final List<String> JVM_OPTIONS = List.of(
            "-Dclockwise.dns.server=" + VirtualNetwork.HUB_ADDRESS + ":" + PORT, "-Dclockwise.dns.hostsFile=/dev/null");

    /** The ways in which all queries can fail. */
    enum Failure {
        TIMEOUT,
        SERVFAIL,
        NXDOMAIN
    }

    private final DatagramSocket socket = new DatagramSocket(new InetSocketAddress(VirtualNetwork.HUB_ADDRESS, PORT));
    private final Map<String, String> addresses = new HashMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private Instant failingSince = Instant.MAX;

    NameServer() throws IOException {
        new Thread(this::serve, "name-server").start();
    }

    /** Points a machine's name at its current address. Until then, answers have the previous one. */
    synchronized void publish(Machine machine) {
        addresses.put(machine.hostName(), machine.address());
    }

    synchronized void startFailing(Failure failure) {
        failingSince = failures.isEmpty() ? Instant.now() : failingSince;
        failures.add(failure);
    }

    synchronized void stopFailing(Failure failure) {
        failures.remove(failure);
    }

    /** Returns whether a client's process can know a server's address, if only from an answer before a failure. */
    synchronized boolean resolves(Machine client, Machine server) {
        return server.address().equals(addresses.get(server.hostName()))
                && (failures.isEmpty()
                        || (client.isAlive()
                                && !client.hasStartedSince(failingSince)
                                && !server.hasMovedSince(failingSince)));
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[MAX_MESSAGE_BYTES], MAX_MESSAGE_BYTES);
                socket.receive(packet);
                answer(packet);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Turns a query into its response (RFC 1035, section 4.1), and sends it. */
    private synchronized void answer(DatagramPacket packet) throws IOException {
        if (failures.contains(Failure.TIMEOUT)) {
            return;
        }
        ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(HEADER_BYTES);
        List<String> labels = new ArrayList<>();
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            labels.add(new String(label, StandardCharsets.US_ASCII));
        }
        short type = message.getShort();
        message.putShort(CLASS_IN);
        String address = failures.isEmpty() ? addresses.get(String.join(".", labels)) : null;
        int responseCode = address != null ? 0 : failures.contains(Failure.SERVFAIL) ? 2 : 3;
        boolean hasAnswer = address != null && type == TYPE_A;
        message.putShort(2, (short) (AUTHORITATIVE_RESPONSE | responseCode));
        message.putShort(6, (short) (hasAnswer ? 1 : 0)).putInt(8, 0); // the record counts
        if (hasAnswer) {
            byte[] ip = InetAddress.getByName(address).getAddress();
            message.putShort(POINTER_TO_QUESTION)
                    .putShort(TYPE_A)
                    .putShort(CLASS_IN)
                    .putInt(TTL_SECONDS);
            message.putShort((short) ip.length).put(ip);
        }
        packet.setLength(message.position());
        socket.send(packet);
    }
}
