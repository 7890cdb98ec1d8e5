using System.Globalization;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// The advice for a worker that leaves for good. The driver recognizes a disk by its worker's address, so it would take
/// a new disk at that address for the old one.
/// </summary>
internal static class DeletedDiskAdvice
{
    /// <summary>For a drained worker, whose disk may hold what a new replica lacks. Has no final period.</summary>
    public const string ScrubFirst = "Keep its disk until 'vectron-pd scrub --all' has found the new replicas complete";

    /// <summary>Returns the advice as a sentence without a final period.</summary>
    public static string For(ulong workerId) => For(workerId.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns the advice for an id, or for a placeholder.</summary>
    public static string For(string workerId) =>
        $"If its disk will be deleted, run 'vectron-pd worker disk-lost {workerId}' once it has stopped, "
        + "or a new worker at its address inherits its id and may stay idle";
}
