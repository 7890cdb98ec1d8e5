using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Decides whether this node is overloaded: its work is repeatedly late, and it lacks processor time or memory
/// meanwhile. Neither is enough alone, because a slow disk also delays work, and a busy node may still keep up.
/// </summary>
internal sealed partial class OverloadMonitor(
    Func<ResourceUsage> measure, TimeProvider time, ILogger logger,
    Func<IReadOnlyList<string>>? describeHeaviestCallers = null)
{
    // One stall delays many calls at once, so the delays must also be spread over several samples.
    private const int MinDelays = 10;
    private const int MinSamples = 4;

    // A starting node replays its log, and all its clients connect at once.
    private static readonly TimeSpan StartupTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly long startTimestamp = time.GetTimestamp();
    private readonly Lock sync = new();

    // Oldest first. A sample is taken only after a delay, so a node that keeps up measures nothing.
    private readonly List<Sample> samples = [];
    private long knownDelayCount;
    private NodeOverload? overload;
    private long overloadTimestamp;

    /// <summary>Returns the latest overload of the last minute; null if there was none.</summary>
    /// <param name="delayCount">How often work has been late since the node's start.</param>
    public NodeOverload? Check(long delayCount)
    {
        lock (sync)
        {
            if (time.GetElapsedTime(startTimestamp) < StartupTime)
            {
                knownDelayCount = delayCount;
                return null;
            }

            var hasRecentSample = samples is [.., var last] && time.GetElapsedTime(last.Timestamp) < SampleInterval;
            if (delayCount > knownDelayCount && !hasRecentSample)
            {
                knownDelayCount = delayCount;
                AddSample(new Sample(time.GetTimestamp(), delayCount, measure()));
            }

            if (overload is not null && time.GetElapsedTime(overloadTimestamp) > Window)
            {
                overload = null;
                LogRecovered(logger);
            }

            return overload;
        }
    }

    private void AddSample(Sample newest)
    {
        _ = samples.RemoveAll(sample => time.GetElapsedTime(sample.Timestamp) > Window);
        samples.Add(newest);
        var oldest = samples[0];
        if (samples.Count < MinSamples || newest.DelayCount - oldest.DelayCount < MinDelays)
        {
            return;
        }

        var elapsed = time.GetElapsedTime(oldest.Timestamp, newest.Timestamp);
        if (newest.Usage.FindShortageSince(oldest.Usage, elapsed) is not { } shortage)
        {
            return;
        }

        if (describeHeaviestCallers?.Invoke() is { Count: > 0 } callers)
        {
            shortage.Measurements += $". Its heaviest callers: {string.Join("; ", callers)}";
        }

        if (overload is null || overload.LacksMemory != shortage.LacksMemory)
        {
            LogOverloaded(logger, shortage.LacksMemory ? "memory" : "processor time", shortage.Measurements);
        }

        overload = shortage;
        overloadTimestamp = newest.Timestamp;
    }

    [LoggerMessage(2500, LogLevel.Warning, "This node is overloaded, and lacks {Resource}: {Measurements}")]
    private static partial void LogOverloaded(ILogger logger, string resource, string measurements);

    [LoggerMessage(2501, LogLevel.Information, "This node is no longer overloaded")]
    private static partial void LogRecovered(ILogger logger);

    private sealed record Sample(long Timestamp, long DelayCount, ResourceUsage Usage);
}
