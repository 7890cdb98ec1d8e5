using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>Fuzz targets for the state machine's inputs and outputs.</summary>
internal static class StateTargets
{
    private static readonly PlacementSnapshot GoldenState = SnapshotCodec.Read(new MemoryStream(Golden("snapshot-v1*")[0]));

    /// <summary>Reads the golden files that match a pattern.</summary>
    public static IReadOnlyList<byte[]> Golden(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Golden"), pattern).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)];

    /// <summary>Any readable log entry must be applicable, and the resulting state must survive a round trip.</summary>
    public static void ReadEntry(byte[] bytes)
    {
        if (Read(() => CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes))) is { } batch)
        {
            Apply(GoldenState, batch);
        }
    }

    /// <summary>Parses the proposals that a follower forwards.</summary>
    public static void ReadProposals(byte[] bytes)
    {
        if (Read<object>(() => CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(bytes))) is { } proposals)
        {
            CommandBatchCodec.WriteProposals((System.Collections.Immutable.ImmutableArray<Proposal>)proposals, FeatureLevels.First, new ArrayBufferWriter<byte>());
        }
    }

    /// <summary>Parses the outcomes that the leader returns.</summary>
    public static void ReadOutcomes(byte[] bytes)
    {
        if (Read<object>(() => CommandBatchCodec.ReadOutcomes(new ReadOnlySequence<byte>(bytes))) is { } outcomes)
        {
            CommandBatchCodec.WriteOutcomes((System.Collections.Immutable.ImmutableArray<CommandOutcome>)outcomes, FeatureLevels.First, new ArrayBufferWriter<byte>());
        }
    }

    /// <summary>
    /// Parses a snapshot twice: unchanged, and with its checksum fixed so that the fuzzer gets past the checksum.
    /// </summary>
    public static void ReadSnapshot(byte[] bytes)
    {
        _ = Read(() => SnapshotCodec.Read(new MemoryStream(bytes)));
        if (Read(() => SnapshotCodec.Read(new MemoryStream(FixChecksum(bytes)))) is { } state)
        {
            RequireRoundTrip(state);
        }
    }

    /// <summary>
    /// Restores a backup into a new cluster, with its checksum fixed. An accepted state must survive a round trip.
    /// </summary>
    public static void RestoreBackup(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(FixChecksum(bytes));
        }

        var data = packed.ToArray();
        var machine = new PlacementStateMachine();
        _ = Apply(machine, new InitializeCluster(new ClusterIdentity(1, new string('1', 32)), new ClusterSettings()));
        var restore = Apply(machine, new BeginRestore("fuzz"));
        _ = Apply(machine, new AddRestorePart(restore.Id, 0, [.. data]));
        if (Apply(machine, new FinishRestore(restore.Id, 1, Convert.ToHexStringLower(SHA256.HashData(data)))).IsAccepted)
        {
            RequireRoundTrip(machine.Current);
        }
    }

    /// <summary>Serializes, parses and applies a command that was built from a request.</summary>
    public static void CarryOut(Command command)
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
            RequireRoundTrip(machine.Current);
        }
    }

    private static void RequireRoundTrip(PlacementSnapshot state)
    {
        using var written = new MemoryStream();
        SnapshotCodec.Write(state, written);
        written.Position = 0;
        if (SnapshotCodec.Hash(SnapshotCodec.Read(written)) != SnapshotCodec.Hash(state))
        {
            throw new InvalidOperationException("the state changed in a round trip");
        }
    }

    private static byte[] FixChecksum(byte[] bytes)
    {
        var end = bytes.AsSpan().LastIndexOf("{\"end\""u8);
        var before = bytes.AsSpan(0, end < 0 ? bytes.Length : end);
        var line = $"{{\"end\":{{\"lines\":{before.Count((byte)'\n')},\"sha256\":\"{Convert.ToHexStringLower(SHA256.HashData(before))}\"}}}}\n";
        return [.. before, .. Encoding.ASCII.GetBytes(line)];
    }

    private static T? Read<T>(Func<T> read)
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
