package dev.clockwise.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A call of a JDBC method, which can be applied to a physical connection or statement, also later. */
final class JdbcCall {

    private final Method method;
    private final Object[] arguments;

    JdbcCall(Method method, Object @Nullable [] arguments) {
        this.method = method;
        this.arguments = arguments == null ? new Object[0] : arguments;
    }

    Method method() {
        return method;
    }

    String name() {
        return method.getName();
    }

    boolean hasArguments() {
        return arguments.length > 0;
    }

    List<Object> arguments() {
        return Arrays.asList(arguments);
    }

    Object argument(int index) {
        return arguments[index];
    }

    /** Returns a value that is equal for calls that set the same thing, whose new value is their last argument. */
    Object settingName() {
        return List.of(method, arguments().subList(0, Math.max(0, arguments.length - 1)));
    }

    @Nullable
    Object applyTo(Object target) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (SQLException) Objects.requireNonNull(e.getCause());
        } catch (IllegalAccessException e) {
            throw new LinkageError("JDBC interfaces are public", e);
        }
    }

    /** Answers a method of {@code Object} for a proxy, by its identity. */
    @SuppressWarnings("ReferenceEquality")
    Object applyIdentity(Object proxy) {
        return switch (name()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default ->
                "Sharded" + proxy.getClass().getInterfaces()[0].getSimpleName() + "@"
                        + Integer.toHexString(System.identityHashCode(proxy));
        };
    }
}
