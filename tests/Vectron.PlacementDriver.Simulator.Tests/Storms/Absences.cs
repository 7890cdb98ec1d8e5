using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>
/// Knows which workers are <em>out</em>: stopped or cut off, or back but not yet caught up. A worker whose disk is lost
/// is out until it has left all groups.
/// </summary>
internal sealed class Absences(StormRun storm)
{
    private readonly Dictionary<ulong, TimeSpan> outSince = [];
    private readonly Dictionary<ulong, TimeSpan> downAt = [];

    /// <summary>The workers that are out, each with the time since which it is.</summary>
    public IReadOnlyDictionary<ulong, TimeSpan> OutSince => outSince;

    /// <summary>The last time at which the driver had no leader, or was frozen.</summary>
    public TimeSpan DriverOutAt { get; private set; } = -TimeSpan.FromHours(1);

    /// <summary>Whether a worker runs, and reaches both the driver and the other workers.</summary>
    public static bool IsConnected(WorkerProcess? process) =>
        process is { IsUp: true, IsCutOff: false, Worker: { IsListening: true, IsIsolated: false } };

    /// <summary>
    /// Whether the driver counts a worker as down, or did so when it gave an order that is under way.
    /// </summary>
    public bool WasJustDown(ulong workerId) => storm.State.FindWorker(workerId) is { IsDown: true }
        || (downAt.TryGetValue(workerId, out var at) && storm.Now - at <= StormRun.NoticeTime);

    public void Look()
    {
        foreach (var worker in storm.State.Workers.Values.Where(worker => worker.IsDown))
        {
            downAt[worker.Id] = storm.Now;
        }

        if (!storm.Run.Driver.IsServing || storm.State.Freeze is not null)
        {
            DriverOutAt = storm.Now;
        }

        foreach (var id in storm.State.Workers.Keys.Union(outSince.Keys).ToArray())
        {
            if (IsOut(id))
            {
                outSince.TryAdd(id, storm.Now);
            }
            else
            {
                outSince.Remove(id);
            }
        }
    }

    private bool IsOut(ulong workerId)
    {
        var process = storm.FindProcess(workerId);
        var hasStayed = IsConnected(process) && !outSince.ContainsKey(workerId);
        if (hasStayed || process is { Worker.Profile.IsSearchOnly: true })
        {
            return false;
        }

        var shards = storm.ActiveShards.Where(shard => storm.GetMemberIds(shard.Id).Contains(workerId));
        if (process is null)
        {
            return shards.Any();
        }

        return !IsConnected(process) || shards.Any(shard => !storm.Groups.GetCopy(shard.Id, workerId).IsLive);
    }
}
