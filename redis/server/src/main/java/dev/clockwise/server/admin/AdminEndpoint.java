package dev.clockwise.server.admin;

/** Handles requests for one path of the admin server. Implementations must be thread-safe. */
interface AdminEndpoint {

    /**
     * Handles a request.
     *
     * @throws BadQueryException if the query parameters are invalid
     */
    AdminResponse handle(QueryParameters query) throws InterruptedException;
}
