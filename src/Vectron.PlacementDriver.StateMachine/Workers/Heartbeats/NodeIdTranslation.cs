using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>
/// Turns the node ids of a heartbeat into worker ids, so that the rules need not know about node ids. A worker id
/// stands for the one replica that the state knows on that worker, so reports about any other replica are dropped.
/// </summary>
/// <remarks>
/// Reports about shards that the sender does not host all stay, because they may show a strange shard.
/// </remarks>
internal static class NodeIdTranslation
{
    private const ulong NoLeader = 0;

    /// <summary>Returns the translated heartbeat; the same one if its sender has nothing to do with node ids.</summary>
    public static RecordHeartbeat Translate(IPlacementState state, Worker sender, RecordHeartbeat heartbeat)
    {
        if (sender.SeesNodeIds is null && heartbeat.Nodes is null)
        {
            return heartbeat;
        }

        var current = WithoutShards(heartbeat, FindShardsWithOtherReplica(state, sender, heartbeat));
        return current with
        {
            Leaders = ImmutableArray.CreateRange(current.Leaders, TranslateLeader, state),
            Memberships = TranslateMemberships(state, current.Memberships),
        };
    }

    // A drained worker, for example, goes on running its last shard under the node id that the group has removed.
    private static SortedSet<ulong> FindShardsWithOtherReplica(
        IPlacementState state, Worker sender, RecordHeartbeat heartbeat)
    {
        var reports = (heartbeat.Nodes ?? []).Sort((left, right) => left.ShardId.CompareTo(right.ShardId));
        var shardIds = new SortedSet<ulong>();

        // The worker's shards and the reports are both sorted by shard id, so one pass is enough.
        var position = 0;
        foreach (var id in sender.ShardIds)
        {
            while (position < reports.Length && reports[position].ShardId < id)
            {
                position++;
            }

            var isReported = position < reports.Length && reports[position].ShardId == id;
            var nodeId = isReported ? reports[position].NodeId : sender.Id;
            if (state.FindShard(id) is { } shard && !IsCurrentReplica(shard, nodeId, heartbeat))
            {
                shardIds.Add(id);
            }
        }

        return shardIds;
    }

    private static bool IsCurrentReplica(Shard shard, ulong nodeId, RecordHeartbeat heartbeat)
    {
        if (nodeId != shard.GetNodeId(heartbeat.WorkerId))
        {
            return false;
        }

        // A replica gets no writes before it is a member. So its index can only be left over from the erased one.
        var mustBeEmpty = !NodeId.IsPlain(nodeId) && shard.JoiningWorkerId == heartbeat.WorkerId;
        return !mustBeEmpty || !ReportsIndex(heartbeat, shard.Id);
    }

    private static bool ReportsIndex(RecordHeartbeat heartbeat, ulong shardId) =>
        heartbeat.Progress.Any(report => report.ShardId == shardId && report.AppliedIndex != 0);

    private static RecordHeartbeat WithoutShards(RecordHeartbeat heartbeat, SortedSet<ulong> shardIds)
    {
        if (shardIds.Count == 0)
        {
            return heartbeat;
        }

        return heartbeat with
        {
            RunningShards = heartbeat.RunningShards.RemoveAll(shardIds.Contains),
            Leaders = heartbeat.Leaders.RemoveAll(report => shardIds.Contains(report.ShardId)),
            Memberships = heartbeat.Memberships.RemoveAll(report => shardIds.Contains(report.ShardId)),
            Progress = heartbeat.Progress.RemoveAll(report => shardIds.Contains(report.ShardId)),
            ShardLoads = heartbeat.ShardLoads.RemoveAll(load => shardIds.Contains(load.ShardId)),
        };
    }

    private static ShardLeaderReport TranslateLeader(ShardLeaderReport report, IPlacementState state)
    {
        var isOther = state.FindShard(report.ShardId) is { } shard && IsOtherReplica(shard, report.LeaderId);
        return report with { LeaderId = isOther ? NoLeader : NodeId.GetWorkerId(report.LeaderId) };
    }

    // Leaving out only the one member would make the list say that the group has removed that worker.
    private static ImmutableArray<ShardMembershipReport> TranslateMemberships(
        IPlacementState state, ImmutableArray<ShardMembershipReport> reports) =>
    [
        .. reports
            .Where(report => state.FindShard(report.ShardId) is not { } shard
                || !report.Members.Any(nodeId => IsOtherReplica(shard, nodeId)))
            .Select(report => report with
            {
                Members = [.. report.Members.Select(NodeId.GetWorkerId)],
                Learners = report.Learners is { } learners ? [.. learners.Select(NodeId.GetWorkerId)] : null,
            }),
    ];

    private static bool IsOtherReplica(Shard shard, ulong nodeId) =>
        nodeId != shard.GetNodeId(NodeId.GetWorkerId(nodeId));
}
