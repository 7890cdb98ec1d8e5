using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Knows what scrubs and counts have shown of the writes that a storm made copies lose.</summary>
internal sealed class DamageEvidence(StormRun storm)
{
    // Counts can be compared only at equal indexes, so only while no write comes between the members' heartbeats.
    private const int QuietSeconds = 6;

    // The driver waits half a minute for a difference to last.
    private const int SecondsToShowDifference = 60;

    private readonly Dictionary<(ulong ShardId, ulong WorkerId), (string Witness, TimeSpan At)> shown = [];
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), TimeSpan> outvotedAt = [];
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), int> secondsWithOtherCount = [];
    private readonly Dictionary<ulong, (int WriteCount, int Seconds)> quietByShard = [];
    private int seenLossCount;

    public bool WasAnyCopyDamaged { get; private set; }

    /// <summary>Names what has shown a copy's loss, long enough ago for the driver to act; else null.</summary>
    public string? FindWitness(ulong shardId, ulong workerId) =>
        shown.TryGetValue((shardId, workerId), out var found) && storm.Now - found.At > StormRun.NoticeTime
            ? found.Witness
            : null;

    /// <summary>Whether a majority had shown the loss, so that the driver could tell which copy is wrong.</summary>
    public bool WasOutvoted(ulong shardId, ulong workerId) =>
        outvotedAt.TryGetValue((shardId, workerId), out var at) && storm.Now - at > StormRun.NoticeTime;

    /// <summary>A restored driver has lost what it was shown.</summary>
    public void Forget()
    {
        shown.Clear();
        outvotedAt.Clear();
        secondsWithOtherCount.Clear();
        storm.Run.SeenLosses.Clear();
        seenLossCount = 0;
    }

    public void Look()
    {
        if (storm.Run.SeenLosses.Count != seenLossCount)
        {
            seenLossCount = storm.Run.SeenLosses.Count;
            foreach (var loss in storm.Run.SeenLosses)
            {
                shown.TryAdd((loss.ShardId, loss.WorkerId), ("a scrub", storm.Now));
            }
        }

        foreach (var copy in storm.Run.OutvotedCopies)
        {
            outvotedAt.TryAdd(copy, storm.Now);
        }

        storm.Run.OutvotedCopies.Clear();
        foreach (var shard in storm.ActiveShards.Where(shard => storm.Groups.WasDamaged(shard.Id)))
        {
            WasAnyCopyDamaged = true;
            if (CountQuietSeconds(shard.Id) >= QuietSeconds && storm.Absences.DriverOutAt != storm.Now)
            {
                CompareCounts(shard);
            }
        }

        // A copy that was replaced, or that later writes have mended, starts anew.
        foreach (var copy in shown.Keys.Where(copy => storm.Groups.GetCopy(copy.ShardId, copy.WorkerId).IsWhole))
        {
            shown.Remove(copy);
            outvotedAt.Remove(copy);
            secondsWithOtherCount.Remove(copy);
            storm.Run.SeenLosses.RemoveWhere(loss => (loss.ShardId, loss.WorkerId) == copy);
        }
    }

    private int CountQuietSeconds(ulong shardId)
    {
        var writeCount = storm.Groups.GetWriteCount(shardId);
        var last = quietByShard.GetValueOrDefault(shardId);
        quietByShard[shardId] = (writeCount, last.WriteCount == writeCount ? last.Seconds + 1 : 0);
        return quietByShard[shardId].Seconds;
    }

    private void CompareCounts(Shard shard)
    {
        var reporting = shard.Replicas
            .Where(id => storm.FindProcess(id) is { Worker.Profile.ReportsCounts: true })
            .Where(id => !storm.Absences.OutSince.ContainsKey(id) && storm.Groups.GetCopy(shard.Id, id).IsLive)
            .ToLookup(id => storm.Groups.GetCopy(shard.Id, id).IsWhole);

        // A copy that was filled beside a damaged one may be its clone, so it is no witness.
        if (reporting[true].Count(id => storm.State.GetReplica(shard, id).IsCredible) <= shard.Replicas.Length / 2)
        {
            return;
        }

        var rightCount = storm.Groups.CountVectors(shard.Id, reporting[true].First());
        foreach (var copy in reporting[false].Select(id => (shard.Id, id)).Where(each => !outvotedAt.ContainsKey(each)))
        {
            var differs = storm.Groups.CountVectors(shard.Id, copy.id) != rightCount;
            secondsWithOtherCount[copy] = differs ? secondsWithOtherCount.GetValueOrDefault(copy) + 1 : 0;
            if (secondsWithOtherCount[copy] >= SecondsToShowDifference)
            {
                shown.TryAdd(copy, ("counts", storm.Now));
                outvotedAt[copy] = storm.Now;
            }
        }
    }
}
