package com.example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.util.ArrayList;
import java.util.List;

@Entity
@Table(name = "users")
public class User {

    @Id
    private long id;

    private int orderCount;

    @OneToMany(mappedBy = "user")
    private List<Purchase> orders = new ArrayList<>();

    protected User() {}

    User(long id) {
        this.id = id;
    }

    int countOrder() {
        return ++orderCount;
    }

    List<Purchase> orders() {
        return orders;
    }
}
