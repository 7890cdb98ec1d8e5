using System.Globalization;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Advice;

/// <summary>
/// The advice for a worker that leaves for good. The driver recognizes a disk by its worker's address, so it would take
/// a new disk at that address for the old one.
/// </summary>
public static class DeletedDiskAdvice
{
    /// <summary>For a drained worker, whose disk may hold what a new replica lacks. Has no final period.</summary>
    public static readonly AdviceText ScrubFirst =
        "Keep its disk until " + ShellCommand.Of("scrub --all") + " has found the new replicas complete";

    /// <summary>Returns the advice as a sentence without a final period.</summary>
    public static string For(ulong workerId) => For(workerId.ToString(CultureInfo.InvariantCulture)).Text;

    /// <summary>Returns the advice for an id, or for a placeholder.</summary>
    public static AdviceText For(string workerId) =>
        "If its disk will be deleted, run " + ShellCommand.Of("worker decommission", workerId) + " to retire its id, "
        + "or a new worker at its address inherits its id and may stay idle";
}
