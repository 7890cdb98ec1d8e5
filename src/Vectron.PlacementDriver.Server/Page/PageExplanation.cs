using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Explains in words why a shard is where it is, how healthy it is and what it waits for.</summary>
/// <param name="Id">The shard.</param>
/// <param name="Revision">The revision of the state that this is based on.</param>
/// <param name="Summary">The shard's health, in one sentence.</param>
/// <param name="Sentences">The sentences that the <c>explain</c> command prints.</param>
/// <param name="Decisions">What each decider says about the worker in question; empty if no worker was given.</param>
/// <param name="Replicas">The shard's replicas.</param>
internal sealed record PageExplanation(
    ulong Id,
    long Revision,
    string Summary,
    IReadOnlyList<string> Sentences,
    IReadOnlyList<PageDecision> Decisions,
    IReadOnlyList<PageReplica> Replicas)
{
    /// <summary>Explains a shard of a state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="candidate">A worker, to explain why the shard is or is not on that worker; null for none.</param>
    public static PageExplanation Of(PlacementSnapshot state, Shard shard, Worker? candidate)
    {
        var answer = Explainer.Explain(state, shard, candidate);
        return new PageExplanation(
            shard.Id,
            state.Revision,
            Summarize(shard, ShardTally.Of(state, shard)),
            answer.Sentences,
            [.. answer.Decisions.Select(PageDecision.Of)],
            [.. shard.Replicas.Select((worker, i) => Describe(state, shard, worker, i))]);
    }

    private static string Summarize(Shard shard, ShardTally tally) => shard.Retiring
        ? $"Retiring: {shard.ReleasedBy.Length} of {shard.Replicas.Length} workers have dropped it."
        : tally.Health switch
        {
            ShardHealth.Full => $"Serving with full redundancy: {tally.Describe()}.",
            ShardHealth.Reduced => $"Serving with reduced redundancy: {tally.Describe()}.",
            ShardHealth.NoMajority => $"Writes fail: only {tally.Live} of {shard.Replicas.Length} replicas are live.",
            _ => "Unavailable: no replica is live.",
        };

    private static PageReplica Describe(PlacementSnapshot state, Shard shard, ulong id, int position)
    {
        var worker = state.Workers.GetValueOrDefault(id);
        var place = worker?.Location is { } location ? string.Join(" / ", new[] { location.Region, location.Zone, location.Rack }.Where(part => part.Length > 0)) : "";
        return new PageReplica(
            id,
            worker?.GrpcAddress ?? "",
            place,
            HealthNames.Of(HealthOf.Replica(state, shard, id)),
            HealthNames.Of(HealthOf.Copy(state, shard, id)),
            id == shard.LeaderId,
            position < shard.LeaderViews.Length ? shard.LeaderViews[position] : 0,
            shard.BootstrapMembers.Contains(id));
    }
}
