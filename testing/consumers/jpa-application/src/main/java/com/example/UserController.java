package com.example;

import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping("/users/{id}")
class UserController {

    private final UserRepository users;
    private final OrderService orders;
    private final JdbcTemplate jdbc;
    private final String settingsQuery;

    UserController(
            UserRepository users,
            OrderService orders,
            JdbcTemplate jdbc,
            @Value("${settings-query}") String settingsQuery) {
        this.users = users;
        this.orders = orders;
        this.jdbc = jdbc;
        this.settingsQuery = settingsQuery;
    }

    @PostMapping("/create")
    void create(@PathVariable long id) {
        CurrentUser.call(id, () -> users.save(new User(id)));
    }

    @PostMapping("/order")
    int order(@PathVariable long id) {
        return CurrentUser.call(id, () -> orders.place(id));
    }

    @PostMapping("/order-with-repeatable-read")
    int orderWithRepeatableRead(@PathVariable long id) {
        return CurrentUser.call(id, () -> orders.placeWithRepeatableRead(id));
    }

    @PostMapping("/order-and-roll-back")
    int orderAndRollBack(@PathVariable long id) {
        return CurrentUser.call(id, () -> orders.placeAndRollBack(id));
    }

    /** Open-in-view holds one connection for both transactions. */
    @PostMapping("/order-with/{otherId}")
    List<Integer> orderWith(@PathVariable long id, @PathVariable long otherId) {
        return List.of(order(id), order(otherId));
    }

    @PostMapping("/count-read-only")
    int countReadOnly(@PathVariable long id) {
        return CurrentUser.call(id, () -> orders.count(id));
    }

    /** Loads the collection after the repository's transaction has ended, as open-in-view allows. */
    @PostMapping("/count-lazily")
    int countLazily(@PathVariable long id) {
        return CurrentUser.call(
                id, () -> users.findById(id).orElseThrow().orders().size());
    }

    /** Runs two statements outside a transaction. */
    @PostMapping("/visit")
    int visit(@PathVariable long id) {
        return CurrentUser.call(id, () -> {
            jdbc.update("UPDATE users SET visits = visits + 1 WHERE id = ?", id);
            return jdbc.queryForObject("SELECT visits FROM users WHERE id = ?", Integer.class, id);
        });
    }

    /** Returns the server's view of a transaction with settings, and of the next one on the same connection. */
    @PostMapping("/settings")
    String settings(@PathVariable long id) {
        return CurrentUser.call(
                id, () -> orders.queryReadOnlyAndSerializable(settingsQuery) + ", then " + orders.query(settingsQuery));
    }
}
