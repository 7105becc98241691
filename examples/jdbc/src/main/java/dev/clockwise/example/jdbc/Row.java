package dev.clockwise.example.jdbc;

/** A row of the table {@code users}. Its position is {@code ring.position(id)}, which never changes. */
public record Row(long id, long position, String name) {}
