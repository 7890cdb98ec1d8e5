using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>What one checker found about the cluster, one worker, or a number of shards.</summary>
/// <param name="CheckName">The name of the checker. It never changes, because scripts and alerts match it.</param>
/// <param name="Severity">How serious the problem is.</param>
/// <param name="DegradesCluster">Whether the problem makes the cluster count as degraded.</param>
/// <param name="Count">The number of violations that the finding summarizes.</param>
/// <param name="ShardIds">The affected shards, in ascending order. A long list is truncated.</param>
/// <param name="WorkerIds">The affected workers, in ascending order. A long list is truncated.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Outlook">
/// What the driver is doing about the problem, or why the driver is waiting. Empty if moves cannot fix the problem.
/// </param>
/// <param name="Advice">What an operator can do.</param>
public sealed record Finding(
    string CheckName,
    Severity Severity,
    bool DegradesCluster,
    int Count,
    ImmutableArray<ulong> ShardIds,
    ImmutableArray<ulong> WorkerIds,
    string Problem,
    string Outlook,
    string Advice)
{
    /// <summary>The commands of <see cref="Advice"/> that are ready for a shell.</summary>
    public ImmutableArray<string> Commands { get; init; } = [];

    /// <summary>The other commands that the finding's texts name. The operator may have to complete them.</summary>
    public ImmutableArray<string> OtherCommands { get; init; } = [];

    /// <summary>The collections of the affected shards, in order of their names. A long list is truncated.</summary>
    public ImmutableArray<string> Collections { get; init; } = [];

    /// <summary>The number of those collections.</summary>
    public int CollectionCount { get; init; }

    /// <summary>Whether a finding of the check <c>common-cause</c> covers this one completely.</summary>
    public bool HasCommonCause { get; init; }

    /// <summary>
    /// What a summary shows in place of <see cref="Advice"/>: one step, with every warning of harm, and with any
    /// command that nothing else replaces. If it is empty, a summary shows all of the advice.
    /// </summary>
    public string NextStep { get; init; } = "";

    /// <summary>
    /// A short form of <see cref="Problem"/>, for a summary that shows the finding without its step: beneath its cause,
    /// or as a risk that can wait. If it is empty, a summary shows the whole problem.
    /// </summary>
    public string Brief { get; init; } = "";

    /// <summary>
    /// The advice that a summary keeps even where it leaves out the step: a warning of harm, or the only command that
    /// helps. Empty if fixing the cause is all there is to do.
    /// </summary>
    public string Essential { get; init; } = "";

    /// <summary>One problem for all findings that have this text too; empty if a summary lists each.</summary>
    public string GroupProblem { get; init; } = "";

    /// <summary>
    /// The step for several findings of this kind, with "ID" for the worker's id. Empty if the step names no worker.
    /// </summary>
    public string GroupStep { get; init; } = "";

    /// <summary><see cref="Outlook"/> without the reason why a shard waits, which would repeat the cause.</summary>
    public string Progress { get; init; } = "";

    /// <summary>
    /// The workers that the finding concerns beyond <see cref="WorkerIds"/>. For shards, these are the workers whose
    /// replicas of them are missing or impaired. The list is never truncated.
    /// </summary>
    public ImmutableArray<ulong> RelatedWorkerIds { get; init; } = [];

    /// <summary>Whether the finding sums up those that its check left out.</summary>
    public bool IsRemainder { get; init; }

    /// <summary>Whether the advice says not to restart workers that run.</summary>
    public bool WarnsAgainstRestart { get; init; }

    /// <summary>The part of <see cref="Outlook"/> that says why moves cannot start; empty if nothing holds them up.</summary>
    internal string Obstacles { get; init; } = "";

    /// <summary>The end of <see cref="Obstacles"/> that says why one shard waits; empty if none does.</summary>
    internal string WaitExplanation { get; init; } = "";
}
