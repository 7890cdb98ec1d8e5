using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Workers that differ from the others of their scenario.</summary>
internal sealed record MachineGroup
{
    /// <summary>The workers' numbers.</summary>
    public required ImmutableArray<int> Workers { get; init; }

    /// <summary>The changes that these workers do not have. Without counts, they cannot split either.</summary>
    public ImmutableArray<WorkerChange> Lack { get; init; } = [];

    /// <summary>Replaces <see cref="Scenario.DiskVectors"/>; 0 for no difference.</summary>
    public int DiskVectors { get; init; }

    /// <summary>Returns the profile that one of these workers has in place of the usual one.</summary>
    public WorkerProfile Apply(WorkerProfile usual) => usual with
    {
        Kind = usual.SupportsNewerFields && !Has(WorkerChange.FullSnapshots) ? WorkerKind.Today : usual.Kind,
        IsPrompt = usual.IsPrompt && Has(WorkerChange.Prompt),
        SupportsLearners = usual.SupportsLearners && Has(WorkerChange.Learners),
        TransfersLeadership = usual.TransfersLeadership && Has(WorkerChange.LeaderTransfer),
        ReportsCounts = usual.ReportsCounts && Has(WorkerChange.Counts),
        SupportsSplits = usual.SupportsSplits && Has(WorkerChange.Split) && Has(WorkerChange.Counts),
        DiskVectors = DiskVectors > 0 ? DiskVectors : usual.DiskVectors,
    };

    private bool Has(WorkerChange change) => !Lack.Contains(change);
}
