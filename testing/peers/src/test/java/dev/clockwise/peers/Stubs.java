package dev.clockwise.peers;

import java.lang.reflect.Proxy;
import java.util.Map;

/** Creates stub connections for testing the placement classes of other libraries. */
final class Stubs {

    private Stubs() {}

    /**
     * Creates a stub of an interface.
     *
     * @param type the interface
     * @param id the result of {@code toString()}
     * @param answers the results of parameterless methods, by name; other methods throw
     */
    static <T> T of(Class<T> type, String id, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    String name = method.getName();
                    if (answers.containsKey(name)) {
                        return answers.get(name);
                    }
                    return switch (name) {
                        case "toString" -> id;
                        case "hashCode" -> System.identityHashCode(proxy);
                        case "equals" -> proxy == given[0];
                        default -> throw new UnsupportedOperationException(name + " of a stub");
                    };
                }));
    }
}
