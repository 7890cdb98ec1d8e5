using Vectron.PlacementDriver.Health.Advice;

namespace Vectron.PlacementDriver.Planning.Sizes;

/// <summary>The worker whose disk is the fullest.</summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="MilliPercent">Its disk usage, in thousandths of a percent.</param>
public sealed record FullestDisk(ulong WorkerId, int MilliPercent)
{
    /// <summary>Leaves out the workers that are down or retired. Returns null if no other measures its disk.</summary>
    public static FullestDisk? Find(PlacementSnapshot snapshot)
    {
        var fullest = snapshot.Workers.Values
            .Where(worker => worker is { IsDown: false, IsRetired: false })
            .Where(worker => MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent))
            .MaxBy(worker => worker.Load.DiskMilliPercent);
        return fullest is null ? null : new FullestDisk(fullest.Id, fullest.Load.DiskMilliPercent);
    }
}
