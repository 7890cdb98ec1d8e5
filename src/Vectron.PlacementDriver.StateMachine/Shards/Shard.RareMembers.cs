using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.StateMachine.Shards;

// The members that most shards never set are kept in a separate object, which those shards share. That more than halves
// the size of a shard. Size matters because each change copies the shard, and the collector then moves the copy twice.
public sealed partial record Shard
{
    private RareMembers Rare
    {
        get;
        init => field = value == RareMembers.None ? RareMembers.None : value;
    } = RareMembers.None;

    // Shard documents these members.
    private sealed record RareMembers
    {
        public static RareMembers None { get; } = new();

        public ulong PreferredLeaderId { get; init; }

        public bool? Leaderless { get; init; }

        public ImmutableArray<ulong> Origins { get; init; } = [];

        public ulong ReshapeId { get; init; }

        public bool Sealed { get; init; }

        public long ReshapeFailedUnixMs { get; init; }

        public bool Retiring { get; init; }

        public long RetiringSinceUnixMs { get; init; }

        public ImmutableArray<ulong> ReleasedBy { get; init; } = [];

        public ShardMove? Move { get; init; }

        public Membership? Published { get; init; }

        public ImmutableArray<ulong>? PlacedByHand { get; init; }

        public Copies.Surplus? Surplus { get; init; }

        public ImmutableArray<ulong>? CompleteCopies { get; init; }

        public ImmutableArray<ulong>? ProvenCopies { get; init; }

        public ImmutableArray<ulong>? Newcomers { get; init; }

        public ImmutableArray<ulong>? MarkedCopies { get; init; }

        public ImmutableArray<Copies.MissingVector>? MissingVectors { get; init; }

        public ImmutableArray<ulong>? PoorIndexes { get; init; }

        public ImmutableArray<Copies.MissedVector>? MissedVectors { get; init; }

        public ImmutableArray<ulong>? MembersLackingWrites { get; init; }

        public ulong? LastWriteIndex { get; init; }

        public long? UnwrittenAtUnixMs { get; init; }

        public ImmutableArray<ulong>? SearchCopies { get; init; }

        public long? SearchCopiesDueUnixMs { get; init; }

        public long? CopyFailedUnixMs { get; init; }

        public ReportedGroup? Reported { get; init; }

        public ulong? NamedLeaderId { get; init; }

        public ulong? ClaimedById { get; init; }

        public ImmutableArray<ulong>? ReportedEpochs { get; init; }

        public ImmutableArray<ReplicaNode>? Nodes { get; init; }

        public bool? IsGroupUnverified { get; init; }

        public bool? IsSurplusFromMove { get; init; }

        public Repairs.CopyRepair? Repair { get; init; }

        public long? RepairedUnixMs { get; init; }

        public ImmutableArray<ulong>? DisputedCopies { get; init; }

        public Copies.CountDifference? CountDifference { get; init; }

        public ulong? LearnerId { get; init; }

        public ImmutableArray<ulong>? StartedAsLearners { get; init; }
    }
}
