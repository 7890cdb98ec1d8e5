using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>
/// The replicas of a <see cref="StandInWorker"/> with change 18. In place of Raft, all workers share a folder with each
/// group's members and ids, and only worker 1 can lead. The roles follow internal/raft/raft.go of dragonboat 3.3: a
/// voter panics at its own addition as an observer, and an observer votes only once it is promoted.
/// </summary>
internal sealed class StandInGroups(LearnerDefect defect, ulong workerId, string data) : IStandInShards
{
    private const ulong Founder = 1;

    private readonly Lock gate = new();
    private readonly string shared = Directory.CreateDirectory(Path.Combine(data, "..", "..", "groups")).FullName;

    // Whether each running replica was started as an observer.
    private readonly SortedDictionary<ulong, bool> running = [];
    private readonly Dictionary<ulong, ulong> listedLearners = [];
    private readonly HashSet<ulong> startedAsMember = [];

    // The shards that this process leads.
    private readonly HashSet<ulong> elected = [];

    public bool IsReady(ulong shard)
    {
        lock (gate)
        {
            if (!running.TryGetValue(shard, out var isObserver))
            {
                return false;
            }

            var group = LoadGroup(shard);
            Replay(shard, group, isObserver);
            return group.Has(workerId) && FindReplica(shard, Founder) is { Leads: true } && HasMajority(shard, group);
        }
    }

    public string[] Read(ulong shard)
    {
        lock (gate)
        {
            var isEmpty = defect == LearnerDefect.CopiesNothing
                || (defect == LearnerDefect.IsEmptyAfterRestart && startedAsMember.Contains(shard));
            return isEmpty ? [] : LoadIds(shard);
        }
    }

    public void Write(ulong shard, IEnumerable<string> ids)
    {
        lock (gate)
        {
            if (!IsReady(shard))
            {
                throw new RpcException(new Status(StatusCode.Unavailable, $"shard {shard} not ready"));
            }

            Save($"ids-{shard}", LoadIds(shard).Concat(ids));
        }
    }

    public HeartbeatRequest CreateHeartbeat()
    {
        lock (gate)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{workerId}", RunningShards = { running.Keys } };
            foreach (var shard in running.Keys)
            {
                var leader = IsReady(shard) ? Founder : 0;
                heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard, LeaderId = leader });
                if (leader == workerId)
                {
                    heartbeat.ShardMembership.Add(Report(shard));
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
                var shard = (ulong)info["shard_id"]!;
                ulong[] replicas = [.. info["replicas"]!.AsArray().Select(id => (ulong)id!)];
                var learner = listedLearners[shard] = (ulong?)entry["learner"] ?? 0;
                Run(shard, isNamed: learner == workerId, isListed: replicas.Contains(workerId));
                if (workerId == Founder)
                {
                    Lead(shard, replicas, learner);
                }
            }
        }
    }

    private void Run(ulong shard, bool isNamed, bool isListed)
    {
        var isStart = !running.ContainsKey(shard);
        var mark = Path.Combine(data, $"learner-{shard}-{workerId}");
        var mayMark = defect switch
        {
            LearnerDefect.StartsAsVoter => false,
            LearnerDefect.MarksOnlyAtStart => isStart,
            LearnerDefect.KeepsMarkInMemory => !isListed,
            _ => true,
        };
        var mustUnmark = defect switch
        {
            LearnerDefect.KeepsMarkOfCancelledMove => false,
            LearnerDefect.DeletesMarkAtPromotion when isStart => !isNamed,
            LearnerDefect.KeepsMarkInMemory when isStart => true,
            _ => !isNamed && !isListed,
        };
        if (mustUnmark)
        {
            File.Delete(mark);
        }

        if (isNamed && mayMark)
        {
            File.WriteAllText(mark, "");
        }

        var group = LoadGroup(shard);
        if (isStart && group.Has(workerId))
        {
            startedAsMember.Add(shard);
        }

        running[shard] = File.Exists(mark);
        Replay(shard, group, running[shard]);
    }

    private void Replay(ulong shard, Group group, bool isObserver)
    {
        var wasAddedAsObserver = group.AddedAsObservers.Contains(workerId);
        if (wasAddedAsObserver && !isObserver)
        {
            Console.Error.WriteLine($"panic: [{shard:D5}:{workerId:D5}] is not an observer\n\ngoroutine 1 [running]:");
            Environment.Exit(2);
        }

        var isPromoted = wasAddedAsObserver && group.Voters.Contains(workerId) && defect != LearnerDefect.StaysObserver;
        var replica = new Replica(Environment.ProcessId, Votes: !isObserver || isPromoted, elected.Contains(shard));
        Save($"replica-{shard}-{workerId}", replica);
    }

    private void Lead(ulong shard, ulong[] replicas, ulong learner)
    {
        var group = LoadGroup(shard);
        if (2 * group.Voters.Count(id => FindReplica(shard, id) is { Votes: true }) > group.Voters.Count)
        {
            elected.Add(shard);
        }

        if (!IsReady(shard))
        {
            return;
        }

        var addsVoters = defect is LearnerDefect.AddsLearnerAsVoter or LearnerDefect.AddsVoterButReportsLearner;
        var promotes = defect is not (LearnerDefect.NeverPromotes or LearnerDefect.OnlyReportsPromotion);
        foreach (var id in replicas.Except(group.Voters).ToList())
        {
            if (id == learner && !addsVoters)
            {
                group.Observers.Add(id);
                group.AddedAsObservers.Add(id);
            }
            else if (promotes || !group.Observers.Contains(id))
            {
                group.Observers.Remove(id);
                group.Voters.Add(id);
            }
        }

        group.Voters.IntersectWith(replicas);
        if (defect != LearnerDefect.NeverRemovesLearner)
        {
            group.Observers.IntersectWith(replicas);
        }

        Save($"group-{shard}", group);
    }

    private ShardMembershipInfo Report(ulong shard)
    {
        var group = LoadGroup(shard);
        ulong[] all = [.. group.Voters, .. group.Observers];
        ulong[] named = [.. all.Where(id => id == listedLearners[shard])];
        (IEnumerable<ulong> Voters, IEnumerable<ulong> Learners) ids = defect switch
        {
            LearnerDefect.ReportsLearnerTwice => (all, group.Observers),
            LearnerDefect.ReportsNoLearner => (group.Voters, []),
            LearnerDefect.ReportsLearnerAsVoter => (all, []),
            LearnerDefect.AddsVoterButReportsLearner or LearnerDefect.OnlyReportsPromotion =>
                (all.Except(named), named),
            _ => (group.Voters, group.Observers),
        };
        return new ShardMembershipInfo { ShardId = shard, NodeIds = { ids.Voters }, LearnerIds = { ids.Learners } };
    }

    private bool HasMajority(ulong shard, Group group) =>
        2 * group.Voters.Count(id => FindReplica(shard, id) is not null) > group.Voters.Count;

    // Returns null unless the replica's process lives.
    private Replica? FindReplica(ulong shard, ulong id) =>
        Load<Replica>($"replica-{shard}-{id}") is { } replica && Directory.Exists($"/proc/{replica.ProcessId}")
            ? replica
            : null;

    private Group LoadGroup(ulong shard) => Load<Group>($"group-{shard}") ?? new Group([Founder], [], []);

    private string[] LoadIds(ulong shard) => Load<string[]>($"ids-{shard}") ?? [];

    private T? Load<T>(string name)
    {
        var path = Path.Combine(shared, name);
        return File.Exists(path) ? JsonSerializer.Deserialize<T>(File.ReadAllText(path)) : default;
    }

    // Each file has one writer. The rename keeps the other worker from reading half of it.
    private void Save<T>(string name, T value)
    {
        var path = Path.Combine(shared, name);
        File.WriteAllText($"{path}.new", JsonSerializer.Serialize(value));
        File.Move($"{path}.new", path, overwrite: true);
    }

    private sealed record Group(HashSet<ulong> Voters, HashSet<ulong> Observers, HashSet<ulong> AddedAsObservers)
    {
        public bool Has(ulong id) => Voters.Contains(id) || Observers.Contains(id);
    }

    private sealed record Replica(int ProcessId, bool Votes, bool Leads);
}
