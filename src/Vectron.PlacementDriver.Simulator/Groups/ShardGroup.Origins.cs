using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Simulates how a group takes over keys from its origin groups in a split or merge. The group copies the origins' data
/// in its key range, and keeps copying new writes. The takeover is complete once the origins are sealed and their last
/// entries are copied.
/// </summary>
internal sealed partial class ShardGroup
{
    // For each origin, the number of its writes that this group has already copied or skipped.
    private readonly Dictionary<ShardGroup, int> copyPositionByOrigin = [];
    private readonly List<ShardGroup> successors = [];
    private ImmutableArray<ShardGroup> origins = [];
    private KeyRange range;

    // When the simulated first copy of the origins' data is finished; null until copying starts.
    private DateTimeOffset? initialCopyEndsAt;

    // The number of writes that came from clients, and were not copied from an origin.
    private int directWriteCount;

    private bool wasDeletedAsSuperseded;

    // A member deleted its replica while the group held only copies. The group then stays redundant, even if a later
    // split or merge supersedes its origins.
    private bool wasAbandoned;

    /// <summary>The epoch at which the group stopped accepting writes; 0 while it accepts them.</summary>
    public ulong SealedEpoch { get; private set; }

    /// <summary>
    /// Whether the group's data can be deleted safely. This is true if the group is superseded, which means that it is
    /// sealed and its successors have all its data. It is also true if the group holds only copies of data that its
    /// origins still have.
    /// </summary>
    public bool IsRedundant => wasAbandoned || IsSuperseded || HoldsOnlyCopies;

    private bool HoldsOnlyCopies =>
        !origins.IsEmpty && directWriteCount == 0 && origins.All(origin => !origin.wasDeletedAsSuperseded);

    private bool IsSuperseded
    {
        get
        {
            if (SealedEpoch == 0)
            {
                return false;
            }

            var caughtUpSuccessors = successors.FindAll(successor => successor.HasCopiedAllEntriesOf(this));
            return log.TrueForAll(entry => caughtUpSuccessors.Exists(successor => successor.range.Contains(entry.Key)));
        }
    }

    /// <summary>Sets the groups whose keys a new group takes over.</summary>
    public void SetOrigins(ImmutableArray<ShardGroup> originGroups, KeyRange keyRange)
    {
        if (!origins.IsEmpty || originGroups.IsEmpty)
        {
            return;
        }

        (origins, range) = (originGroups, keyRange);
        foreach (var origin in originGroups)
        {
            copyPositionByOrigin[origin] = 0;
            origin.successors.Add(this);
        }
    }

    /// <summary>Seals the group, or unseals it if the given epoch is 0. Returns false without a quorum.</summary>
    public bool TrySeal(ulong epoch)
    {
        if (!CanCommit)
        {
            return false;
        }

        SealedEpoch = epoch;
        return true;
    }

    /// <summary>Copies new entries and returns whether the group has everything that an origin holds in its key range.</summary>
    public bool CatchUpWithOrigin(ShardGroup origin, DateTimeOffset now)
    {
        CopyFromOrigins(now);
        return HasCopiedAllEntriesOf(origin);
    }

    /// <summary>
    /// Records that a worker deleted its replica as instructed. If the worker was a member of this group, the deletion
    /// decides the outcome of the split or merge. If this group is a superseded origin, its successors are needed from
    /// now on. If this group is an unused successor, it is abandoned, and its origins are still needed.
    /// </summary>
    public void RecordReplicaDeleted(ulong workerId)
    {
        if (!Members.ContainsKey(workerId))
        {
            return;
        }

        wasDeletedAsSuperseded |= IsSuperseded;
        wasAbandoned |= !wasDeletedAsSuperseded && IsRedundant;
    }

    // False until copying has started, even if the origin is empty.
    private bool HasCopiedAllEntriesOf(ShardGroup origin) =>
        copyPositionByOrigin.TryGetValue(origin, out var position)
        && position == origin.log.Count
        && initialCopyEndsAt is not null;

    private void CopyFromOrigins(DateTimeOffset now)
    {
        if (origins.IsEmpty || !CanCommit)
        {
            return;
        }

        initialCopyEndsAt ??= now + timings.CatchUpTime;
        foreach (var origin in origins.Where(origin => now >= initialCopyEndsAt && origin.CanCommit))
        {
            foreach (var entry in origin.log.Skip(copyPositionByOrigin[origin]).Where(entry => range.Contains(entry.Key)))
            {
                Append(entry);
            }

            copyPositionByOrigin[origin] = origin.log.Count;
        }
    }
}
