/** A Spring Boot application that shards Redis with an embedded Clockwise router. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
