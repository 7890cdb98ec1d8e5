using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>
/// Moves replicas off a host that has more than its even share of a shard's replicas. Also reports a shard that would
/// stop with one host, although no move can help. A cluster that lies wholly on one host gets no finding.
/// </summary>
internal sealed class HostSpreadChecker : SpreadChecker
{
    private const int HostsToSurviveFailure = 3;

    public override CheckDefinition Definition => Checks.HostSpread;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        DependsOnOneHost(context, tally.Shard) || base.IsViolated(context, tally);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"{CountInFullestDomain(snapshot, tally.Shard)} replicas on one host");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var example = snapshot.Shards[shardIds[0]];
        var fullestHost = example.Replicas
            .GroupBy(id => HostName.Of(snapshot.Workers[id]), StringComparer.Ordinal)
            .MaxBy(host => host.Count())!;
        var wouldAllStop = shardIds.All(id => DependsOnOneHost(context, snapshot.Shards[id]));
        var risk = wouldAllStop ? ", and would stop if that host failed" : "";
        var advice = context.GetMatchingWorkers(example).Known.HostCount < HostsToSurviveFailure
            ? "add workers on a third host"
            : context.Advice.AppendLimitOnReturns(shardIds, "add workers on the other hosts");
        return ShardsHave(
            Severity.Warning,
            shardIds,
            $"too many replicas on one host, such as {QuotedText.Of(fullestHost.Key)}{risk}",
            context.Advice.ForNewWorkers(shardIds, advice));
    }

    protected override bool HasEnoughLocations(Topology topology) => topology.HasSharedHost && topology.HostCount > 1;

    protected override int CountInFullestDomain(PlacementSnapshot snapshot, Shard shard) =>
        Topology.CountMaxOnHost(snapshot, shard);

    protected override int CountInDomain(Worker worker, Neighbours neighbours) => neighbours.OnHost + 1;

    protected override bool IsCrowded(Shard shard, Topology topology, int replicaCount) =>
        replicaCount > GetEvenShare(shard, topology.HostCount);

    protected override Neighbours GetExclusiveLimit(Neighbours neighbours) => neighbours;

    protected override CodedMessage DescribeMoveReason(Shard shard, Worker source, int replicaCount) =>
        MessageCode.PlanCrowdedHost.With(shard.Id, replicaCount, HostName.Of(source));

    // Whether a host has several of the replicas, and the rest are no majority.
    private bool DependsOnOneHost(HealthContext context, Shard shard) =>
        CountSharingDomain(context, shard) is > 0 and var count && 2 * count >= shard.Replicas.Length;
}
