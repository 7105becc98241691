package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.regex.Pattern;

/** A word of a configuration, without the quotes around it, and where it stands. */
record Word(String text, Place place) {

    private static final Pattern INTEGER = Pattern.compile("[0-9]{1,18}");

    static Word of(Scalar scalar) {
        return new Word(scalar.text(), scalar.place());
    }

    /** A value of YAML or JSON as a word. Other systems do not care whether it has quotes. */
    static Word of(Value value, String what) {
        if (value instanceof Scalar scalar) {
            return of(scalar);
        }
        throw value.isNot(what, "a single value", "");
    }

    static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    boolean is(String other) {
        return text.equals(other);
    }

    DocumentException error(String problem) {
        return place.error(problem);
    }

    /** The error that something else was expected here. */
    DocumentException isNot(String what, String expected) {
        return error(what + " must be " + expected + " (was " + Wording.quoted(text) + ")");
    }

    /** The whole number that the word is. */
    long integer(String what, long least, long most) {
        if (INTEGER.matcher(text).matches()) {
            long value = Long.parseLong(text);
            if (value >= least && value <= most) {
                return value;
            }
        }
        throw isNot(what, "an integer from " + least + " to " + most);
    }

    /** The word itself, where it is one of these. */
    String oneOf(String what, List<String> words) {
        if (!words.contains(text)) {
            throw isNot(what, "one of " + String.join(", ", words));
        }
        return text;
    }

    /** This word without its first characters. */
    Word from(int start) {
        return part(start, text.length());
    }

    /** A part of this word. */
    Word part(int start, int end) {
        int column = place.column() + text.codePointCount(0, start);
        return new Word(text.substring(start, end), new Place(place.document(), place.line(), column));
    }
}
