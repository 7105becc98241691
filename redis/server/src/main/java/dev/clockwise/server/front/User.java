package dev.clockwise.server.front;

/**
 * A user who may authenticate to the router.
 *
 * @param name the user name; {@code default} applies to clients that send only a password
 * @param password the password hash
 */
public record User(String name, PasswordHash password) {}
