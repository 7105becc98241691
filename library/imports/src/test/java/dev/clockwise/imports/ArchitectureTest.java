package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the architecture rules of the imports module, which must not have its own YAML or JSON parser. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                Configuration.class,
                List.of("dev.clockwise.imports"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.dialect",
                        "dev.clockwise.hash",
                        "dev.clockwise.placement",
                        "dev.clockwise.topology.document",
                        "dev.clockwise.topology.text",
                        "java.lang..",
                        "java.math",
                        "java.nio.file",
                        "java.util",
                        "java.util.function",
                        "java.util.regex",
                        "java.util.stream",
                        "org.jspecify.annotations"));
    }

    @Test
    void exposesExactlyFourPublicTypes() {
        assertThat(classes.stream()
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrder("Configuration", "Format", "Pool", "Remark");
    }
}
