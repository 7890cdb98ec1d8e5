namespace Vectron.PlacementDriver.Domain.Workers.Heartbeats;

/// <summary>Extracts the shard leaders that a heartbeat reports, one per shard.</summary>
internal static class LeaderViews
{
    /// <summary>
    /// Collects the views, in order of shard id. A worker that reports a shard's members implicitly claims to be its
    /// leader. An explicit leader report takes precedence, because the worker collects leader reports after membership
    /// reports. If two reports conflict, the higher leader id wins.
    /// </summary>
    public static List<ShardLeaderReport> Of(RecordHeartbeat heartbeat)
    {
        var views = new List<ShardLeaderReport>(heartbeat.Leaders.Length + heartbeat.Memberships.Length);
        views.AddRange(heartbeat.Leaders.AsSpan());
        views.Sort(Compare);
        var explicitCount = views.Count;
        foreach (var membership in heartbeat.Memberships)
        {
            if (!ContainsShard(views, explicitCount, membership.ShardId))
            {
                views.Add(new ShardLeaderReport(membership.ShardId, heartbeat.WorkerId));
            }
        }

        if (views.Count > explicitCount)
        {
            views.Sort(Compare);
        }

        KeepLastOfEachShard(views);
        return views;
    }

    private static int Compare(ShardLeaderReport one, ShardLeaderReport other)
    {
        var order = one.ShardId.CompareTo(other.ShardId);
        return order != 0 ? order : one.LeaderId.CompareTo(other.LeaderId);
    }

    // Whether the sorted part of the views contains the shard.
    private static bool ContainsShard(List<ShardLeaderReport> views, int sortedCount, ulong shardId)
    {
        var from = 0;
        while (from < sortedCount)
        {
            var middle = (from + sortedCount) / 2;
            if (views[middle].ShardId == shardId)
            {
                return true;
            }

            (from, sortedCount) = views[middle].ShardId < shardId ? (middle + 1, sortedCount) : (from, middle);
        }

        return false;
    }

    private static void KeepLastOfEachShard(List<ShardLeaderReport> views)
    {
        var kept = 0;
        for (var i = 0; i < views.Count; i++)
        {
            if (i + 1 == views.Count || views[i + 1].ShardId != views[i].ShardId)
            {
                views[kept++] = views[i];
            }
        }

        views.RemoveRange(kept, views.Count - kept);
    }
}
