using System.Buffers;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A minimal replicated state: keys and values, set by entries of the form <c>key=value</c>.</summary>
internal sealed class KeyValueState : IReplicatedState
{
    public const string PoisonPayload = "poison";

    private ImmutableSortedDictionary<string, string> values = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
    private ImmutableList<(long Index, long Term)> appliedEntries = [];

    public ImmutableSortedDictionary<string, string> Values => Volatile.Read(ref values);

    /// <summary>The index and term of every entry applied since the node started, in order.</summary>
    public ImmutableList<(long Index, long Term)> AppliedEntries => Volatile.Read(ref appliedEntries);

    public int FeatureLevel { get; set; } = FeatureLevels.Newest;

    public int RestoreCount { get; private set; }

    /// <summary>Awaited before a snapshot is written, so that a test can delay it.</summary>
    public Func<Task>? BeforeSnapshotWrite { get; set; }

    /// <summary>Awaited before a snapshot is restored, so that a test can delay it.</summary>
    public Func<Task>? BeforeSnapshotRestore { get; set; }

    /// <summary>Called after each entry is applied.</summary>
    public Action<AppliedEntry>? OnApplied { get; set; }

    public string Hash => Convert.ToHexString(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(Values)));

    public void Apply(in AppliedEntry entry)
    {
        var text = Encoding.UTF8.GetString(entry.Payload.ToArray());
        if (text == PoisonPayload)
        {
            throw new InvalidOperationException("this entry cannot be applied");
        }

        var parts = text.Split('=', 2);
        Volatile.Write(ref values, Values.SetItem(parts[0], parts[1]));
        Volatile.Write(ref appliedEntries, AppliedEntries.Add((entry.Index, entry.Term)));
        if (entry.Context is ProposalContext proposal && proposal.Payload == text)
        {
            proposal.MarkApplied(entry.Index, entry.Term);
        }

        OnApplied?.Invoke(entry);
    }

    public ICapturedState Capture() => new CapturedValues(Values, BeforeSnapshotWrite);

    public void Restore(Stream snapshot, long index, long term, Action? verifySnapshot = null)
    {
        BeforeSnapshotRestore?.Invoke().GetAwaiter().GetResult();
        RestoreCount++;
        var restoredValues = JsonSerializer.Deserialize<Dictionary<string, string>>(snapshot) ?? throw new InvalidDataException("the snapshot contains no values");
        verifySnapshot?.Invoke();
        Volatile.Write(ref values, restoredValues.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
