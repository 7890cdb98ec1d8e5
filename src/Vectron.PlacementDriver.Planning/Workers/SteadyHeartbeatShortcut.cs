using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Health;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Workers;

/// <summary>
/// Recognizes the most common steady heartbeat without applying it: all of the worker's groups are healthy, and it
/// names the leaders that the state has.
/// </summary>
/// <remarks>
/// <para>The shortcut may miss a steady heartbeat, but must never accept one that a rule would act on. In debug builds,
/// <see cref="SteadyHeartbeat"/> checks each result against the rules.</para>
/// <para>Most of the time goes into cache misses. Short loops let the processor wait for several at once.</para>
/// </remarks>
internal static class SteadyHeartbeatShortcut
{
    /// <summary>Returns the worker after the heartbeat; null if only the rules can tell whether it is steady.</summary>
    /// <param name="state">The state, which is not frozen.</param>
    /// <param name="heartbeat">A valid heartbeat.</param>
    /// <param name="before">Its sender, which serves normally and has no moving or retiring shards.</param>
    /// <param name="unixMs">The current time, by the cluster clock.</param>
    public static Worker? TryEvaluate(PlacementSnapshot state, RecordHeartbeat heartbeat, Worker before, long unixMs)
    {
        var isOrdinarySender = before is
        {
            Protocol: WorkerProtocol.Extended,
            IsSearchOnly: false,
            LastShard: null,
            OutdatedEpoch: null,
            LeaderlessReportUnixSeconds: null,
        };
        if (!state.Reshapes.IsEmpty || !isOrdinarySender)
        {
            return null;
        }

        if (FindStableShards(state, before) is not { } shards || !ReportsKnownLeaders(heartbeat, shards))
        {
            return null;
        }

        if (!AreAllMembersHealthy(state, shards, out var haveAllFullSnapshots))
        {
            return null;
        }

        var after = UpdateHeartbeatData(state, heartbeat, before, unixMs);
        return after is null || MayActOnIndexes(state, shards, before, after, haveAllFullSnapshots) ? null : after;
    }

    // Returns null if any shard of the worker is not stable.
    private static Shard[]? FindStableShards(PlacementSnapshot state, Worker worker)
    {
        var ids = worker.ShardIds;
        var shards = new Shard[ids.Length];
        for (var i = 0; i < ids.Length; i++)
        {
            var shard = state.FindShard(ids[i]);
            if (shard is not { Bootstrapped: true, Outsiders: null })
            {
                return null;
            }

            shards[i] = shard;
        }

        return Array.TrueForAll(shards, IsStable) ? shards : null;
    }

    private static bool IsStable(Shard shard) =>
        shard is { Retiring: false, ReshapeId: 0, Move: null, Leaderless: null, MarkedCopies: null }
        && shard.MembersLackingWrites is null
        && DoAllMembersNameLeader(shard)
        && (shard.CopyRecords is not { } records || records.All(AwaitsScrub));

    // A restart of workers without full snapshots leaves these reasons on many copies. Heartbeats clear them only if
    // the shard has never been written to.
    private static bool AwaitsScrub(CopyRecord record) => record.Reason is CopyReason.Doubt or CopyReason.Gap;

    private static bool DoAllMembersNameLeader(Shard shard)
    {
        var (members, views) = (shard.Replicas, shard.LeaderViews);
        if (views.Length != members.Length)
        {
            return false;
        }

        var isLeaderMember = false;
        for (var i = 0; i < members.Length; i++)
        {
            isLeaderMember |= members[i] == shard.LeaderId;
            if (views[i] != shard.LeaderId)
            {
                return false;
            }
        }

        return isLeaderMember;
    }

    // The heartbeat must report these shards and no others. Both lists are sorted by shard id.
    private static bool ReportsKnownLeaders(RecordHeartbeat heartbeat, Shard[] shards)
    {
        var views = LeaderViews.Of(heartbeat);
        if (views.Count != shards.Length || heartbeat.RunningShards.Length != shards.Length)
        {
            return false;
        }

        for (var i = 0; i < shards.Length; i++)
        {
            if (views[i] != new ShardLeaderReport(shards[i].Id, shards[i].LeaderId))
            {
                return false;
            }
        }

        return true;
    }

    private static bool AreAllMembersHealthy(PlacementSnapshot state, Shard[] shards, out bool haveAllFullSnapshots)
    {
        haveAllFullSnapshots = true;
        foreach (var shard in shards)
        {
            foreach (var id in shard.Replicas)
            {
                if (state.FindWorker(id) is not { } member || !AreAllReplicasHealthy(member))
                {
                    return false;
                }

                haveAllFullSnapshots &= member.HasFullSnapshots;
            }
        }

        return true;
    }

    private static bool AreAllReplicasHealthy(Worker worker) => worker is
    {
        IsServing: true,
        IsSuspect: false,
        IsDown: false,
        HasJustRestarted: false,
        HasHungReplicas: false,
        Lags: null,
        StoppedShards.IsEmpty: true,
    };

    // Returns null if the heartbeat changes more of the worker than its routine data.
    private static Worker? UpdateHeartbeatData(
        PlacementSnapshot state, RecordHeartbeat heartbeat, Worker before, long unixMs)
    {
        var draft = new PlacementDraft(state, unixMs);
        var showsLaterState = UnknownValues.Find(draft, heartbeat).ShowsLaterState;
        var after = heartbeat.CreateUpdatedWorker(draft, before, before.Protocol, showsLaterState);
        var hasOutdatedEpoch = OutdatedEpoch.Find(draft, before, after, heartbeat) is not null;
        return before.DiffersOnlyInHeartbeatData(after) && !hasOutdatedEpoch ? after : null;
    }

    private static bool MayActOnIndexes(
        PlacementSnapshot state, Shard[] shards, Worker before, Worker after, bool haveAllFullSnapshots)
    {
        foreach (var shard in shards)
        {
            var index = ReplicaIndexes.Find(after.Indexes, shard.Id);
            var indexBefore = ReplicaIndexes.Find(before.Indexes, shard.Id);
            var mayShowFirstWrite = indexBefore == 0 && index > 0;
            if (mayShowFirstWrite)
            {
                return true;
            }

            // No rule doubts a replica that advances and would catch up from a trusted copy's full snapshot. This test
            // comes early, because looking up the other members' indexes is slow.
            var wouldGetAllVectors = haveAllFullSnapshots && shard is { CopyRecords: null, NeedsScrub: false };
            if (wouldGetAllVectors && index > indexBefore)
            {
                continue;
            }

            // A shard without writes proves its distrusted copies, and those on search-only workers.
            var mayProveCopies = index == 0 && (shard.CopyRecords is not null || !state.SearchOnlyWorkerIds.IsEmpty);
            var replica = state.GetReplica(shard, after);
            if (mayProveCopies || CopyEvidence.IsFarBehind(replica, index))
            {
                return true;
            }

            var isLeader = shard.LeaderId == after.Id;
            if (isLeader && index == 0 && shard.UnwrittenAtUnixMs is not null)
            {
                return true;
            }

            if (isLeader && IgnoredSnapshots.ListMembersLackingWrites(replica).MembersLackingWrites is not null)
            {
                return true;
            }
        }

        return false;
    }
}
