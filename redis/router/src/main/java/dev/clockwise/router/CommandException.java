package dev.clockwise.router;

/**
 * Thrown when a node replies with an error or the router cannot serve a command. The message is the error that a Redis
 * client would receive.
 */
public final class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    CommandException(String message) {
        super(message);
    }

    /**
     * Returns the error prefix. This is either a Redis prefix, such as {@code WRONGTYPE}, or one of the router's own:
     *
     * <ul>
     *   <li>{@code NODEDOWN}, {@code OVERLOADED}: the command was not sent to the node
     *   <li>{@code OUTCOMEUNKNOWN}: the command may have been executed
     *   <li>{@code CROSSNODE}: the keys belong to different nodes
     *   <li>{@code CLOSED}: the router or the connection was closed
     * </ul>
     */
    public String code() {
        String message = String.valueOf(getMessage());
        int end = message.indexOf(' ');
        return end < 0 ? message : message.substring(0, end);
    }
}
