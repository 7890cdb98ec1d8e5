using System.Collections.Concurrent;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>The verdicts of a range of seeds, which are played on all cores.</summary>
internal sealed class StormSeries
{
    private readonly int firstSeed;
    private readonly StormVerdict[] verdicts;

    public StormSeries(int firstSeed, int count)
    {
        this.firstSeed = firstSeed;
        verdicts = new StormVerdict[count];

        // Storms differ much in length, so each core takes one at a time.
        var offsets = Partitioner.Create(Enumerable.Range(0, count), EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(
            offsets,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            offset => verdicts[offset] = Play(firstSeed + offset));
    }

    /// <summary>The seeds that show each breach.</summary>
    public ILookup<Breach, int> SeedsByBreach => verdicts.Index()
        .SelectMany(each => each.Item.Breaches.Keys, (each, breach) => (Seed: firstSeed + each.Index, Breach: breach))
        .OrderBy(each => each.Breach.ToString(), StringComparer.Ordinal)
        .ToLookup(each => each.Breach, each => each.Seed);

    /// <summary>The seeds that show each breach which is no known failure.</summary>
    public IEnumerable<IGrouping<Breach, int>> UnknownBreaches =>
        SeedsByBreach.Where(seeds => !KnownFailures.Contains(seeds.Key));

    /// <summary>What the driver's rules cost in these storms, and how often they needed each excuse.</summary>
    public IEnumerable<string> DescribeTotals() =>
    [
        $"seeds: {firstSeed} to {firstSeed + verdicts.Length - 1}",
        $"seconds in which shards could not commit: {verdicts.Sum(verdict => verdict.StoppedSeconds)}",
        $"failed calls: {verdicts.Sum(verdict => verdict.FailedCalls)}",
        $"short answers: {verdicts.Sum(verdict => verdict.ShortAnswers)}",
        $"replicas copied: {verdicts.Sum(verdict => verdict.CopiedReplicas)}",
        $"seconds until the jobs ended: {verdicts.Sum(verdict => (int)verdict.JobTime.TotalSeconds)}",
        .. Enum.GetValues<Excuse>()
            .Select(excuse => $"seeds that needed {excuse}: {verdicts.Count(each => each.Excuses.Contains(excuse))}"),
        .. SeedsByBreach.Select(seeds => $"seeds that broke {seeds.Key}: {seeds.Count()}"),
    ];

    /// <summary>A table of how often each fault met each phase.</summary>
    public IEnumerable<string> DescribeStrikes()
    {
        var kinds = Enum.GetValues<FaultKind>();
        yield return $"{"",-18}{string.Concat(kinds.Select(kind => $"{kind,17}"))}";
        foreach (var phase in Enum.GetValues<Phase>())
        {
            yield return $"{phase,-18}{string.Concat(kinds.Select(kind => $"{CountStrikes(kind, phase),17}"))}";
        }
    }

    /// <summary>The faults that never met a phase.</summary>
    public IEnumerable<string> FindMissedPhases() =>
        from kind in Enum.GetValues<FaultKind>()
        from phase in Enum.GetValues<Phase>()
        where CountStrikes(kind, phase) == 0
        select $"{kind} in {phase}";

    // The diagnostics of a long run would fill the memory. A seed can be played again to get them.
    private static StormVerdict Play(int seed)
    {
        var verdict = StormRun.Play(StormGenerator.Draw(seed));
        verdict.Diagnostics = "";
        return verdict;
    }

    private int CountStrikes(FaultKind kind, Phase phase) =>
        verdicts.Sum(verdict => verdict.Strikes.Count(strike => strike == (kind, phase)));
}
