using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>A violation. One instance may cover several shards that have the same problem.</summary>
/// <param name="Severity">How serious the violation is.</param>
/// <param name="Problem">What is wrong, as a sentence without a full stop.</param>
/// <param name="Advice">What an operator can do.</param>
/// <param name="DegradesCluster">Whether this violation degrades the cluster even if <see cref="Checker.DegradesCluster"/> is false.</param>
internal sealed record Violation(Severity Severity, string Problem, AdviceText Advice, bool DegradesCluster = false)
{
    /// <summary>What the driver will do, if no planning is needed to find that out; otherwise empty.</summary>
    public AdviceText Outlook { get; init; } = "";

    /// <summary>The workers that a violation of the whole cluster concerns, in ascending order.</summary>
    public ImmutableArray<ulong> WorkerIds { get; init; } = [];

    /// <summary>The shards that a violation of the whole cluster concerns, in ascending order.</summary>
    public ImmutableArray<ulong> ShardIds { get; init; } = [];

    /// <inheritdoc cref="Finding.RelatedWorkerIds"/>
    public ImmutableArray<ulong> RelatedWorkerIds { get; init; } = [];

    /// <inheritdoc cref="Finding.NextStep"/>
    public AdviceText NextStep { get; init; } = "";

    /// <inheritdoc cref="Finding.Brief"/>
    public string Brief { get; init; } = "";

    /// <inheritdoc cref="Finding.Essential"/>
    public string Essential { get; init; } = "";

    /// <inheritdoc cref="Finding.GroupProblem"/>
    public string GroupProblem { get; init; } = "";

    /// <inheritdoc cref="Finding.GroupStep"/>
    public AdviceText GroupStep { get; init; } = "";

    /// <inheritdoc cref="Finding.HasCommonCause"/>
    public bool HasCommonCause { get; init; }

    /// <inheritdoc cref="Finding.WarnsAgainstRestart"/>
    public bool WarnsAgainstRestart { get; init; }
}
