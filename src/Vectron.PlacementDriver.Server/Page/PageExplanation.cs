using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A human-readable explanation of a shard's placement, its health and what it is waiting for.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="Revision">The revision of the state that the explanation is based on.</param>
/// <param name="Summary">The shard's health, in one sentence.</param>
/// <param name="Sentences">The sentences that the <c>explain</c> command prints.</param>
/// <param name="Commands">The commands in those sentences that can be copied.</param>
/// <param name="Decisions">Each decider's verdict on the requested worker; empty if no worker was given.</param>
/// <param name="Replicas">The shard's replicas.</param>
internal sealed record PageExplanation(
    ulong Id,
    long Revision,
    string Summary,
    IReadOnlyList<string> Sentences,
    IReadOnlyList<string> Commands,
    IReadOnlyList<PageDecision> Decisions,
    IReadOnlyList<PageReplica> Replicas)
{
    /// <summary>Builds the explanation of a shard.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="candidate">If not null, the explanation also says why the shard is or is not on this worker.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static PageExplanation Of(PlacementSnapshot state, Shard shard, Worker? candidate, CancellationToken cancellationToken)
    {
        var explanation = ShardExplainer.Explain(state, shard, candidate, cancellationToken);
        var tally = ShardTally.Of(state, shard);
        return new PageExplanation(
            shard.Id,
            state.Revision,
            Summarize(shard, tally),
            explanation.Sentences,
            explanation.Commands,
            [.. explanation.Decisions.Select(PageDecision.Of)],
            [.. shard.Replicas.Select(workerId => DescribeReplica(state, tally, workerId))]);
    }

    private static string Summarize(Shard shard, ShardTally replicaCounts)
    {
        if (shard.Retiring)
        {
            return $"Retiring: dropped by {shard.ReleasedBy.Length} of {shard.Replicas.Length} workers.";
        }

        if (shard.IsForming)
        {
            return $"Forming: it copies from shard {string.Join(" and ", shard.Origins)}, and gets no requests yet.";
        }

        return replicaCounts.Health switch
        {
            ShardHealth.Full => $"Serving with full redundancy: {replicaCounts.Describe()}.",
            ShardHealth.Reduced => $"Serving with reduced redundancy: {replicaCounts.Describe()}.",
            ShardHealth.NoMajority =>
                $"No majority: too few replicas are live ({replicaCounts.LiveCount} of {shard.VoterCount}).",
            _ => "Unavailable: no replica is live.",
        };
    }

    private static PageReplica DescribeReplica(PlacementSnapshot state, ShardTally tally, ulong workerId)
    {
        var replica = state.GetReplica(tally.Shard, workerId);
        return new PageReplica(
            Worker: workerId,
            Address: replica.Worker?.GrpcAddress ?? "",
            Place: DescribeLocation(replica.Worker),
            Health: HealthNames.OfReplica(replica),
            Copy: HealthNames.Of(replica.Copy),
            Leads: tally.HasLeader && workerId == tally.Shard.LeaderId,
            Names: replica.LeaderView, // The id of the leader that the replica names.
            Founder: replica.IsInitialMember);
    }

    private static string DescribeLocation(Worker? worker)
    {
        if (worker?.Location is not { } location)
        {
            return "";
        }

        string[] places = [location.Region, location.Zone, location.Rack];
        return string.Join(" / ", places.Where(place => place.Length > 0));
    }
}
