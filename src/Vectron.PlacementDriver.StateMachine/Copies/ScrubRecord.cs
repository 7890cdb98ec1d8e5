using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What a shard remembers of its scrubs. Every scrub is a <em>visit</em>, and two kinds are special.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>
/// A <em>comparison</em> read every replica that has its disk, while the members stayed the same. It is clean if it
/// leaves no difference and marks no replica.
/// </item>
/// <item>
/// An <em>empty visit</em> found no vectors in any replica. It proves nothing, because replicas that have lost their
/// search indexes also look empty. It is clean if it leaves no difference, no evidence and no poor index.
/// </item>
/// </list>
/// <code>
///                              comparison     empty visit    other visit
/// VisitRevision, VisitUnixMs   set            set            set
/// ComparedIds, AppliedIndex    set            set            kept
/// CleanUnixMs                  set if clean   set if clean   kept
/// ComparedRevision             set            reset to 0     kept
/// ComparedUnixMs               set            kept           kept
/// </code>
/// Scrubs can overlap. The <em>newest</em> scrub is the one that began last, even if another is recorded after it.
/// A scrub that began before the stored comparison changes neither the Compared values nor AppliedIndex.
/// </remarks>
public sealed record ScrubRecord
{
    /// <summary>The replicas that the newest comparison or empty visit read.</summary>
    public required ImmutableArray<ulong> ComparedIds { get; init; }

    /// <summary>The revision at which the newest comparison began; 0 for none, and after an empty visit.</summary>
    public long ComparedRevision { get; init; }

    /// <summary>The shard's highest applied index when the newest comparison or empty visit began.</summary>
    public ulong AppliedIndex { get; init; }

    /// <summary>When the newest comparison was recorded, by the cluster clock; 0 for never.</summary>
    public long ComparedUnixMs { get; init; }

    /// <summary>The revision at which the newest visit began.</summary>
    public long VisitRevision { get; init; }

    /// <summary>When a visit was last recorded, by the cluster clock.</summary>
    public long VisitUnixMs { get; init; }

    /// <summary>When a clean scrub of either kind was last recorded, by the cluster clock; 0 for never.</summary>
    public long CleanUnixMs { get; init; }

    /// <summary>
    /// The unresolved differences between replicas, at most one for each ordered pair of replicas; null for none.
    /// </summary>
    public ImmutableArray<CopyDifference>? Differences { get; init; }

    /// <summary>
    /// The revision at which the newest of the <see cref="Differences"/> was recorded; null if there are none. Only a
    /// scrub that began at or after this revision can resolve them.
    /// </summary>
    public long? DifferencesRevision { get; init; }

    /// <summary>True if the last recorded visit was an empty visit; otherwise null, never false.</summary>
    [SinceLevel(Level6.EmptiedShards)]
    public bool? WasEmpty { get; init; }

    /// <summary>
    /// What the last empty visit found; null if there was none, or a scrub has checked a copy since. Unlike
    /// <see cref="WasEmpty"/>, it outlasts a visit that found no vector and missed a replica.
    /// </summary>
    [SinceLevel(Level13.MissedIds)]
    public Emptiness? Emptiness { get; init; }

    /// <summary>Whether a comparison that began at or after a revision has read all these replicas.</summary>
    public bool Covers(long sinceRevision, IEnumerable<ulong> workerIds)
    {
        var hasComparison = ComparedRevision > 0;
        return hasComparison && ComparedRevision >= sinceRevision && workerIds.All(ComparedIds.Contains);
    }

    /// <summary>Whether one replica lacks something that another one holds.</summary>
    public bool Lacks(ulong workerId, ulong holderId) => FindDifference(workerId, holderId) is not null;

    /// <summary>Returns the record as if no scrub had read a worker's copy.</summary>
    internal ScrubRecord Without(ulong workerId)
    {
        var differences = (Differences ?? []).RemoveAll(pair => pair.WorkerId == workerId || pair.HolderId == workerId);
        return this with
        {
            ComparedIds = ComparedIds.Remove(workerId),
            Differences = CopyRecords.NullIfEmpty(differences),
            DifferencesRevision = differences.IsEmpty ? null : DifferencesRevision,
        };
    }

    /// <summary>The record that one replica lacks something that another one holds; null if there is none.</summary>
    internal CopyDifference? FindDifference(ulong workerId, ulong holderId)
    {
        foreach (var difference in Differences ?? [])
        {
            if (difference.WorkerId == workerId && difference.HolderId == holderId)
            {
                return difference;
            }
        }

        return null;
    }
}
