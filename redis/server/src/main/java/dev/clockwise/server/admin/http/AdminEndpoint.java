package dev.clockwise.server.admin.http;

/** Handles requests for one path of the admin server. Implementations must be thread-safe. */
public interface AdminEndpoint {

    /**
     * Handles a request.
     *
     * @throws BadQueryException if the query parameters are invalid
     */
    AdminResponse handle(QueryParameters query) throws InterruptedException;
}
