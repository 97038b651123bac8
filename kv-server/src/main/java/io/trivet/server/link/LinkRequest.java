package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A subcommand of MIRROR. Its one argument has the fields, see [MirrorFields].
///
/// The reply is an array of byte strings: one [LinkReport] unless stated otherwise.
public sealed interface LinkRequest {

  /// What a request assumes. The shard refuses it otherwise.
  record Basis(String link, long token, KeyOwnership keys) {

    FieldWriter write(FieldWriter out) {
      keys.write(out.text(link).u64(token));
      return out;
    }

    static Basis read(FieldReader<IOException> in) throws IOException {
      return new Basis(in.text(Byte.MAX_VALUE), in.i64(), KeyOwnership.read(in));
    }
  }

  /// Only asks for the report.
  record Report() implements LinkRequest {}

  /// Replaces a link's state and token.
  record Update(Basis basis, LinkState state, long token) implements LinkRequest {}

  /// Tells a source what its target has stored; see [LinkRecord.Outbound].
  ///
  /// @param stored an end that this primary reported before the target stored all up to it
  record Ack(
      String link, long epoch, long sequence, long timeMs, long batch, LinkReport.WalEnd stored)
      implements LinkRequest {}

  /// Waits briefly for durable frames. The reply has their bytes, which may end within a frame, and
  /// a time in decimal. Unless that is 0, they include all that was appended before the request
  /// arrived, and before that time.
  ///
  /// @param sequence the end of a frame, or [#CONTINUE]
  /// @param crc of that frame; see [ShardPosition#crc]
  record Read(String link, long epoch, long sequence, int crc) implements LinkRequest {
    /// After the connection's previous read.
    public static final long CONTINUE = -1;
  }

  /// Applies the stored part of the previous batch, and stores a chunk of this one.
  ///
  /// @param chunk an encoded `MirrorPart`, or empty
  /// @param position null if more chunks follow
  record Stage(Basis basis, long batch, int index, Bytes chunk, @Nullable SourcePosition position)
      implements LinkRequest {}

  /// Applies the stored part if it is of this batch.
  ///
  /// @param discardsLater whether a part of the next batch is deleted
  record Apply(Basis basis, long batch, boolean discardsLater) implements LinkRequest {}

  /// Lists keys, including expired ones. The reply has the next cursor in decimal, 0 at the end,
  /// and the keys.
  record Keys(int database, long cursor) implements LinkRequest {}

  /// Reads a mirrored collection. The reply has the next cursor likewise, and a `MirrorPart` that
  /// adds the elements.
  record Export(Basis basis, int database, Bytes key, long cursor) implements LinkRequest {}

  /// The whole command.
  default List<Bytes> command() {
    return switch (this) {
      case Report _ -> command("REPORT", _ -> {});
      case Update each ->
          command(
              "UPDATE",
              out -> {
                each.state.write(each.basis.write(out));
                out.u64(each.token);
              });
      case Ack each ->
          command(
              "ACK",
              out ->
                  each.stored.write(
                      out.text(each.link)
                          .u64(each.epoch)
                          .u64(each.sequence)
                          .u64(each.timeMs)
                          .u64(each.batch)));
      case Read each ->
          command(
              "READ", out -> out.text(each.link).u64(each.epoch).u64(each.sequence).u32(each.crc));
      case Stage each ->
          command(
              "STAGE",
              out ->
                  SourcePosition.writeNullable(
                      each.basis
                          .write(out)
                          .u64(each.batch)
                          .u32(each.index)
                          .bytes(each.chunk.array()),
                      each.position));
      case Apply each ->
          command("APPLY", out -> each.basis.write(out).u64(each.batch).flag(each.discardsLater));
      case Keys each -> command("KEYS", out -> out.u32(each.database).u64(each.cursor));
      case Export each ->
          command(
              "EXPORT",
              out ->
                  each.basis
                      .write(out)
                      .u32(each.database)
                      .bytes(each.key.array())
                      .u64(each.cursor));
    };
  }

  private static List<Bytes> command(String subcommand, Consumer<FieldWriter> fields) {
    return List.of(Bytes.utf8("MIRROR"), Bytes.utf8(subcommand), MirrorFields.encode(fields));
  }

  /// Reads the argument of a subcommand.
  static LinkRequest decode(String subcommand, Bytes argument) throws IOException {
    return MirrorFields.decode(
        argument,
        in ->
            switch (subcommand) {
              case "REPORT" -> new Report();
              case "UPDATE" -> new Update(Basis.read(in), LinkState.read(in), in.i64());
              case "ACK" ->
                  new Ack(
                      in.text(Byte.MAX_VALUE),
                      in.i64(),
                      in.u64(),
                      in.u64(),
                      in.u64(),
                      LinkReport.WalEnd.read(in));
              case "READ" -> new Read(in.text(Byte.MAX_VALUE), in.i64(), in.i64(), in.i32());
              case "STAGE" ->
                  new Stage(
                      Basis.read(in),
                      in.u64(),
                      in.u32(),
                      MirrorFields.bytes(in),
                      SourcePosition.readNullable(in));
              case "APPLY" -> new Apply(Basis.read(in), in.u64(), in.flag());
              case "KEYS" -> new Keys(in.i32(), in.u64());
              case "EXPORT" ->
                  new Export(Basis.read(in), in.u32(), MirrorFields.bytes(in), in.u64());
              default -> throw in.malformed("unknown subcommand");
            });
  }
}
