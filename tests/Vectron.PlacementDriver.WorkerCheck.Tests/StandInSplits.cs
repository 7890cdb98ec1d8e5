using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>
/// The replicas of a <see cref="StandInWorker"/> with changes 20 and 21. Each is a group of one, whose commands go
/// straight into a file. A successor makes one pass with each list.
/// </summary>
internal sealed class StandInSplits(SplitDefect defect, string data) : IStandInHost
{
    private readonly Lock gate = new();
    private readonly SortedDictionary<ulong, StandInReplica> replicas = [];
    private TaskCompletionSource nextList = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns a task to wait for before asking again, or null if the shard does not hold calls.</summary>
    public Task? FindHold(ulong shard)
    {
        lock (gate)
        {
            var replica = Find(shard);
            var isSealed = replica.IsListedAsSealed
                || (replica.Seal > replica.Epoch && defect != SplitDefect.HoldsOnlyForListedSeal);
            var isReplaced = replica.IsRetiring && defect != SplitDefect.IgnoresRetiring;
            return isSealed && !isReplaced ? nextList.Task : null;
        }
    }

    public void CheckEpoch(ulong shard, ulong epoch)
    {
        lock (gate)
        {
            if (Find(shard).Epoch != epoch)
            {
                throw Refuse("stale shard epoch");
            }
        }
    }

    public Point? Get(ulong shard, string id)
    {
        lock (gate)
        {
            return Find(shard).Points.TryGetValue(id, out var bytes) ? Point.Parser.ParseFrom(bytes) : null;
        }
    }

    public void Write(ulong shard, IEnumerable<Point> points) => Commit(shard, replica =>
    {
        foreach (var point in points)
        {
            replica.Points[point.Id] = point.ToByteArray();
            replica.Writes++;
        }
    });

    /// <summary>Keeps a point in the log if its entry comes behind the seal.</summary>
    public void LogIfRefused(ulong shard, Point point)
    {
        lock (gate)
        {
            if (Find(shard) is { Seal: not 0 } replica)
            {
                replica.Refused[point.Id] = point.ToByteArray();
                Save(shard);
            }
        }
    }

    public void Delete(ulong shard, string id) => Commit(shard, replica => replica.Points.Remove(id));

    public string[] Search(ulong shard, string collection)
    {
        lock (gate)
        {
            var searched = shard == 0
                ? replicas.Values.Where(replica => replica.Collection == collection && IsSearchedByName(replica))
                : [Find(shard)];
            return [.. searched.SelectMany(replica => replica.Points.Keys)];
        }
    }

    public HeartbeatRequest CreateHeartbeat()
    {
        lock (gate)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = "1", RunningShards = { replicas.Keys } };
            foreach (var (shard, replica) in replicas)
            {
                ReportCount(heartbeat, shard, replica);
                ReportOrigin(heartbeat, shard, replica);
            }

            return heartbeat;
        }
    }

    public void Apply(string list)
    {
        lock (gate)
        {
            var infos = JsonNode.Parse(list)!.AsArray()
                .Select(entry => entry!["shard_info"]!)
                .ToDictionary(info => (ulong)info["shard_id"]!);
            foreach (var shard in replicas.Keys.Except(infos.Keys).ToList())
            {
                Drop(shard);
            }

            // An origin has a lower id than its successors, so it is sealed before their passes.
            foreach (var (shard, info) in infos)
            {
                var replica = replicas[shard] = replicas.GetValueOrDefault(shard) ?? Open(shard, info);
                replica.Info = info;
                ObeySeal(replica);
                MakePass(replica);
                Save(shard);
            }

            nextList.SetResult();
            nextList = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private static RpcException Refuse(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));

    private StandInReplica Find(ulong shard) => replicas.GetValueOrDefault(shard) ?? throw Refuse("unknown shard");

    private void Commit(ulong shard, Action<StandInReplica> change)
    {
        lock (gate)
        {
            var replica = Find(shard);
            if (replica.Seal != 0 && defect == SplitDefect.AcknowledgesRefusedWrites)
            {
                return;
            }

            if (replica.Seal != 0 || (replica.Origin is not null && defect == SplitDefect.RefusesEarlyWrites))
            {
                throw Refuse("the shard takes no writes");
            }

            change(replica);
            Save(shard);
        }
    }

    private bool IsSearchedByName(StandInReplica replica) => defect switch
    {
        SplitDefect.SearchesSuccessors => !replica.IsRetiring,
        SplitDefect.SearchesRetiringShards => replica.Origin is null,
        SplitDefect.SkipsSealedShards => replica.Origin is null && !replica.IsListedAsSealed,
        _ => replica.Origin is null && !replica.IsRetiring,
    };

    private void ReportCount(HeartbeatRequest heartbeat, ulong shard, StandInReplica replica)
    {
        if (defect == SplitDefect.ReportsNoCounts)
        {
            return;
        }

        var count = Math.Max(replica.Points.Count, defect == SplitDefect.CountsEveryWrite ? replica.Writes : 0);
        count = defect == SplitDefect.CountsNoStoredKeys && !replica.IsNew ? 0 : count;
        heartbeat.ShardMetrics.Add(new ShardMetrics { ShardId = shard, VectorCount = count });
    }

    private void ReportOrigin(HeartbeatRequest heartbeat, ulong shard, StandInReplica replica)
    {
        if (replica.Origin is not { } origin)
        {
            return;
        }

        heartbeat.ShardOrigins.Add(new ShardOriginInfo
        {
            ShardId = shard,
            OriginId = origin,
            Following = replica.IsFollowing && defect != SplitDefect.NeverFollows,
            SealedEpoch = defect == SplitDefect.ForgetsSealedEpoch && !replica.HasJustFinished ? 0 : replica.FinishedAt,
        });
    }

    private void ObeySeal(StandInReplica replica)
    {
        if (replica.IsListedAsSealed)
        {
            replica.Seal = defect == SplitDefect.NeverSeals ? 0 : replica.Epoch;
            return;
        }

        var mayLift = replica.Epoch > replica.Seal || defect == SplitDefect.LiftsSealForOlderList;
        if (mayLift && defect != SplitDefect.NeverLiftsSeal)
        {
            replica.Seal = 0;
        }
    }

    private void MakePass(StandInReplica successor)
    {
        var isForgotten = defect == SplitDefect.CopiesOnlyNewShards && !successor.IsNew;
        var isFinished = successor.FinishedAt != 0 && defect != SplitDefect.CopiesAfterLastCommand;
        if (successor.Origin is not { } id || successor.IsRetiring || isFinished || isForgotten)
        {
            return;
        }

        var origin = replicas[id];
        if (defect != SplitDefect.SkipsLastPass || !successor.IsFollowing)
        {
            Copy(origin, successor);
        }

        successor.IsFollowing = true;
        successor.FinishedAt = origin.Seal;
        successor.HasJustFinished = origin.Seal != 0;
    }

    private void Copy(StandInReplica origin, StandInReplica successor)
    {
        if (defect != SplitDefect.CopiesNoDeletes)
        {
            successor.Points.Keys.Except(origin.Points.Keys).ToList().ForEach(id => successor.Points.Remove(id));
        }

        foreach (var (id, bytes) in origin.Points)
        {
            var isForeign = !successor.Owns(id) && defect != SplitDefect.CopiesAllKeys;
            if (isForeign || (defect == SplitDefect.CopiesNoUpdates && successor.Points.ContainsKey(id)))
            {
                continue;
            }

            var point = Point.Parser.ParseFrom(bytes);
            point.Metadata = defect == SplitDefect.CopiesNoMetadata ? ByteString.Empty : point.Metadata;
            successor.Points[id] = point.ToByteArray();
        }
    }

    private StandInReplica Open(ulong shard, JsonNode info)
    {
        if (!File.Exists(GetPath(shard)))
        {
            return new StandInReplica { IsNew = true };
        }

        if (defect == SplitDefect.PanicsAtReplacedOrigin && info["retiring"] is not null)
        {
            Console.Error.WriteLine("panic: the shard is replaced\n\ngoroutine 1 [running]:");
            Environment.Exit(2);
        }

        var replica = JsonSerializer.Deserialize<StandInReplica>(File.ReadAllText(GetPath(shard)))!;
        replica.Seal = defect == SplitDefect.KeepsSealInMemory ? 0 : replica.Seal;
        if (replica.Seal == 0 && defect == SplitDefect.ReplaysRefusedWrites)
        {
            replica.Refused.ToList().ForEach(entry => replica.Points[entry.Key] = entry.Value);
        }

        replica.Refused.Clear();
        return replica;
    }

    // Without change 2, the range of a shard's keys also covers all shards with higher ids.
    private void Drop(ulong shard)
    {
        replicas.Remove(shard);
        File.Delete(GetPath(shard));
        if (defect == SplitDefect.DropsSuccessorsWithOrigin)
        {
            replicas.Where(other => other.Key > shard).ToList().ForEach(other => other.Value.Points.Clear());
        }
    }

    // The rename keeps a kill from leaving half a file.
    private void Save(ulong shard)
    {
        File.WriteAllText($"{GetPath(shard)}.new", JsonSerializer.Serialize(replicas[shard]));
        File.Move($"{GetPath(shard)}.new", GetPath(shard), overwrite: true);
    }

    private string GetPath(ulong shard) => Path.Combine(data, $"replica-{shard}");
}
