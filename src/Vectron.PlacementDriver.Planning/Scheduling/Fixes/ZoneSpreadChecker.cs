using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>
/// Moves replicas out of a zone that holds more than its even share of a shard's replicas.
/// </summary>
internal sealed class ZoneSpreadChecker : SpreadChecker
{
    public override CheckDefinition Definition => Checks.ZoneSpread;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"{CountInFullestDomain(snapshot, tally.Shard)} replicas in one zone");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var shardsAtRisk = shardIds.Count(id => !Topology.SurvivesAnyZoneFailure(snapshot, snapshot.Shards[id]));
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "has", "have")} too many replicas in one zone"
                + DescribeRisk(shardsAtRisk, shardIds.Count),
            context.Advice.ForNewWorkers(
                shardIds, context.Advice.AppendLimitOnReturns(shardIds, "add workers to the other zones")));
    }

    protected override bool HasEnoughLocations(Topology topology) => topology.ZoneCount > 1;

    protected override int CountInFullestDomain(PlacementSnapshot snapshot, Shard shard) =>
        Topology.CountMaxColocated(snapshot, shard).InZone;

    protected override int CountInDomain(Worker worker, Neighbours neighbours) => neighbours.InZone + 1;

    protected override bool IsCrowded(Shard shard, Topology topology, int replicaCount) =>
        replicaCount > GetEvenShare(shard, topology.ZoneCount);

    protected override Neighbours GetExclusiveLimit(Neighbours neighbours) =>
        neighbours with { InRack = 0, OnHost = 0 };

    protected override CodedMessage DescribeMoveReason(Shard shard, Worker source, int replicaCount) =>
        MessageCode.PlanCrowdedZone.With(shard.Id, replicaCount, source.Location.Zone);

    private static string DescribeRisk(int shardsAtRisk, int shardCount)
    {
        if (shardsAtRisk == 0)
        {
            return "";
        }

        return shardsAtRisk == shardCount
            ? " and would stop if that zone failed"
            : InvariantText.Of($"; {shardsAtRisk} of them would stop if that zone failed");
    }
}
