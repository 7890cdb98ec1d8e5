using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>Fuzz targets for the state machine's inputs and outputs.</summary>
internal static class StateTargets
{
    private static readonly PlacementSnapshot GoldenState = SnapshotCodec.Read(new MemoryStream(ReadGoldenFiles("snapshot-v1*")[0]));

    /// <summary>Reads the golden files that match a pattern.</summary>
    public static IReadOnlyList<byte[]> ReadGoldenFiles(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Golden"), pattern).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)];

    /// <summary>
    /// Parses a log entry and applies it. Applying must not throw, and the resulting state must survive a round trip.
    /// </summary>
    public static void ReadEntry(byte[] bytes)
    {
        if (ReadOrNull(() => CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes))) is { } batch)
        {
            Apply(GoldenState, batch);
        }
    }

    /// <summary>Parses the proposals that a follower forwards.</summary>
    public static void ReadProposals(byte[] bytes)
    {
        if (ReadOrNull<object>(() => CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(bytes))) is { } proposals)
        {
            CommandBatchCodec.WriteProposals((System.Collections.Immutable.ImmutableArray<Proposal>)proposals, FeatureLevels.First, new ArrayBufferWriter<byte>());
        }
    }

    /// <summary>Parses the outcomes that the leader returns.</summary>
    public static void ReadOutcomes(byte[] bytes)
    {
        if (ReadOrNull<object>(() => CommandBatchCodec.ReadOutcomes(new ReadOnlySequence<byte>(bytes))) is { } outcomes)
        {
            CommandBatchCodec.WriteOutcomes((System.Collections.Immutable.ImmutableArray<CommandOutcome>)outcomes, FeatureLevels.First, new ArrayBufferWriter<byte>());
        }
    }

    /// <summary>
    /// Parses a snapshot twice: unchanged, and with a recomputed checksum so that the input passes the checksum test.
    /// </summary>
    public static void ReadSnapshot(byte[] bytes)
    {
        _ = ReadOrNull(() => SnapshotCodec.Read(new MemoryStream(bytes)));
        if (ReadOrNull(() => SnapshotCodec.Read(new MemoryStream(RecomputeChecksum(bytes)))) is { } state)
        {
            AssertRoundTrips(state);
        }
    }

    /// <summary>
    /// Recomputes a backup's checksum and restores the backup into a new cluster. If the restore succeeds, the state
    /// must survive a round trip.
    /// </summary>
    public static void RestoreBackup(byte[] bytes)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(RecomputeChecksum(bytes));
        }

        var data = compressed.ToArray();
        var machine = new PlacementStateMachine();
        _ = Apply(machine, new InitializeCluster(new ClusterIdentity(1, new string('1', 32)), new ClusterSettings()));
        var beginOutcome = Apply(machine, new BeginRestore("fuzz"));
        _ = Apply(machine, new AddRestorePart(beginOutcome.Id, 0, [.. data]));
        if (Apply(machine, new FinishRestore(beginOutcome.Id, 1, Convert.ToHexStringLower(SHA256.HashData(data)))).IsAccepted)
        {
            AssertRoundTrips(machine.Current);
        }
    }

    /// <summary>Serializes, parses and applies a command that was built from a request.</summary>
    public static void RoundTripAndApply(Command command)
    {
        var entry = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(new CommandBatch(GoldenState.ClockUnixMs + 1, [new Proposal(Guid.Empty, command)]), FeatureLevels.First, entry);
        Apply(GoldenState, CommandBatchCodec.Read(new ReadOnlySequence<byte>(entry.WrittenMemory)));
    }

    private static CommandOutcome Apply(PlacementStateMachine machine, Command command) =>
        machine.Apply(new CommandBatch(1_000, [new Proposal(Guid.Empty, command)]), machine.Current.AppliedIndex + 1)[0];

    private static void Apply(PlacementSnapshot state, CommandBatch batch)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(state);
        if (machine.Apply(batch, state.AppliedIndex + 1).Any(outcome => outcome.IsAccepted))
        {
            AssertRoundTrips(machine.Current);
        }
    }

    private static void AssertRoundTrips(PlacementSnapshot state)
    {
        using var stream = new MemoryStream();
        SnapshotCodec.Write(state, stream);
        stream.Position = 0;
        if (SnapshotCodec.ComputeHash(SnapshotCodec.Read(stream)) != SnapshotCodec.ComputeHash(state))
        {
            throw new InvalidOperationException("the state changed in a round trip");
        }
    }

    private static byte[] RecomputeChecksum(byte[] bytes)
    {
        var trailerOffset = bytes.AsSpan().LastIndexOf("{\"end\""u8);
        var body = bytes.AsSpan(0, trailerOffset < 0 ? bytes.Length : trailerOffset);
        var trailer = $"{{\"end\":{{\"lines\":{body.Count((byte)'\n')},\"sha256\":\"{Convert.ToHexStringLower(SHA256.HashData(body))}\"}}}}\n";
        return [.. body, .. Encoding.ASCII.GetBytes(trailer)];
    }

    private static T? ReadOrNull<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (UnreadableStateException)
        {
            return null;
        }
    }
}
