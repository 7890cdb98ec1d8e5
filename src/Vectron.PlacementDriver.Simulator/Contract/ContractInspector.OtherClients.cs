using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <content>
/// Learns of collections that other clients create and delete, so that the checks do not blame the driver for them.
/// The caller finds such collections with <see cref="GetCollectionsToVerify"/>, asks the driver about each, and passes
/// the answer to <see cref="TryRecordExists"/> or <see cref="TryRecordDeleted"/>.
/// </content>
internal sealed partial class ContractInspector
{
    /// <summary>
    /// Returns the collections whose shards unexpectedly appear in a worker's assignment list or disappear from it.
    /// </summary>
    public ImmutableSortedSet<string> GetCollectionsToVerify(HeartbeatRequest heartbeat, HeartbeatResponse response)
    {
        lock (gate)
        {
            if (ReadAssignments(response) is not { } list)
            {
                return [];
            }

            return Cluster.GetCollectionsToVerify(heartbeat, list);
        }
    }

    /// <summary>
    /// Returns the number of recorded answers on whether the collection exists. Read it before asking the driver. If it
    /// grows during the call, the call's answer is not recorded, because another caller's answer may be newer.
    /// </summary>
    public int GetAnswerCount(string collection)
    {
        lock (gate)
        {
            return Cluster.GetAnswerCount(collection);
        }
    }

    /// <summary>Records the driver's answer that a collection exists.</summary>
    /// <param name="answerCountAtSend">The collection's <see cref="GetAnswerCount"/> before the call.</param>
    /// <param name="status">The driver's response.</param>
    /// <param name="onShardsDeleted">
    /// Called under the lock with the shards of an earlier collection of the same name, which must have been deleted.
    /// </param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordExists(
        int answerCountAtSend, GetCollectionStatusResponse status, Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetAnswerCount(status.Name) != answerCountAtSend)
            {
                return false;
            }

            var replacedShardIds = Cluster.RecordExistsAndDeletePredecessor(status);
            onShardsDeleted(replacedShardIds);
            return true;
        }
    }

    /// <summary>Records the driver's answer that a collection does not exist.</summary>
    /// <param name="answerCountAtSend">The collection's <see cref="GetAnswerCount"/> before the call.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="earlierHeartbeatResponse">
    /// A heartbeat response that arrived before the call was sent, or null. If it lists shards of the collection, they
    /// are recorded as deleted too.
    /// </param>
    /// <param name="onShardsDeleted">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordDeleted(
        int answerCountAtSend,
        string collection,
        HeartbeatResponse? earlierHeartbeatResponse,
        Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetAnswerCount(collection) != answerCountAtSend)
            {
                return false;
            }

            var assignments = ReadAssignments(earlierHeartbeatResponse)?.Items ?? [];
            var listedShardIds = assignments.Where(item => item.Collection == collection).Select(item => item.ShardId);
            var deletedShardIds = Cluster.RecordDeleted(collection, listedShardIds);
            onShardsDeleted(deletedShardIds);
            return true;
        }
    }
}
