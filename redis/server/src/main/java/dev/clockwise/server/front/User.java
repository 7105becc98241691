package dev.clockwise.server.front;

import java.util.List;

/**
 * A user who may authenticate to the router.
 *
 * @param name the user name; {@code default} applies to clients that send only a password
 * @param passwords the password hashes; two during a rotation
 */
public record User(String name, List<PasswordHash> passwords) {}
