package com.example;

import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.server.ResponseStatusException;

@Service
class OrderService {

    private final UserRepository users;
    private final PurchaseRepository purchases;
    private final JdbcTemplate jdbc;

    OrderService(UserRepository users, PurchaseRepository purchases, JdbcTemplate jdbc) {
        this.users = users;
        this.purchases = purchases;
        this.jdbc = jdbc;
    }

    /** Returns the user's number of orders. JdbcTemplate sees the new one only if it shares JPA's transaction. */
    @Transactional
    public int place(long userId) {
        User user = users.findById(userId).orElseThrow();
        purchases.saveAndFlush(new Purchase(user));
        user.countOrder(); // Hibernate sends this update at the commit
        return jdbc.queryForObject("SELECT COUNT(*) FROM orders WHERE user_id = ?", Integer.class, userId);
    }

    @Transactional(isolation = Isolation.REPEATABLE_READ)
    public int placeWithRepeatableRead(long userId) {
        return place(userId);
    }

    @Transactional
    public int placeAndRollBack(long userId) {
        place(userId);
        throw new ResponseStatusException(HttpStatus.CONFLICT);
    }

    @Transactional(readOnly = true)
    public int count(long userId) {
        return purchases.countByUserId(userId);
    }

    @Transactional(readOnly = true, isolation = Isolation.SERIALIZABLE)
    public String queryReadOnlyAndSerializable(String sql) {
        return query(sql);
    }

    @Transactional
    public String query(String sql) {
        return jdbc.queryForObject(sql, String.class);
    }
}
