using System.Collections.Immutable;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>A state with its health report.</summary>
internal sealed class EvaluatedState(PlacementSnapshot snapshot, HealthReport report)
{
    private readonly Lazy<StateSummary> summary = new(() => StateSummary.Of(snapshot));
    private readonly Lazy<SizeMap> sizes = new(() => SizeMap.Of(snapshot));
    private readonly Lazy<ImmutableArray<PoolCapacity>> pools = new(() => PoolCapacity.List(snapshot));
    private readonly Lazy<ImmutableArray<ZoneLoss>> zoneLosses = new(() => ZoneLoss.Of(snapshot));
    private readonly Lazy<HealthFinding[]> addressFindings = new(() => CheckAddresses(snapshot));

    /// <summary>The state.</summary>
    public PlacementSnapshot Snapshot => snapshot;

    /// <summary>The state's health.</summary>
    public HealthReport Report => report;

    /// <summary>The state's totals.</summary>
    public StateSummary Summary => summary.Value;

    /// <summary>The sizes of the shards and collections.</summary>
    public SizeMap Sizes => sizes.Value;

    /// <summary>What each pool holds, and what more fits.</summary>
    public ImmutableArray<PoolCapacity> Pools => pools.Value;

    /// <summary>What the loss of each zone would stop.</summary>
    public ImmutableArray<ZoneLoss> ZoneLosses => zoneLosses.Value;

    /// <summary>The findings about the workers' addresses.</summary>
    public IReadOnlyList<HealthFinding> AddressFindings => addressFindings.Value;

    private static HealthFinding[] CheckAddresses(PlacementSnapshot state)
    {
        var addresses = state.Workers.Values.Select(
            worker => new WorkerAddresses(worker.Id, worker.GrpcAddress, worker.RaftAddress, worker.IsRetired));
        return AddressCheckers.CheckWorkers([.. addresses]);
    }
}
