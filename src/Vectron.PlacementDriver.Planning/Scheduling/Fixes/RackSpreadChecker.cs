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

/// <summary>Moves a replica to another rack if it shares a rack with other replicas of its shard.</summary>
internal sealed class RackSpreadChecker : SpreadChecker
{
    public override CheckDefinition Definition => Checks.RackSpread;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"{CountInFullestDomain(snapshot, tally.Shard)} replicas in one rack");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} too many replicas in one rack",
        context.Advice.ForNewWorkers(
            shardIds, context.Advice.AppendLimitOnReturns(shardIds, "add workers to the other racks")));

    // If each zone has only one rack, this check is skipped, because it would only duplicate ZoneSpreadChecker.
    protected override bool HasEnoughLocations(Topology topology) => topology.RackCount > topology.ZoneCount;

    protected override int CountInFullestDomain(PlacementSnapshot snapshot, Shard shard) =>
        Topology.CountMaxColocated(snapshot, shard).InRack;

    // A worker that names no rack counts as alone in its rack.
    protected override int CountInDomain(Worker worker, Neighbours neighbours) =>
        worker.Location.Rack.Length == 0 ? 1 : neighbours.InRack + 1;

    protected override bool IsCrowded(Shard shard, Topology topology, int replicaCount) => replicaCount > 1;

    protected override Neighbours GetExclusiveLimit(Neighbours neighbours) => neighbours with { OnHost = 0 };

    protected override CodedMessage DescribeMoveReason(Shard shard, Worker source, int replicaCount) =>
        MessageCode.PlanCrowdedRack.With(shard.Id, replicaCount, source.Location.Rack);
}
