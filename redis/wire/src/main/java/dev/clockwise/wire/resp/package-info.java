/**
 * RESP 2 and 3. {@code RequestReader} turns a client's bytes into a {@code Request}. {@code ReplyReader} finds where a
 * server's reply ends. Both give null until a frame is whole. {@code ValueParser} turns a reply into a {@code Value},
 * for those who must look inside. {@code RespWriter} writes. Among the tests, {@code misbehaving-peers.txt} shows what
 * happens to wrong bytes.
 */
@NullMarked
package dev.clockwise.wire.resp;

import org.jspecify.annotations.NullMarked;
