using System.Buffers;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A minimal replicated state: keys and values, set by entries of the form <c>key=value</c>.</summary>
internal sealed class KeyValueState : IReplicatedState
{
    public const string Poison = "poison";

    private ImmutableSortedDictionary<string, string> values = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
    private ImmutableList<(long Index, long Term)> applied = [];

    public ImmutableSortedDictionary<string, string> Values => Volatile.Read(ref values);

    /// <summary>The index and term of every entry applied since the node started, in order.</summary>
    public ImmutableList<(long Index, long Term)> Applied => Volatile.Read(ref applied);

    public int FeatureLevel { get; set; } = FeatureLevels.Newest;

    public int Restores { get; private set; }

    /// <summary>Awaited before a snapshot is written, so that a test can delay it.</summary>
    public Func<Task>? BeforeWrite { get; set; }

    /// <summary>Awaited before a snapshot is restored, so that a test can delay it.</summary>
    public Func<Task>? BeforeRestore { get; set; }

    /// <summary>Called after each entry is applied.</summary>
    public Action<AppliedEntry>? OnApplied { get; set; }

    public string Hash => Convert.ToHexString(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(Values)));

    public void Apply(in AppliedEntry entry)
    {
        var text = Encoding.UTF8.GetString(entry.Payload.ToArray());
        if (text == Poison)
        {
            throw new InvalidOperationException("this entry cannot be applied");
        }

        var parts = text.Split('=', 2);
        Volatile.Write(ref values, Values.SetItem(parts[0], parts[1]));
        Volatile.Write(ref applied, Applied.Add((entry.Index, entry.Term)));
        if (entry.Context is Proposal proposal && proposal.Payload == text)
        {
            proposal.Applied(entry.Index, entry.Term);
        }

        OnApplied?.Invoke(entry);
    }

    public ICapturedState Capture() => new CapturedValues(Values, BeforeWrite);

    public void Restore(Stream snapshot, long index, long term, Action? requireSound = null)
    {
        BeforeRestore?.Invoke().GetAwaiter().GetResult();
        Restores++;
        var read = JsonSerializer.Deserialize<Dictionary<string, string>>(snapshot) ?? throw new InvalidDataException("no values");
        requireSound?.Invoke();
        Volatile.Write(ref values, read.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
