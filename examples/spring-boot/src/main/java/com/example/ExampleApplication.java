package com.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Reads and writes Redis keys over HTTP. Only {@link ClockwiseConfiguration} knows that Redis is sharded. */
@SpringBootApplication
@RestController
public class ExampleApplication {

    private final StringRedisTemplate redis;

    ExampleApplication(StringRedisTemplate redis) {
        this.redis = redis;
    }

    public static void main(String[] args) {
        SpringApplication.run(ExampleApplication.class, args);
    }

    @PutMapping("/keys/{key}")
    void put(@PathVariable String key, @RequestBody String value) {
        redis.opsForValue().set(key, value);
    }

    @GetMapping(path = "/keys/{key}", produces = "text/plain")
    ResponseEntity<String> get(@PathVariable String key) {
        String value = redis.opsForValue().get(key);
        return value == null ? ResponseEntity.notFound().build() : ResponseEntity.ok(value);
    }
}
