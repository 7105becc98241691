package dev.clockwise.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks each hash function against published vectors and third-party implementations. */
class HashFunctionTest extends HashFunctionContract {

    @Override
    protected List<HashFunction> functions() {
        return HashFunction.standard();
    }

    @Override
    protected UnaryOperator<byte[]> oracle(HashFunction function) {
        return HashOracles.of(function);
    }

    static HashFunction named(String name) {
        return HashFunction.standard().stream()
                .filter(function -> function.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "xxh3_64,    '',                                          2d06800538d394c2",
        "xxh3_64,    a,                                           e6c632b61e964e1f",
        "xxh3_64,    abc,                                         78af5f94892f3950",
        "xxh64,      '',                                          ef46db3751d8e999",
        "xxh64,      a,                                           d24ec4f1a98c6e5b",
        "xxh64,      abc,                                         44bc2cf5ad770999",
        "xxh32,      '',                                          02cc5d05",
        "xxh32,      a,                                           550d7456",
        "xxh32,      abc,                                         32d153ff",
        "murmur3_32, '',                                          00000000",
        "murmur3_32, test,                                        ba6bd213",
        "murmur3_32, 'Hello, world!',                             c0363e43",
        "murmur3_128,'',                                          00000000000000000000000000000000",
        "murmur3_128,The quick brown fox jumps over the lazy dog, 6c1b07bc7bbc4be347939ac4a93c437a",
        "crc16,      '',                                          0000",
        "crc16,      123456789,                                   31c3",
        "crc32,      '',                                          00000000",
        "crc32,      123456789,                                   cbf43926",
        "fnv1_32,    '',                                          811c9dc5",
        "fnv1_32,    a,                                           050c5d7e",
        "fnv1_32,    foobar,                                      31f0b262",
        "fnv1a_32,   '',                                          811c9dc5",
        "fnv1a_32,   a,                                           e40c292c",
        "fnv1a_32,   foobar,                                      bf9cf968",
        "fnv1_64,    '',                                          cbf29ce484222325",
        "fnv1_64,    a,                                           af63bd4c8601b7be",
        "fnv1_64,    foobar,                                      340d8765a4dda9c2",
        "fnv1a_64,   '',                                          cbf29ce484222325",
        "fnv1a_64,   a,                                           af63dc4c8601ec8c",
        "fnv1a_64,   foobar,                                      85944171f73967e8",
        "md5,        '',                                          d41d8cd98f00b204e9800998ecf8427e",
        "md5,        abc,                                         900150983cd24fb0d6963f7d28e17f72",
        "sha1,       '',                                          da39a3ee5e6b4b0d3255bfef95601890afd80709",
        "sha1,       abc,                                         a9993e364706816aba3e25717850c26c9cd0d89d",
        "sha256, '', e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        "sha256, abc, ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
    })
    void matchesPublishedVectors(String name, String text, String hex) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        HashFunction function = named(name);
        assertThat(HexFormat.of().formatHex(function.digest(bytes, 0, bytes.length)))
                .isEqualTo(hex);
    }
}
