/** The release check writes the class {@code Readme} here, from the Java lines of the README. */
package consumer;
