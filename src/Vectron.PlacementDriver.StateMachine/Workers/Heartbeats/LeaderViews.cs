namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>Extracts the shard leaders that a heartbeat reports, one per shard.</summary>
internal static class LeaderViews
{
    /// <summary>
    /// Returns the worker's view of who leads each shard, in order of shard id. A worker that reports a shard's members
    /// implicitly claims to be its leader. An explicit leader report takes precedence because it is more recent: the
    /// worker collects leader reports last.
    /// </summary>
    public static List<ShardLeaderReport> Of(RecordHeartbeat heartbeat)
    {
        var views = new List<ShardLeaderReport>(heartbeat.Leaders.Length + heartbeat.Memberships.Length);
        views.AddRange(heartbeat.Leaders.AsSpan());
        views.Sort(CompareByShardThenLeader);
        var explicitCount = views.Count;
        foreach (var membership in heartbeat.Memberships)
        {
            if (FindPosition(views, explicitCount, membership.ShardId) < 0)
            {
                views.Add(new ShardLeaderReport(membership.ShardId, heartbeat.WorkerId));
            }
        }

        if (views.Count > explicitCount)
        {
            views.Sort(CompareByShardThenLeader);
        }

        // If two reports for a shard conflict, the higher leader id wins, because it is sorted last.
        KeepLastOfEachShard(views);
        return views;
    }

    /// <summary>Whether the views that <see cref="Of"/> returned name a leader for a shard.</summary>
    public static bool NamesLeader(List<ShardLeaderReport> views, ulong shardId)
    {
        var position = FindPosition(views, views.Count, shardId);
        return position >= 0 && views[position].LeaderId != 0;
    }

    private static int CompareByShardThenLeader(ShardLeaderReport left, ShardLeaderReport right)
    {
        var order = left.ShardId.CompareTo(right.ShardId);
        return order != 0 ? order : left.LeaderId.CompareTo(right.LeaderId);
    }

    // Binary search for the shard in the first sortedCount views. Returns -1 if it is not among them.
    private static int FindPosition(List<ShardLeaderReport> views, int sortedCount, ulong shardId)
    {
        var low = 0;
        var end = sortedCount;
        while (low < end)
        {
            var middle = (low + end) / 2;
            if (views[middle].ShardId == shardId)
            {
                return middle;
            }

            if (views[middle].ShardId < shardId)
            {
                low = middle + 1;
            }
            else
            {
                end = middle;
            }
        }

        return -1;
    }

    private static void KeepLastOfEachShard(List<ShardLeaderReport> views)
    {
        var keptCount = 0;
        for (var i = 0; i < views.Count; i++)
        {
            var isLastOfShard = i + 1 == views.Count || views[i + 1].ShardId != views[i].ShardId;
            if (isLastOfShard)
            {
                views[keptCount] = views[i];
                keptCount++;
            }
        }

        views.RemoveRange(keptCount, views.Count - keptCount);
    }
}
