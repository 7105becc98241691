package dev.clockwise.wire.internal.command;

import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

/**
 * Strategies for finding the keys in a request. Most commands use the key specs that Redis reports. Some specs miss
 * keys or can mistake an option value for a keyword, so the arguments of those commands are parsed as Redis itself
 * parses them.
 */
enum KeyFinder {
    /** Uses the server's key specs. */
    SPECS {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            for (int i = 0; i < command.keySpecs().size() && positions.error() == null; i++) {
                command.keySpecs().get(i).find(command, request, positions);
            }
        }
    },

    /** {@code SORT key [BY pattern] [GET pattern]... [STORE destination]}: only the last destination is used. */
    SORT {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            int store = 0;
            int last = request.argumentCount() - 1;
            for (int i = 2; i <= last; i++) {
                if (request.argumentEquals(i, "limit")) {
                    i += 2;
                } else if (i < last && (request.argumentEquals(i, "by") || request.argumentEquals(i, "get"))) {
                    ByteBuf pattern = request.argument(++i);
                    if (pattern.bytesBefore((byte) '*') >= 0
                            && !positions.acceptsPattern(
                                    ByteBufUtil.getBytes(request.argument(1)), ByteBufUtil.getBytes(pattern))) {
                        positions.refuse(new Refusal(
                                command.name() + " with a BY or GET pattern",
                                "the keys that the pattern refers to may be on other nodes",
                                "read them with separate commands, or see docs/reference/choosing-keys.md"));
                        return;
                    }
                } else if (i < last && command.id() == CommandId.SORT && request.argumentEquals(i, "store")) {
                    store = ++i;
                }
            }
            positions.add(1);
            if (store > 0) {
                positions.add(store);
            }
        }
    },

    /** {@code GEORADIUS key ... [STORE destination] [STOREDIST destination]}: every destination is treated as a key. */
    GEORADIUS {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            positions.add(1);
            for (int i = -command.arity(); i < request.argumentCount() - 1; i++) {
                if (request.argumentEquals(i, "store") || request.argumentEquals(i, "storedist")) {
                    positions.add(++i);
                }
            }
        }
    },

    /** {@code XREAD [options] STREAMS key... id...}. */
    XREAD {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            int first = indexOfOption(request, "streams") + 1;
            int remaining = request.argumentCount() - first;
            if (first == 1 || remaining == 0) {
                positions.reject("ERR syntax error");
            } else if (remaining % 2 != 0) {
                positions.reject("ERR Unbalanced XREAD list of streams: "
                        + "for each stream key an ID or '$' must be specified.");
            } else {
                for (int i = 0; i < remaining / 2; i++) {
                    positions.add(first + i);
                }
            }
        }

        @Override
        boolean isBlocking(Request request) {
            return indexOfOption(request, "block") > 0;
        }

        /**
         * Returns the index of an option, or 0 if it is absent. The search stops at STREAMS. Unknown options are left
         * for the node to reject.
         */
        private int indexOfOption(Request request, String lowerCase) {
            int i = 1;
            while (i < request.argumentCount()) {
                if (request.argumentEquals(i, lowerCase)) {
                    return i;
                } else if (request.argumentEquals(i, "streams")) {
                    return 0;
                } else if (request.argumentEquals(i, "block")
                        || request.argumentEquals(i, "count")
                        || request.argumentEquals(i, "claim")
                        || request.argumentEquals(i, "maxcount")
                        || request.argumentEquals(i, "maxsize")) {
                    i += 2;
                } else if (request.argumentEquals(i, "group")) {
                    i += 3;
                } else {
                    i++;
                }
            }
            return 0;
        }
    },

    /** {@code COPY source destination [DB number] [REPLACE]}. The last DB option takes effect. */
    COPY {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            positions.add(1);
            positions.add(2);
        }

        @Override
        int targetDatabaseIndex(Request request) {
            int index = 0;
            for (int i = 3; i < request.argumentCount() - 1; i++) {
                if (request.argumentEquals(i, "db")) {
                    index = ++i;
                }
            }
            return index;
        }
    },

    /** {@code MOVE key database}. */
    MOVE {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            positions.add(1);
        }

        @Override
        int targetDatabaseIndex(Request request) {
            return 2;
        }
    },

    /** {@code TS.READ key timestamp [BLOCK milliseconds min_count] [MAX_COUNT count]}, which lacks the blocking flag. */
    TS_READ {
        @Override
        void find(CommandSpec command, Request request, KeyPositions positions) {
            for (int i = 3; i < request.argumentCount(); i++) {
                if (request.argumentEquals(i, "block")) {
                    positions.refuse(new Refusal(
                            "ts.read with BLOCK", "it would block a shared connection", "poll without BLOCK"));
                    return;
                }
            }
            SPECS.find(command, request, positions);
        }
    };

    static KeyFinder of(String command) {
        return switch (command) {
            case "sort", "sort_ro" -> SORT;
            case "georadius", "georadiusbymember" -> GEORADIUS;
            case "xread", "xreadgroup" -> XREAD;
            case "copy" -> COPY;
            case "move" -> MOVE;
            case "ts.read" -> TS_READ;
            default -> SPECS;
        };
    }

    int targetDatabaseIndex(Request request) {
        return 0;
    }

    /** Adds the request's keys to {@code positions}, or records an error there. */
    abstract void find(CommandSpec command, Request request, KeyPositions positions);

    /** Returns whether the request's options make it block. */
    boolean isBlocking(Request request) {
        return false;
    }
}
