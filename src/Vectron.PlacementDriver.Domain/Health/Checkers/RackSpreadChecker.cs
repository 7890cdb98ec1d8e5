using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Spreads shards whose replicas share a rack although another rack could take a replica.</summary>
internal sealed class RackSpreadChecker : SpreadChecker
{
    public override string Name => "rack-spread";

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        Sentence.Of($"{Topology.CountMaxColocated(snapshot, tally.Shard).InRack} replicas in one rack");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.Shards(shardIds, "has", "have")} too many replicas in one rack",
        "add workers to the other racks; former members of a shard cannot rejoin it");

    // With one rack per zone, ZoneSpreadChecker finds the same shards.
    protected override bool HasEnoughLocations(Topology workers) => workers.Racks > workers.Zones;

    protected override bool IsCrowded(Shard shard, Topology workers, (int InZone, int InRack) colocated) => colocated.InRack > 1;

    protected override (int InZone, int InRack) LimitFor((int InZone, int InRack) neighbours) => neighbours;

    protected override CodedMessage Explain(Shard shard, WorkerLocation place, (int InZone, int InRack) neighbours) =>
        MessageCode.PlanCrowdedRack.With(shard.Id, neighbours.InRack + 1, place.Rack);
}
