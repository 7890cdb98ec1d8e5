using System.Buffers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>
/// Writes the JSON list of the shard replicas that a worker must host. The list is sent in the heartbeat response. The
/// list changes only when the worker's <see cref="Worker.AssignmentsRevision"/> does.
/// </summary>
/// <remarks>
/// <para>A worker stops each running shard that is missing from a non-empty list, and deletes its data. So a
/// non-empty list is always complete, and is built from a single snapshot of the state. An empty list changes nothing
/// on the worker.</para>
/// <para>Numbers are written without quotes, up to <see cref="ulong.MaxValue"/>. Shards and members are sorted by
/// id.</para>
/// <para>The list names replicas by their node ids. Only that of a search-only worker has worker ids, because such a
/// worker looks up the address of the leader.</para>
/// </remarks>
public static class AssignmentList
{
    /// <summary>Writes the list of one worker.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="worker">A worker as it is in that state.</param>
    /// <param name="output">Receives UTF-8 without a byte order mark.</param>
    public static void Write(PlacementSnapshot snapshot, Worker worker, IBufferWriter<byte> output)
    {
        var json = new CanonicalJsonWriter(output);
        json.Write("["u8);
        var separator = ""u8;
        foreach (var shard in FindListedShards(snapshot, worker))
        {
            json.Write(separator);
            separator = ","u8;
            if (worker.IsSearchOnly)
            {
                WriteSearchOnlyCopy(ref json, snapshot, shard);
            }
            else
            {
                WriteReplica(ref json, snapshot, shard, worker.Id);
            }
        }

        json.Write("]"u8);
        json.Flush();
    }

    private static IEnumerable<Shard> FindListedShards(PlacementSnapshot snapshot, Worker worker)
    {
        // The list stays empty, so that the worker deletes no shard that this cluster does not know.
        if (!ListDelivery.Decide(snapshot, worker).GetsList)
        {
            return [];
        }

        if (worker.IsSearchOnly)
        {
            return FindShardsForSearches(snapshot, worker);
        }

        if (FindFillerShard(snapshot, worker) is { } filler)
        {
            return [filler];
        }

        return worker.ShardIds
            .Select(id => snapshot.Shards[id])
            .Where(shard => ShardRetirement.IsListed(snapshot, shard, worker.Id));
    }

    // A worker ignores an empty list, and keeps all the shards of its previous list. So if the worker has no shard to
    // list, one of its deleted shards (LastShard) fills the list.
    private static Shard? FindFillerShard(PlacementSnapshot snapshot, Worker worker) =>
        worker.LastShard is { } filler && !ShardRetirement.HasListedShard(snapshot, worker) ? filler : null;

    private static IEnumerable<Shard> FindShardsForSearches(PlacementSnapshot snapshot, Worker worker)
    {
        // A search-only worker gets the shards of the whole cluster, so it needs the filler when the cluster has none.
        if (snapshot.Shards.Count == 0 && worker.LastShard is { } filler)
        {
            return [filler];
        }

        return snapshot.Shards.Values.Where(shard => IsListedForSearches(snapshot, shard));
    }

    private static bool IsListedForSearches(PlacementSnapshot snapshot, Shard shard)
    {
        if (shard.IsForming)
        {
            return false;
        }

        // A search-only worker reports no epochs, so it never releases a deleted shard. At early feature levels, a
        // deleted shard therefore always stays listed until it leaves the state.
        if (snapshot.FeatureLevel < Level5.PromptDeletion)
        {
            return true;
        }

        // Later levels make one exception. If "docs" is deleted and created again, its old shards are superseded:
        // searches in the new "docs" must not reach them.
        return !ShardRetirement.IsSuperseded(snapshot, shard);
    }

    private static void WriteReplica(
        ref CanonicalJsonWriter json, PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        WriteShardInfo(ref json, snapshot, WithNodeIds(shard), shard.GetNodeId(shard.LeaderId));
        if (shard.FindNode(workerId) is { } node)
        {
            json.WriteNumber(",\"node_id\":"u8, node.Id);
        }

        if (Learners.GetListedId(shard, workerId) is not 0 and var learnerId)
        {
            json.WriteNumber(",\"learner\":"u8, shard.GetNodeId(learnerId));
        }

        WriteMemberAddresses(ref json, snapshot, shard);
        var mustBootstrap = !shard.Bootstrapped && shard.BootstrapMembers.Contains(workerId);
        json.WriteBoolean(",\"bootstrap\":"u8, mustBootstrap);
        json.Write("}"u8);
    }

    // The result is only for writing, because its ids are not those of workers.
    private static Shard WithNodeIds(Shard shard) => shard.Nodes is null ? shard : shard with
    {
        Replicas = [.. shard.Replicas.Select(shard.GetNodeId)],
        PreferredLeaderId = shard.GetNodeId(shard.PreferredLeaderId),
    };

    // Despite its name, initial_members maps the ids of the current replicas to their Raft addresses.
    private static void WriteMemberAddresses(ref CanonicalJsonWriter json, PlacementSnapshot snapshot, Shard shard)
    {
        json.Write(",\"initial_members\":{"u8);
        var prefix = "\""u8;
        foreach (var memberId in shard.Replicas.Sort())
        {
            // A worker that lost its disk becomes absent with its last replica, but a deleted shard may still list it.
            if (snapshot.FindRaftAddress(memberId) is { } address)
            {
                json.WriteNumber(prefix, shard.GetNodeId(memberId));
                json.WriteString("\":"u8, address);
                prefix = ",\""u8;
            }
        }

        json.Write("}"u8);
    }

    // A search-only worker is never a member of the shard's Raft group. It copies the shard's data from the worker that
    // the leader_id field names.
    private static void WriteSearchOnlyCopy(ref CanonicalJsonWriter json, PlacementSnapshot snapshot, Shard shard)
    {
        WriteShardInfo(ref json, snapshot, shard, snapshot.CopyRules.FindSearchCopySource(snapshot, shard));
        json.Write(",\"initial_members\":{},\"bootstrap\":false}"u8);
    }

    // Opens a shard's entry, and writes its first member.
    private static void WriteShardInfo(
        ref CanonicalJsonWriter json, PlacementSnapshot snapshot, Shard shard, ulong leaderId)
    {
        json.WriteNumber("{\"shard_info\":{\"shard_id\":"u8, shard.Id);
        json.WriteString(",\"collection\":"u8, shard.Collection);
        json.WriteNumber(",\"key_range_start\":"u8, shard.Range.Start);
        json.WriteNumber(",\"key_range_end\":"u8, shard.Range.End);
        json.WriteIds(",\"replicas\":"u8, shard.Replicas.AsSpan());
        json.WriteNumber(",\"leader_id\":"u8, leaderId);
        if (shard.PreferredLeaderId != 0)
        {
            json.WriteNumber(",\"preferred_leader\":"u8, shard.PreferredLeaderId);
        }

        if (shard.IsForming)
        {
            json.WriteIds(",\"origins\":"u8, shard.Origins.AsSpan());
        }

        if (shard.Sealed)
        {
            json.Write(",\"sealed\":true"u8);
        }

        // It tells a worker to release the calls that it holds, and to leave the shard out of searches by name.
        if (shard.Retiring && snapshot.FeatureLevel >= Level13.GuardedSplits)
        {
            json.Write(",\"retiring\":true"u8);
        }

        json.WriteNumber(",\"epoch\":"u8, shard.Epoch);
        json.WriteNumber(",\"dimension\":"u8, shard.Dimension);
        json.WriteString(",\"distance\":"u8, DistanceName.Of(shard.Distance));
        json.WriteBoolean(",\"bootstrapped\":"u8, shard.Bootstrapped);
        json.WriteIds(",\"bootstrap_members\":"u8, shard.BootstrapMembers.AsSpan());
        json.Write("}"u8);
    }
}
