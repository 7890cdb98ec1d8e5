using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Moves a replica to another rack if it shares a rack with other replicas of its shard.</summary>
internal sealed class RackSpreadChecker : SpreadChecker
{
    public override CheckDefinition Definition => Checks.RackSpread;

    protected override bool IsEmptierRackEnough => true;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"{Topology.CountMaxColocated(snapshot, tally.Shard).InRack} replicas in one rack");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} too many replicas in one rack",
        context.Advice.PrependRemedyIfUnmovable(
            shardIds, "add workers to the other racks; former members cannot rejoin a shard"));

    // If each zone has only one rack, this check is skipped, because it would only duplicate ZoneSpreadChecker.
    protected override bool HasEnoughLocations(Topology topology) => topology.RackCount > topology.ZoneCount;

    protected override bool IsCrowded(Shard shard, Topology topology, int replicasInZone, int replicasInRack) =>
        replicasInRack > 1;

    protected override CodedMessage DescribeMoveReason(
        Shard shard, WorkerLocation location, (int InZone, int InRack) neighbours)
    {
        var replicasInRack = neighbours.InRack + 1;
        return MessageCode.PlanCrowdedRack.With(shard.Id, replicasInRack, location.Rack);
    }
}
