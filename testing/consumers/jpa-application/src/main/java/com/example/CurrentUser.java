package com.example;

import java.util.function.Supplier;

final class CurrentUser {

    private static final ThreadLocal<Long> ID = new ThreadLocal<>();

    static Long id() {
        return ID.get();
    }

    static <T> T call(long id, Supplier<T> work) {
        Long outer = ID.get();
        ID.set(id);
        try {
            return work.get();
        } finally {
            ID.set(outer);
        }
    }
}
