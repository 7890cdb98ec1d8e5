using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Checks that the state in a backup is consistent. The checksum alone only shows that the file has not changed since
/// it was written.
/// </summary>
internal static class BackupCheck
{
    /// <summary>Describes the first inconsistency; null if there is none.</summary>
    public static CodedMessage? Validate(PlacementSnapshot state)
    {
        if (state.Identity is null)
        {
            // The backup comes from a cluster that was never initialized.
            return MessageCode.BackupNeverBorn.With();
        }

        if (SettingsRule.Validate(state.Settings) is { } error)
        {
            return CodedMessage.FromText(error);
        }

        if (state.NextWorkerId == 0 || state.NextShardId == 0 || state.NextRerankerId == 0 || state.AssignmentsEpoch == 0)
        {
            return MessageCode.BackupCounterIsZero.With();
        }

        var workerIds = state.Workers.Keys.Concat(state.AbsentWorkers.Keys);
        return FindIdOutOfRange(MessageCode.BackupWorkerIdTooHigh, workerIds, state.NextWorkerId)
            ?? FindIdOutOfRange(MessageCode.BackupShardIdTooHigh, state.Shards.Keys, state.NextShardId)
            ?? FindIdOutOfRange(MessageCode.BackupRerankerIdTooHigh, state.Rerankers.Keys, state.NextRerankerId)
            ?? ValidatePools(state)
            ?? ValidateReferencesFromWorkers(state)
            ?? ValidateReferencesFromShards(state);
    }

    private static CodedMessage? FindIdOutOfRange(MessageCode code, IEnumerable<ulong> ids, ulong nextId)
    {
        foreach (var id in ids)
        {
            if (id == 0 || id >= nextId)
            {
                return code.With(id, nextId);
            }
        }

        return null;
    }

    private static CodedMessage? ValidatePools(PlacementSnapshot state)
    {
        var names = state.PoolMembers.Values.Select(member => member.Pool)
            .Concat(state.Workers.Values.Select(worker => worker.Pool))
            .Concat(state.Collections.Values.Select(collection => collection.Placement.Pool));
        var error = names.OfType<string>().Select(PoolName.Validate).OfType<string>().FirstOrDefault();
        return error is null ? null : CodedMessage.FromText(error);
    }

    private static CodedMessage? ValidateReferencesFromWorkers(PlacementSnapshot state)
    {
        foreach (var worker in state.Workers.Values)
        {
            foreach (var id in worker.Shards)
            {
                var shard = state.FindShard(id);
                if (shard is null || !shard.IsHost(worker.Id))
                {
                    // The worker lists the shard, but the shard does not list the worker.
                    return MessageCode.BackupShardUnaware.With(worker.Id, id);
                }
            }
        }

        return null;
    }

    private static CodedMessage? ValidateReferencesFromShards(PlacementSnapshot state)
    {
        foreach (var shard in state.Shards.Values)
        {
            if (!shard.Retiring && !state.Collections.ContainsKey(shard.Collection))
            {
                return MessageCode.BackupShardWithoutCollection.With(shard.Id);
            }

            foreach (var hostId in shard.Hosts)
            {
                var worker = state.FindWorker(hostId);
                if (worker is null || !worker.Shards.Contains(shard.Id))
                {
                    // The shard lists the worker, but the worker does not list the shard.
                    return MessageCode.BackupWorkerUnaware.With(shard.Id, hostId);
                }
            }
        }

        return null;
    }
}
