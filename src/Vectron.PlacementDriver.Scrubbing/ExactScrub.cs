using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Compares copies whose whole contents are at hand, as in a scenario of the simulator. The vote is that of a real
/// scrub, but the sample misses nothing, and no index is checked.
/// </summary>
/// <param name="readCopy">
/// Takes a shard and a worker, and returns a number for the value of each vector; null if the copy does not answer.
/// </param>
public sealed class ExactScrub(Func<ulong, ulong, IReadOnlyDictionary<string, int>?> readCopy)
{
    /// <summary>Returns the outcome for some shards, and the request that tells the driver of it.</summary>
    public (ScrubOutcome Outcome, RecordScrubRequest Record) Run(IEnumerable<ShardCopies> shards)
    {
        ShardOutcome[] outcomes = [.. shards.Select(Compare)];
        var record = new RecordScrubRequest { Shards = { outcomes.Select(outcome => outcome.ToRecord()) } };
        return (ScrubOutcome.Of(dryRun: false, outcomes), record);
    }

    internal ShardOutcome Compare(ShardCopies shard)
    {
        CopyCheck[] checks = [.. shard.Copies.Select(copy => new CopyCheck(shard.ShardId, copy))];
        var comparison = new ShardComparison(shard, checks);
        var contents = comparison.Voters.Select(voter => Sample(shard.ShardId, voter)).ToArray();
        var ids = comparison.GetIdsToRead(comparison.Voters.SelectMany(voter => voter.FoundIds));
        var tally = comparison.Vote(ids.Select(Read));
        foreach (var check in checks.Where(check => check is { Copy.SearchOnly: true, Failure: null }))
        {
            CheckSearchOnly(shard.ShardId, check, comparison.Voters);
        }

        return comparison.CreateOutcome(tally);

        VectorReading Read(string id) =>
            VectorReading.Of(id, comparison.Voters, Array.ConvertAll(contents, values => FindValue(values, id)));
    }

    private static int? FindValue(IReadOnlyDictionary<string, int>? values, string id) =>
        values is not null && values.TryGetValue(id, out var value) ? value : null;

    // Like a real scrub, this looks only for the ids that the best replica has.
    private void CheckSearchOnly(ulong shardId, CopyCheck check, IEnumerable<CopyCheck> voters)
    {
        var best = voters.Where(voter => voter.Failure is null)
            .MinBy(voter => voter.Findings.Missing.Count + voter.Findings.Stale.Count);
        if (best is null || readCopy(shardId, check.Copy.WorkerId) is not { } values)
        {
            check.RecordFailure("it does not answer, or no replica does");
            return;
        }

        var sampled = best.FoundIds.Count;
        check.Findings = new() { Sampled = sampled, Correct = best.FoundIds.Count(values.ContainsKey) };
        check.Findings.Missing.AddRange(best.FoundIds.Where(id => !values.ContainsKey(id)));
    }

    private IReadOnlyDictionary<string, int>? Sample(ulong shardId, CopyCheck voter)
    {
        var values = readCopy(shardId, voter.Copy.WorkerId);
        if (values is null)
        {
            voter.RecordFailure("it does not answer");
        }
        else if (voter.Failure is null)
        {
            voter.FoundIds.UnionWith(values.Keys);
        }

        return values;
    }
}
