using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Metrics about moves, splits and merges, and about scheduling that is paused. Equal on all nodes.</summary>
internal sealed class SchedulingMetrics
{
    private readonly IReplicationHost replication;

    public SchedulingMetrics(IMeterFactory meters, IReplicationHost replication)
    {
        this.replication = replication;
        var meter = meters.Create(ServerMetrics.MeterName);
        meter.CreateObservableGauge("vectron.pd.moves", Moves, "{move}", "Moves of replicas in progress, by kind.");
        meter.CreateObservableGauge("vectron.pd.reshapes", Reshapes, "{reshape}", "Splits and merges of shards in progress, by kind.");
        meter.CreateObservableGauge("vectron.pd.scheduling.paused", Pauses, description: "1 while an operator has paused a kind of scheduling, by kind.");
        meter.CreateObservableGauge(
            "vectron.pd.frozen", () => replication.Current.Freeze is null ? 0 : 1, description: "1 while the cluster is frozen because its state may be out of date.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.hot", () => LoadMap.Of(replication.Current).CountHot(), "{shard}", "Shards with many times the mean query rate.");
    }

    private IEnumerable<Measurement<int>> Moves()
    {
        var state = replication.Current;
        var counts = new int[Enum.GetValues<MoveKind>().Length];
        foreach (var id in state.MovingShards)
        {
            counts[(int)state.Shards[id].Move!.Kind]++;
        }

        return Enum.GetValues<MoveKind>().Select(kind => MeasurementOfKind(counts[(int)kind], MoveName.Of(kind)));
    }

    private IEnumerable<Measurement<int>> Reshapes()
    {
        var reshapes = replication.Current.Reshapes;
        return Enum.GetValues<ReshapeKind>().Select(
            kind => MeasurementOfKind(reshapes.Values.Count(reshape => reshape.Kind == kind), ReshapeName.Of(kind)));
    }

    private IEnumerable<Measurement<int>> Pauses()
    {
        var pauses = replication.Current.Pauses;
        return Enum.GetValues<SchedulingKind>().Select(
            kind => MeasurementOfKind(pauses.Any(pause => pause.Kind == kind) ? 1 : 0, SchedulingName.Of(kind)));
    }

    private static Measurement<int> MeasurementOfKind(int value, string kind) => new(value, new KeyValuePair<string, object?>("kind", kind));
}
