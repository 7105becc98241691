package dev.clockwise.bench.contender;

import java.lang.reflect.Proxy;
import java.util.Map;

/** Creates stubs for the connection interfaces of client libraries. */
final class Stubs {

    private Stubs() {}

    /**
     * Returns a proxy whose methods return fixed results by method name. Other methods throw, except for {@code equals}
     * and {@code hashCode}.
     */
    static <T> T of(Class<T> type, Map<String, Object> resultsByMethod) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    Object result = resultsByMethod.get(name);
                    if (result != null) {
                        return result;
                    }
                    return switch (name) {
                        case "hashCode" -> System.identityHashCode(proxy);
                        case "equals" -> proxy == arguments[0];
                        default -> throw new UnsupportedOperationException(name + " is not stubbed");
                    };
                }));
    }
}
