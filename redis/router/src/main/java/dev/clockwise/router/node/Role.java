package dev.clockwise.router.node;

/**
 * Who speaks over a connection. That decides what a fence means to it.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public enum Role {
    /** Behind a fence it reads the document, and goes on under the newer version. */
    ROUTER,
    /** It acts only under its own version. Behind a fence it stops. */
    MOVER,
    /** It only listens or looks, as a subscription does. So its name has no version, and it passes every fence. */
    ONLOOKER
}
