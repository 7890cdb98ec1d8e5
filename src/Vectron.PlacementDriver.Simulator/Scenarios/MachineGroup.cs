using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Workers that differ from the others of their scenario.</summary>
internal sealed record MachineGroup
{
    /// <summary>The workers' numbers.</summary>
    public required ImmutableArray<int> Workers { get; init; }

    /// <summary>The changes that these workers do not have. Without counts, they cannot split either.</summary>
    public ImmutableArray<WorkerAbility> Lack { get; init; } = [];

    /// <summary>Replaces <see cref="Scenario.DiskVectors"/>; 0 for no difference.</summary>
    public int DiskVectors { get; init; }

    /// <summary>Returns the profile that one of these workers has in place of the usual one.</summary>
    public WorkerProfile Apply(WorkerProfile usual) => usual with
    {
        Kind = usual.SupportsNewerFields && !Has(WorkerAbility.FullSnapshots) ? WorkerKind.Today : usual.Kind,
        IsPrompt = usual.IsPrompt && Has(WorkerAbility.Prompt),
        SupportsLearners = usual.SupportsLearners && Has(WorkerAbility.Learners),
        TransfersLeadership = usual.TransfersLeadership && Has(WorkerAbility.LeaderTransfer),
        ReportsCounts = usual.ReportsCounts && Has(WorkerAbility.Counts),
        SupportsSplits = usual.SupportsSplits && Has(WorkerAbility.Split) && Has(WorkerAbility.Counts),
        DiskVectors = DiskVectors > 0 ? DiskVectors : usual.DiskVectors,
    };

    private bool Has(WorkerAbility change) => !Lack.Contains(change);
}
