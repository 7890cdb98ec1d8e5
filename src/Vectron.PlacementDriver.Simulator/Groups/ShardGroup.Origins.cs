using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Simulates how a group takes over keys from its origin groups in a split or merge. The group copies the origins' data
/// in its key range, and keeps copying new writes. The takeover is complete once the origins are sealed and their last
/// writes are copied.
/// </summary>
/// <remarks>
/// If A splits into B and C, then A is the origin, and B and C are its successors. For a while, both sides hold the
/// data, so workers may delete either side, but not both. Deleting A completes the split, and deleting B and C abandons
/// it. A successor can become the origin of a later split or merge.
/// </remarks>
internal sealed partial class ShardGroup
{
    // The state of the group as an origin:

    private readonly List<ShardGroup> successors = [];

    // A member deleted its replica after the successors had copied all of the group's data.
    private bool hasHandedOver;

    // The state of the group as a successor:

    // For each origin, the number of its writes that this group has copied or skipped.
    private readonly Dictionary<ShardGroup, int> copyPositionByOrigin = [];
    private ImmutableArray<ShardGroup> origins = [];
    private KeyRange range;

    // When the simulated first copy of the origins' data is finished; null until copying starts.
    private DateTimeOffset? initialCopyEndsAt;

    // A member deleted its replica while the origins still had all of the group's data.
    private bool wasAbandoned;

    /// <summary>The number of writes that came from clients, and were not copied from an origin.</summary>
    public int DirectWriteCount { get; private set; }

    /// <summary>The epoch at which the group stopped accepting writes; 0 while it accepts them.</summary>
    public ulong SealedEpoch { get; private set; }

    /// <summary>
    /// Whether the group's data can be deleted safely. An abandoned group stays redundant, even if a later split or
    /// merge deletes its origins.
    /// </summary>
    public bool IsRedundant => wasAbandoned || SuccessorsHaveAllData || OriginsHaveAllData;

    /// <summary>Whether the group refuses writes.</summary>
    public bool IsSealed => SealedEpoch != 0;

    private bool SuccessorsHaveAllData
    {
        get
        {
            // Until the group is sealed, more data may arrive.
            if (!IsSealed)
            {
                return false;
            }

            var caughtUpSuccessors = successors.FindAll(successor => successor.HasCopiedAllWritesOf(this));
            return writes.TrueForAll(write => IsInRangeOfAny(caughtUpSuccessors, write.Key));
        }
    }

    private bool HasOrigins => !origins.IsEmpty;

    // Whatever this group has copied is still in its origins, until one of them is deleted.
    private bool OriginsHaveAllData => HasOnlyCopiedWrites && !HasAnyOriginHandedOver;

    private bool HasOnlyCopiedWrites => HasOrigins && DirectWriteCount == 0;

    private bool HasAnyOriginHandedOver => origins.Any(origin => origin.hasHandedOver);

    /// <summary>Stops accepting writes. Does nothing if the group cannot commit.</summary>
    public void Seal(ulong epoch)
    {
        if (CanCommit)
        {
            SealedEpoch = epoch;
        }
    }

    /// <summary>Accepts writes again. Does nothing if the group cannot commit.</summary>
    public void Unseal()
    {
        if (IsSealed && CanCommit)
        {
            SealedEpoch = 0;
        }
    }

    /// <summary>Sets the groups whose keys a new group takes over, unless they are already set.</summary>
    public void SetOrigins(ImmutableArray<ShardGroup> originGroups, KeyRange keyRange)
    {
        if (HasOrigins || originGroups.IsEmpty)
        {
            return;
        }

        origins = originGroups;
        range = keyRange;
        foreach (var origin in originGroups)
        {
            copyPositionByOrigin[origin] = 0;
            origin.successors.Add(this);
        }
    }

    /// <summary>Copies the origins' new writes that are in this group's key range.</summary>
    public void CopyFromOrigins(DateTimeOffset now)
    {
        if (!HasOrigins || !CanCommit)
        {
            return;
        }

        initialCopyEndsAt ??= now + timings.CatchUpTime;
        if (now < initialCopyEndsAt.Value)
        {
            return;
        }

        foreach (var origin in origins.Where(origin => origin.CanCommit))
        {
            var newWrites = origin.writes.Skip(copyPositionByOrigin[origin]);
            foreach (var write in newWrites.Where(write => range.Contains(write.Key)))
            {
                AppendWrite(write);
            }

            copyPositionByOrigin[origin] = origin.writes.Count;
        }
    }

    /// <summary>Whether the group has everything that an origin holds in the group's key range.</summary>
    public bool HasCopiedAllWritesOf(ShardGroup origin)
    {
        // Even an empty origin does not count as copied before copying has started.
        var hasStartedCopying = initialCopyEndsAt is not null;
        if (!hasStartedCopying)
        {
            return false;
        }

        return copyPositionByOrigin.TryGetValue(origin, out var position) && position == origin.writes.Count;
    }

    /// <summary>
    /// Records that a worker deleted its replica as instructed. If the worker was a member of this group, the deletion
    /// decides the outcome of the split or merge.
    /// </summary>
    public void RecordReplicaDeleted(ulong nodeId)
    {
        if (!Members.ContainsKey(nodeId))
        {
            return;
        }

        if (hasHandedOver)
        {
            // Another member's deletion has already decided the outcome.
            return;
        }

        if (SuccessorsHaveAllData)
        {
            // This group is an origin, and its successors are needed from now on.
            hasHandedOver = true;
        }
        else if (OriginsHaveAllData)
        {
            // This group is an unused successor, and its origins are still needed.
            wasAbandoned = true;
        }
    }

    private static bool IsInRangeOfAny(List<ShardGroup> groups, ulong key) =>
        groups.Exists(group => group.range.Contains(key));
}
