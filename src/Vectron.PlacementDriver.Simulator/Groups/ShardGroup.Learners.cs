using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Models members without a vote, as dragonboat's observers behave. A replica must run in the role in which its group
/// first added it, even after a promotion.
/// </summary>
internal sealed partial class ShardGroup
{
    private readonly HashSet<ulong> addedAsLearners = [];
    private readonly HashSet<ulong> runAsLearners = [];

    /// <summary>The <see cref="Members"/> that have no vote.</summary>
    public ImmutableSortedSet<ulong> Learners { get; private set; } = [];

    private ulong[] VoterIds => Learners.IsEmpty ? memberIds : Array.FindAll(memberIds, id => !Learners.Contains(id));

    /// <summary>Records the role in which a replica runs from now on.</summary>
    /// <returns>Why a real replica would fail in that role; null if it would not.</returns>
    public string? SetRunsAsLearner(ulong nodeId, bool runsAsLearner)
    {
        _ = runsAsLearner ? runAsLearners.Add(nodeId) : runAsLearners.Remove(nodeId);
        return addedAsLearners.Contains(nodeId) && !runsAsLearner ? DescribeWrongRole(nodeId) : null;
    }

    /// <summary>Adds a member without a vote. See <see cref="TryAddMember"/>.</summary>
    public GroupChangeResult TryAddLearner(ulong nodeId, string address, ulong epoch, DateTimeOffset now) =>
        TryAdd(nodeId, address, epoch, isLearner: true, now);

    /// <summary>Gives a learner its vote, even if that is unsafe. Fails if the group cannot commit.</summary>
    public GroupChangeResult TryPromote(ulong nodeId, ulong epoch, DateTimeOffset now)
    {
        if (!CanCommit || !Learners.Contains(nodeId))
        {
            return new(IsCommitted: false);
        }

        var isEmpty = WriteCount > 0 && replicas.GetValueOrDefault(nodeId) is not { HasEverHadCopy: true };
        var problem = isEmpty || WasKnownDown(nodeId, GetRequestTime(epoch, now))
            ? $"shard {shardId} promoted learner {nodeId}, which was down or had no copy"
            : null;
        Learners = Learners.Remove(nodeId);
        OnMembershipChanged(now);
        return new(IsCommitted: true, problem);
    }

    // Returns the problem if the replica runs in the other role.
    private string? RecordRole(ulong nodeId, bool isLearner)
    {
        if (isLearner)
        {
            Learners = Learners.Add(nodeId);
            addedAsLearners.Add(nodeId);
        }

        return isLearner == runAsLearners.Contains(nodeId) ? null : DescribeWrongRole(nodeId);
    }

    private string DescribeWrongRole(ulong nodeId) => addedAsLearners.Contains(nodeId)
        ? $"shard {shardId} added {nodeId} as a learner, which runs as a voter: a real worker would panic"
        : $"shard {shardId} added {nodeId} as a voter, which runs as a learner: a real one would never vote";
}
