package com.example;

import java.util.UUID;
import org.springframework.data.jpa.repository.JpaRepository;

interface PurchaseRepository extends JpaRepository<Purchase, UUID> {

    int countByUserId(long userId);
}
