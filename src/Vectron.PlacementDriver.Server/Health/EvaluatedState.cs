using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>A state with its health report.</summary>
internal sealed class EvaluatedState(PlacementSnapshot snapshot, HealthReport report)
{
    private readonly Lazy<StateSummary> summary = new(() => StateSummary.Of(snapshot));

    /// <summary>The state.</summary>
    public PlacementSnapshot Snapshot => snapshot;

    /// <summary>The state's health.</summary>
    public HealthReport Report => report;

    /// <summary>The state's totals.</summary>
    public StateSummary Summary => summary.Value;
}
