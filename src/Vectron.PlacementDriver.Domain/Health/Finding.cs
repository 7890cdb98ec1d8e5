using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>What one checker found about the cluster, one worker, or a number of shards.</summary>
/// <param name="Check">The name of the checker. It never changes, because scripts and alerts match it.</param>
/// <param name="Severity">How bad it is.</param>
/// <param name="Degrades">Whether it makes the cluster count as degraded.</param>
/// <param name="Count">The number of violations that it stands for.</param>
/// <param name="ShardIds">The first shards concerned, ascending.</param>
/// <param name="WorkerIds">The first workers concerned, ascending.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Outlook">What the driver does about it, or why it does nothing. Empty if moves cannot mend it.</param>
/// <param name="Advice">What an operator can do.</param>
public sealed record Finding(
    string Check,
    Severity Severity,
    bool Degrades,
    int Count,
    ImmutableArray<ulong> ShardIds,
    ImmutableArray<ulong> WorkerIds,
    string Problem,
    string Outlook,
    string Advice);
