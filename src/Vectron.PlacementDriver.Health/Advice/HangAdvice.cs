using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Advice;

/// <summary>What to do about a worker that accepts calls and does not answer them.</summary>
/// <remarks>
/// Without <see cref="Setting"/>, the write that seals a segment deadlocks every replica of its shard, while heartbeats
/// go on. Neither that nor a merge of the index shows in the worker's log.
/// </remarks>
public static class HangAdvice
{
    /// <summary>The workers' setting that makes the deadlock impossible.</summary>
    public const string Setting = "VECTRON_SEGMENT_ASYNC_INDEX=0";

    private const string ReadLog = "read its log: wait if it opens a shard or installs a snapshot";
    private const string WaitForMerge = "while its processor is busy, because a merge of its index logs nothing";

    /// <summary>The advice for a worker that sends heartbeats.</summary>
    /// <param name="isUnchanged">Whether the worker lacks the recommended changes.</param>
    public static AdviceText WithHeartbeats(bool isUnchanged) =>
        $"check first whether it has {Setting}. Then {ReadLog}, "
        + "and check its network if many lines say 'Leader updated'. "
        + "Otherwise, if it lacks the setting, it has probably deadlocked: "
        + "restart it with the setting, or the deadlock returns. "
        + $"If it has the setting, wait {WaitForMerge}, and only then restart it" + GetCaution(isUnchanged);

    /// <summary>The advice for a silent worker. The deadlock does not explain its silence.</summary>
    /// <param name="isUnchanged">Whether the worker lacks the recommended changes.</param>
    public static AdviceText WithoutHeartbeats(bool isUnchanged) =>
        $"{ReadLog}. Also wait {WaitForMerge}. Otherwise restart it with its data directory" + GetCaution(isUnchanged);

    private static AdviceText GetCaution(bool isUnchanged) => isUnchanged
        ? ". Without full_snapshots, its searches can find nothing after a restart, so make the changes of "
            + "docs/appendices/worker-changes.md at the same restart, and then run " + ShellCommand.Of("scrub --all")
        : "";
}
