namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>When a worker with change 17 sends a heartbeat every second.</summary>
internal sealed partial class SimulatedWorker
{
    // A report counts only after the epoch was shown, so one is too few.
    private const int ReportsAfterChange = 3;

    private static readonly TimeSpan HurryTime = TimeSpan.FromSeconds(15);

    private readonly Dictionary<ulong, int> owedReportsByShardId = [];
    private DateTimeOffset hurriesUntil;
    private string lastList = "";

    /// <summary>Whether the worker's list, one of its groups or one of their leaders has changed recently.</summary>
    public bool IsInHurry(DateTimeOffset now)
    {
        foreach (var (shardId, replica) in runningReplicas)
        {
            var leaderId = groups.GetLeaderKnownTo(shardId, Id);
            if (leaderId != replica.LastSeenLeaderId)
            {
                replica.LastSeenLeaderId = leaderId;
                hurriesUntil = now + HurryTime;
            }
        }

        return now < hurriesUntil;
    }

    private void HurryIfListChanged(string list)
    {
        if (Profile.IsPrompt && list != lastList)
        {
            lastList = list;
            hurriesUntil = lastHeartbeatAt + HurryTime;
        }
    }

    private void HurryAfterChange(ulong shardId, DateTimeOffset now)
    {
        if (Profile.IsPrompt)
        {
            owedReportsByShardId[shardId] = ReportsAfterChange;
            hurriesUntil = now + HurryTime;
        }
    }

    // Returns the shards whose members this heartbeat must report, whatever the usual interval says.
    private ulong[] TakeOwedReports()
    {
        ulong[] shardIds = [.. owedReportsByShardId.Keys.Order()];
        foreach (var shardId in shardIds)
        {
            if (--owedReportsByShardId[shardId] == 0)
            {
                owedReportsByShardId.Remove(shardId);
            }
        }

        return Array.FindAll(shardIds, runningReplicas.ContainsKey);
    }
}
