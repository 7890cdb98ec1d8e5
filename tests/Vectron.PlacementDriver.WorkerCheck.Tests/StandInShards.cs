using System.Globalization;
using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>
/// The replicas of a <see cref="StandInWorker"/>. Each is a file of ids in its store. In place of Raft, a new member
/// reads the file of worker 1, which has founded the group. An empty file stands for the Raft log of each node id.
/// </summary>
internal sealed class StandInShards(Defect defect, ulong workerId, string store, string logs) : IStandInShards
{
    private readonly Lock gate = new();
    private readonly SortedDictionary<ulong, (ulong NodeId, ulong[] Replicas)> running = [];
    private readonly HashSet<ulong> shardsWithIndex = [];

    public bool IsReady(ulong shard)
    {
        lock (gate)
        {
            return running.TryGetValue(shard, out var replica) && replica.Replicas.Contains(replica.NodeId);
        }
    }

    public string[] Read(ulong shard)
    {
        lock (gate)
        {
            return File.Exists(GetPath(shard)) ? File.ReadAllLines(GetPath(shard)) : [];
        }
    }

    public void Write(ulong shard, IEnumerable<string> ids)
    {
        lock (gate)
        {
            File.AppendAllLines(GetPath(shard), ids);
            shardsWithIndex.Add(shard);
        }
    }

    public HeartbeatRequest CreateHeartbeat()
    {
        lock (gate)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{workerId}" };
            foreach (var (shard, (nodeId, replicas)) in running)
            {
                heartbeat.RunningShards.Add(shard);
                var index = shardsWithIndex.Contains(shard) ? 3UL : 0;
                heartbeat.ShardProgress.Add(new ShardProgressInfo { ShardId = shard, AppliedIndex = index });
                if (nodeId != workerId && defect != Defect.ReportsNoNodeId)
                {
                    heartbeat.ShardNodes.Add(new ShardNodeInfo { ShardId = shard, NodeId = nodeId });
                }

                if (replicas[0] == (defect == Defect.LeadsUnderWorkerId ? workerId : nodeId))
                {
                    heartbeat.ShardMembership.Add(new ShardMembershipInfo { ShardId = shard, NodeIds = { replicas } });
                }
            }

            return heartbeat;
        }
    }

    public void Apply(string list)
    {
        lock (gate)
        {
            foreach (var entry in JsonNode.Parse(list)!.AsArray())
            {
                var info = entry!["shard_info"]!;
                ulong[] replicas = [.. info["replicas"]!.AsArray().Select(id => (ulong)id!)];
                Run((ulong)info["shard_id"]!, (ulong?)entry["node_id"] ?? workerId, replicas);
            }
        }
    }

    private void Run(ulong shard, ulong nodeId, ulong[] replicas)
    {
        Directory.CreateDirectory(store);
        var wasMember = IsReady(shard);
        ulong[] knownIds =
        [
            .. Directory.GetFiles(logs, $"{shard}-*")
                .Select(path => ulong.Parse(Path.GetFileName(path).Split('-')[1], CultureInfo.InvariantCulture)),
        ];
        var isNewId = nodeId != workerId && !knownIds.Contains(nodeId);
        var isLowerId = knownIds.Any(id => id > nodeId) && defect != Defect.StartsUnderLowerId;
        var isMemberWithoutLog = isNewId && replicas.Contains(nodeId) && defect != Defect.ErasesMemberWithoutLog;
        if (isLowerId || isMemberWithoutLog)
        {
            if (defect == Defect.ErasesSkippedShard)
            {
                Erase(shard);
            }

            return;
        }

        var erasesAgain = defect == Defect.ErasesAtEveryStart && nodeId != workerId && !running.ContainsKey(shard);
        if (isNewId || erasesAgain)
        {
            Erase(shard);
        }

        File.WriteAllText(Path.Combine(logs, $"{shard}-{nodeId}"), "");
        running[shard] = (nodeId, replicas);
        if (!wasMember && IsReady(shard) && replicas.Length > 1)
        {
            var foundersFile = Directory
                .EnumerateFiles(Path.Combine(store, "..", "..", ".."), $"ids-1-{shard}", SearchOption.AllDirectories);
            Write(shard, File.ReadAllLines(foundersFile.Single()));
        }
    }

    private void Erase(ulong shard)
    {
        if (defect != Defect.KeepsOldVectors)
        {
            File.Delete(GetPath(shard));
        }

        if (defect == Defect.ErasesLaterShards)
        {
            File.Delete(GetPath(shard + 1));
        }

        if (defect != Defect.KeepsOldIndex)
        {
            shardsWithIndex.Remove(shard);
        }
    }

    private string GetPath(ulong shard) => Path.Combine(store, $"ids-{workerId}-{shard}");
}
