using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Metrics about moves, splits, merges and scheduling pauses. All nodes report the same values.</summary>
internal sealed class SchedulingMetrics
{
    private readonly IReplicationHost replication;

    public SchedulingMetrics(IMeterFactory meters, IReplicationHost replication)
    {
        this.replication = replication;
        var meter = meters.Create(ServerMetrics.MeterName);
        meter.CreateObservableGauge(
            "vectron.pd.moves",
            ObserveMoves,
            unit: "{move}",
            "Replica moves in progress, by kind.");
        meter.CreateObservableGauge(
            "vectron.pd.reshapes",
            ObserveReshapes,
            unit: "{reshape}",
            "Shard splits and merges in progress, by kind.");
        meter.CreateObservableGauge(
            "vectron.pd.scheduling.paused",
            ObservePauses,
            description: "1 while an operator has paused a kind of scheduling, by kind.");
        meter.CreateObservableGauge(
            "vectron.pd.frozen",
            () => replication.Current.Freeze is null ? 0 : 1,
            description: "1 while the cluster is frozen because its state may be out of date.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.hot",
            () => LoadMap.Of(replication.Current).CountHotShards(),
            unit: "{shard}",
            "Shards with many times the mean query rate.");
    }

    private IEnumerable<Measurement<int>> ObserveMoves()
    {
        var state = replication.Current;
        var counts = new int[Enum.GetValues<MoveKind>().Length];
        foreach (var id in state.MovingShards)
        {
            var move = state.Shards[id].Move!;
            counts[(int)move.Kind]++;
        }

        return Enum.GetValues<MoveKind>().Select(kind => CreateMeasurement(counts[(int)kind], MoveName.Of(kind)));
    }

    private IEnumerable<Measurement<int>> ObserveReshapes()
    {
        var reshapes = replication.Current.Reshapes;
        foreach (var kind in Enum.GetValues<ReshapeKind>())
        {
            var count = reshapes.Values.Count(reshape => reshape.Kind == kind);
            yield return CreateMeasurement(count, ReshapeName.Of(kind));
        }
    }

    private IEnumerable<Measurement<int>> ObservePauses()
    {
        var pauses = replication.Current.Pauses;
        foreach (var kind in Enum.GetValues<SchedulingKind>())
        {
            var isPaused = pauses.Any(pause => pause.Kind == kind);
            var value = isPaused ? 1 : 0;
            yield return CreateMeasurement(value, SchedulingKindName.Of(kind));
        }
    }

    private static Measurement<int> CreateMeasurement(int value, string kind) => new(value, new KeyValuePair<string, object?>("kind", kind));
}
