using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>The probe's advice for workers that leave reads unanswered.</summary>
internal static class ProbeAdvice
{
    /// <summary>Ends the advice if a finding of the driver warns against the restart that it allows.</summary>
    public const string OverrulesWarning =
        ". The driver sees no reads, so this holds even where it warns against a restart";

    /// <summary>Whether a worker lacks the recommended changes, so that a restart can harm it.</summary>
    public static bool IsUnchanged(WorkerView worker) =>
        !worker.SearchOnly && !worker.Capabilities.Contains("full_snapshots");

    /// <summary>What to do about workers that leave these reads unanswered.</summary>
    public static AdviceText ForHang(IReadOnlyCollection<ProbeRead> reads)
    {
        var isUnchanged = reads.Any(read => IsUnchanged(read.Worker));
        var advice = reads.All(read => read.IsToSilentWorker)
            ? HangAdvice.WithoutHeartbeats(isUnchanged)
            : HangAdvice.WithHeartbeats(isUnchanged) + ". Before a restart, rule out packet loss on the way to it";
        return reads.Count == 1 ? advice : "for each: " + advice;
    }
}
