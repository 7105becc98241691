package dev.clockwise.router.command;

import dev.clockwise.router.command.session.Users;
import java.util.List;

/**
 * On which terms clients are served. Immutable.
 *
 * @param users who may log in
 * @param rate so many commands of a client are served a second at most, 0 for any number: more wait, and are read later
 * @param compatibility how far the listener goes to look like one server
 * @param slowlogUsers the names of the users that may run SLOWLOG
 */
public record Admission(Users users, int rate, Compatibility compatibility, List<String> slowlogUsers) {

    /** Whoever comes, at any rate, keys with the same tag. */
    public static final Admission OPEN = new Admission(Users.NONE, 0, Compatibility.DEFAULT, List.of());
}
