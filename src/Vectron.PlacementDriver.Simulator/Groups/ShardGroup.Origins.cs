using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Simulates how a group takes over keys from its origin groups in a split or merge. The group copies the origins' data
/// in its key range, and keeps copying new writes. The takeover is complete once the origins are sealed and their last
/// entries are copied.
/// </summary>
/// <remarks>
/// If A splits into B and C, then A is the origin, and B and C are its successors. For a while, both sides hold the
/// data, so workers may delete either side, but not both. Deleting A completes the split, and deleting B and C abandons
/// it. A successor can become the origin of a later split or merge.
/// </remarks>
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

    // As an origin: a member deleted its replica after the group's successors had copied all of the group's data.
    private bool hasHandedOver;

    // As a successor: a member deleted its replica while the origins still had all of the group's data.
    private bool wasAbandoned;

    /// <summary>The epoch at which the group stopped accepting writes; 0 while it accepts them.</summary>
    public ulong SealedEpoch { get; private set; }

    /// <summary>
    /// Whether the group's data can be deleted safely. An abandoned group stays redundant, even if a later split or
    /// merge deletes its origins.
    /// </summary>
    public bool IsRedundant => wasAbandoned || SuccessorsHaveAllData || OriginsHaveAllData;

    private bool IsSealed => SealedEpoch != 0;

    private bool HasOrigins => !origins.IsEmpty;

    private bool OriginsHaveAllData => HasOrigins && directWriteCount == 0 && !HasAnyOriginHandedOver;

    private bool HasAnyOriginHandedOver => origins.Any(origin => origin.hasHandedOver);

    private bool SuccessorsHaveAllData
    {
        get
        {
            // Until the group is sealed, more data may arrive.
            if (!IsSealed)
            {
                return false;
            }

            var caughtUpSuccessors = successors.FindAll(successor => successor.HasCopiedAllEntriesOf(this));
            return log.TrueForAll(entry => IsInRangeOfAny(caughtUpSuccessors, entry.Key));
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

    /// <summary>Copies new entries and returns whether the group has everything that an origin holds in its key range.</summary>
    public bool TryCatchUpWithOrigin(ShardGroup origin, DateTimeOffset now)
    {
        CopyFromOrigins(now);
        return HasCopiedAllEntriesOf(origin);
    }

    /// <summary>
    /// Records that a worker deleted its replica as instructed. If the worker was a member of this group, the deletion
    /// decides the outcome of the split or merge.
    /// </summary>
    public void RecordReplicaDeleted(ulong workerId)
    {
        if (!Members.ContainsKey(workerId))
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

    private bool HasCopiedAllEntriesOf(ShardGroup origin)
    {
        // Even an empty origin does not count as copied before copying has started.
        var hasStartedCopying = initialCopyEndsAt is not null;
        if (!hasStartedCopying)
        {
            return false;
        }

        return copyPositionByOrigin.TryGetValue(origin, out var position) && position == origin.log.Count;
    }

    private void CopyFromOrigins(DateTimeOffset now)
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
            var newEntries = origin.log.Skip(copyPositionByOrigin[origin]);
            foreach (var entry in newEntries.Where(entry => range.Contains(entry.Key)))
            {
                Append(entry);
            }

            copyPositionByOrigin[origin] = origin.log.Count;
        }
    }
}
