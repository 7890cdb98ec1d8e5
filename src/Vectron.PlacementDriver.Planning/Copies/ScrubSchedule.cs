using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Decides which shards to scrub next, and which have gone without a clean scrub for too long.</summary>
public static class ScrubSchedule
{
    /// <summary>How long a shard that can lose vectors unnoticed may go without a clean scrub.</summary>
    public const long OverdueAfterMs = 2 * ScrubTiming.DayMs;

    /// <summary>
    /// Returns the shards that are due, the most urgent first. Among equally urgent shards, the longest wait comes
    /// first. <see cref="ScrubTiming"/> decides when a shard is due, and how urgently.
    /// </summary>
    public static IEnumerable<Shard> FindDue(
        PlacementSnapshot snapshot, long nowUnixMs, int limit, Predicate<Shard>? skips = null) =>
        FindAllDue(snapshot, nowUnixMs, skips)
            .OrderBy(due => (due.Urgency, due.LastVisitUnixMs))
            .Take(limit)
            .Select(due => due.Shard);

    /// <summary>The highest applied index that a replica has reported. A scrub records it, so that later writes show.</summary>
    public static ulong GetAppliedIndex(PlacementSnapshot snapshot, Shard shard) =>
        CopyProof.GetHighestAppliedIndex(snapshot, shard);

    /// <summary>Whether a shard has another copy to compare with.</summary>
    internal static bool HasSeveralCopies(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.Length > 1 || WorkerCopies.FindSearchOnlyWorkers(snapshot, shard.Id).Any();

    /// <summary>How long a shard has gone without a clean scrub, or has existed without one.</summary>
    internal static long GetAgeMs(PlacementSnapshot snapshot, Shard shard)
    {
        var sinceUnixMs = shard.Scrub is { CleanUnixMs: > 0 } scrub
            ? scrub.CleanUnixMs
            : snapshot.Collections[shard.Collection].CreatedUnixMs;
        return snapshot.ClockUnixMs - sinceUnixMs;
    }

    /// <summary>Whether a shard has copies that can differ. With any worker, only a scrub shows that.</summary>
    internal static bool NeedsRegularScrubs(PlacementSnapshot snapshot, Shard shard) =>
        shard is { Bootstrapped: true, Replicas.Length: > 1 }
        && !ShardContents.WasNeverWritten(snapshot, shard);

    private static IEnumerable<DueShard> FindAllDue(PlacementSnapshot snapshot, long nowUnixMs, Predicate<Shard>? skips)
    {
        var hasThresholds = snapshot.Settings.HasSplitLimit || snapshot.Settings.MergeVectors > 0;
        var reshapes = ReshapePlanner.FindNeededReshapes(snapshot, hasThresholds ? LoadMap.Of(snapshot) : LoadMap.None);
        SortedSet<ulong> originIds = [.. ReshapePlanner.FindOriginsToScrub(snapshot, reshapes)];
        foreach (var shard in snapshot.Shards.Values)
        {
            var isSkipped = skips is not null && skips(shard);
            if (isSkipped || !CanBeScrubbed(snapshot, shard))
            {
                continue;
            }

            var urgencyIfDue = originIds.Contains(shard.Id)
                ? ScrubTiming.FindUrgencyBeforeSplit(shard, nowUnixMs)
                : ScrubTiming.FindUrgency(snapshot, shard, nowUnixMs);
            if (urgencyIfDue is { } urgency)
            {
                // A shard that was never visited has waited the longest.
                var lastVisitUnixMs = shard.Scrub?.VisitUnixMs ?? 0;
                yield return new DueShard(shard, urgency, lastVisitUnixMs);
            }
        }
    }

    // A worker holds the reads of a sealed shard.
    private static bool CanBeScrubbed(PlacementSnapshot snapshot, Shard shard) =>
        HealthContext.ShouldCheck(shard)
        && shard is { Bootstrapped: true, Sealed: false }
        && HasSeveralCopies(snapshot, shard);

    private readonly record struct DueShard(Shard Shard, ScrubTiming.Urgency Urgency, long LastVisitUnixMs);
}
