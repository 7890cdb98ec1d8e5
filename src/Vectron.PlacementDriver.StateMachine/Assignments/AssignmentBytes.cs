using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>
/// Running totals of the assignment lists' sizes, so that no command has to scan a list. They follow from the shards,
/// and are not stored.
/// </summary>
/// <remarks>
/// A total has each entry's true bytes, with its leader, its epoch and its flags at their longest. So an election or a
/// restore changes nothing. The fields that only a few shards have at a time are left to the limit's reserve.
/// </remarks>
/// <param name="ByWorker">The bytes of each list, by worker id. A worker without shards may be missing.</param>
/// <param name="OfSearchOnly">An upper bound for the list that all search-only workers get.</param>
internal sealed record AssignmentBytes(ImmutableSortedDictionary<ulong, long> ByWorker, long OfSearchOnly)
{
    private const int EpochDigits = 10;

    // An entry without any of its values, and the comma that follows it.
    private const string EmptyEntry = """
        {"shard_info":{"shard_id":,"collection":"","key_range_start":,"key_range_end":,"replicas":[],"leader_id":,
        """ + """
        "epoch":,"dimension":,"distance":"","bootstrapped":false,"bootstrap_members":[]},"initial_members":{},
        """ + """
        "bootstrap":false},
        """;

    private const string NodeIdField = ",\"node_id\":";

    // The quotes, the colon and the comma of a member's address.
    private const int AddressFrameBytes = 6;

    /// <summary>The totals of a state without shards.</summary>
    public static AssignmentBytes None { get; } = new(ImmutableSortedDictionary<ulong, long>.Empty, OfSearchOnly: 0);

    /// <summary>Measures the lists of a whole state.</summary>
    public static AssignmentBytes Of(PlacementSnapshot state) => None.Add(state, state.Shards.Values, sign: 1);

    /// <summary>The size of a shard in the list of a host that has no node id of its own.</summary>
    public static long MeasureEntry(IPlacementState state, Shard shard)
    {
        long bytes = EmptyEntry.Length + EpochDigits
            + CountDigits(shard.Id)
            + AssignmentListSize.CountJsonBytes(shard.Collection)
            + CountDigits(shard.Range.Start)
            + CountDigits(shard.Range.End)
            + CountDigits((ulong)shard.Dimension)
            + DistanceName.Of(shard.Distance).Length;
        foreach (var id in shard.BootstrapMembers)
        {
            bytes += CountDigits(id) + 1;
        }

        var leaderDigits = 0;
        foreach (var id in shard.Replicas)
        {
            var digits = CountDigits(shard.GetNodeId(id));
            leaderDigits = Math.Max(leaderDigits, digits);
            bytes += (2 * digits) + 1 + AddressFrameBytes + (state.FindRaftAddress(id)?.Length ?? 0);
        }

        return bytes + leaderDigits;
    }

    /// <summary>The bytes that a host's own node id adds to its entry.</summary>
    public static long MeasureNodeId(ulong nodeId) => NodeIdField.Length + CountDigits(nodeId);

    /// <summary>Whether a change of a shard may change the size of an entry, or the lists that have it.</summary>
    public static bool IsAffected(Shard before, Shard after) =>
        before.Replicas != after.Replicas
        || before.Nodes != after.Nodes
        || before.BootstrapMembers != after.BootstrapMembers
        || before.JoiningWorkerId != after.JoiningWorkerId
        || before.LeavingWorkerId != after.LeavingWorkerId;

    /// <summary>Adds the entries of some shards to the totals, or with a sign of -1 takes them off.</summary>
    public AssignmentBytes Add(IPlacementState state, IEnumerable<Shard> shards, int sign)
    {
        var byWorker = ByWorker.ToBuilder();
        var ofSearchOnly = OfSearchOnly;
        foreach (var shard in shards)
        {
            ofSearchOnly += sign * AssignmentListSize.EstimateSearchOnlyEntry(shard.Collection, shard.Replicas);
            var entryBytes = MeasureEntry(state, shard);
            foreach (var hostId in shard.Hosts)
            {
                var bytes = entryBytes + (shard.FindNode(hostId) is { } node ? MeasureNodeId(node.Id) : 0);
                byWorker[hostId] = byWorker.GetValueOrDefault(hostId) + (sign * bytes);
            }
        }

        return new(byWorker.ToImmutable(), ofSearchOnly);
    }

    /// <summary>The length of a number in a list.</summary>
    public static int CountDigits(ulong number)
    {
        Span<byte> text = stackalloc byte[20];
        _ = number.TryFormat(text, out var length, provider: CultureInfo.InvariantCulture);
        return length;
    }
}
