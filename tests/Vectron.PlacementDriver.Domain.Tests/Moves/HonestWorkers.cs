using System.Text.Json;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>
/// Simulated workers that follow their assignment lists. Their shard groups behave like Raft groups: they track current
/// and former members, and change nothing without a majority.
/// </summary>
internal sealed class HonestWorkers(TestCluster cluster)
{
    private const long HeartbeatIntervalMs = 5_000;
    private const long MembershipIntervalMs = 15_000;

    private readonly SortedDictionary<ulong, Group> groups = [];
    private readonly SortedDictionary<(ulong Worker, ulong Shard), ulong> epochs = [];
    private readonly SortedDictionary<ulong, long> lastMembershipReportMs = [];

    // The workers that the driver knew to be silent when it changed a shard's members.
    private readonly SortedDictionary<(ulong Shard, ulong Epoch), ulong[]> silentWorkersAtEpoch = [];

    /// <summary>Workers that neither send heartbeats nor take part in their groups.</summary>
    public SortedSet<ulong> Dead { get; } = [];

    /// <summary>Workers that take part in their groups but cannot reach the driver.</summary>
    public SortedSet<ulong> CutOff { get; } = [];

    /// <summary>Workers that do not start newly assigned shards.</summary>
    public SortedSet<ulong> FailingToStart { get; } = [];

    /// <summary>Workers whose heartbeat responses get lost.</summary>
    public SortedSet<ulong> LosingResponses { get; } = [];

    /// <summary>Whether shards receive writes. If so, each heartbeat of a leader adds one write.</summary>
    public bool Writes { get; set; } = true;

    /// <summary>
    /// The load that a worker reports for a shard, by worker id and shard id. Null means that no load is reported.
    /// </summary>
    public Func<ulong, ulong, ShardLoad>? LoadOf { get; set; }

    /// <summary>A worker's disk usage in thousandths of a percent, given its id and its number of running replicas; null to report none.</summary>
    public Func<ulong, int, int>? DiskOf { get; set; }

    /// <summary>The number of replicas that were added to groups.</summary>
    public int Added { get; private set; }

    /// <summary>Harmful instructions that the driver gave to workers. Tests expect none.</summary>
    public List<string> Violations { get; } = [];

    public Group this[ulong shard] => groups[shard];

    /// <summary>Runs until every shard has a leader that the driver knows about.</summary>
    public HonestWorkers Bootstrap()
    {
        Run(30_000);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Bootstrapped);
        return this;
    }

    /// <summary>Advances the clock while workers send heartbeats and the driver runs its periodic tasks.</summary>
    public void Run(long ms)
    {
        for (var endUnixMs = cluster.UnixMs + ms; cluster.UnixMs < endUnixMs;)
        {
            cluster.UnixMs += HeartbeatIntervalMs;
            foreach (var id in cluster.Current.Workers.Keys.Where(id => !Dead.Contains(id) && !CutOff.Contains(id)).ToArray())
            {
                Beat(id);
            }

            Elect();
            Schedule();
        }
    }

    /// <summary>Sends one heartbeat of a worker and then applies the assignment list in the response.</summary>
    public void Beat(ulong id)
    {
        var due = cluster.UnixMs - lastMembershipReportMs.GetValueOrDefault(id) >= MembershipIntervalMs;
        lastMembershipReportMs[id] = due ? cluster.UnixMs : lastMembershipReportMs.GetValueOrDefault(id);
        var running = RunningOn(id).ToArray();
        foreach (var (shard, group) in running.Where(entry => Writes && entry.Group.Leader == id))
        {
            group.Write();
            _ = shard;
        }

        cluster.Do(TestCluster.Heartbeat(id) with
        {
            Load = WorkerLoad.None with { DiskMilliPercent = DiskOf?.Invoke(id, running.Length) ?? 0 },
            RunningShards = [.. running.Select(entry => entry.Shard)],
            Leaders = [.. running.Where(entry => entry.Group.Leader != 0).Select(entry => new ShardLeaderReport(entry.Shard, entry.Group.LeaderSeenBy(id)))],
            Memberships = [.. running.Where(entry => due && entry.Group.Leader == id).Select(
                entry => new ShardMembershipReport(entry.Shard, entry.Group.ChangeId, [.. entry.Group.Members]))],
            Progress = [.. running.Select(
                entry => new ShardProgressReport(entry.Shard, entry.Group.IndexOf(id), epochs.GetValueOrDefault((id, entry.Shard))))],
            ShardLoads = LoadOf is null ? [] : [.. running.Select(entry => LoadOf(id, entry.Shard))],
        });
        RecordSilentWorkers();
        if (!LosingResponses.Contains(id))
        {
            ApplyAssignments(id);
        }
    }

    /// <summary>Finds dead workers, reviews the running moves and plans new moves.</summary>
    public void Schedule()
    {
        var state = cluster.Current;
        cluster.Do(new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, cluster.UnixMs, 0)));
        cluster.Do(new MarkWorkersDown(LivenessCheck.FindDown(state, cluster.UnixMs, 0)));
        if (ShardBootstrap.FindReplaceableShards(cluster.Current) is { IsEmpty: false } lost)
        {
            cluster.Do(new ReplaceUnledShards(lost));
        }

        if (MoveTimeouts.FindDue(cluster.Current, cluster.UnixMs) is { IsEmpty: false } due)
        {
            cluster.Do(new ReviewMoves(due));
        }

        if (LeaderPlanner.Plan(cluster.Current) is { IsEmpty: false } leaders)
        {
            cluster.Do(new PreferLeaders(leaders));
        }

        if (MovePlanner.Plan(cluster.Current) is { IsEmpty: false } moves)
        {
            var outcome = cluster.Do(new StartMoves(moves));
            outcome.Id.Should().Be((ulong)moves.Length, "a planned move must be valid in the state that it was planned from: {0}", outcome.Message);
        }
    }

    /// <summary>Restarts a worker, which loses its in-memory state.</summary>
    public void Restart(ulong id)
    {
        foreach (var key in epochs.Keys.Where(key => key.Worker == id).ToArray())
        {
            epochs.Remove(key);
        }

        foreach (var group in groups.Values)
        {
            group.Forget(id);
        }

        var known = cluster.Current.FindWorker(id);
        var registration = TestCluster.Registration((int)id);
        cluster.Do(known is null ? registration : registration with { Resources = known.Resources, Location = known.Location });
    }

    private void RecordSilentWorkers()
    {
        ulong[] silent = [.. cluster.Current.Workers.Values.Where(worker => !worker.Healthy).Select(worker => worker.Id)];
        foreach (var shard in cluster.Current.MovingShards.Select(id => cluster.Current.Shards[id]))
        {
            silentWorkersAtEpoch.TryAdd((shard.Id, shard.Epoch), silent);
        }
    }

    private IEnumerable<(ulong Shard, Group Group)> RunningOn(ulong worker) =>
        groups.Where(entry => entry.Value.Running.Contains(worker)).Select(entry => (entry.Key, entry.Value));

    private bool IsLive(ulong worker) => !Dead.Contains(worker);

    private void Elect()
    {
        foreach (var group in groups.Values)
        {
            group.Elect(IsLive);
        }
    }

    private void ApplyAssignments(ulong id)
    {
        var list = cluster.List(id).EnumerateArray().ToArray();
        if (list.Length == 0)
        {
            return;
        }

        var assigned = list.ToDictionary(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64());
        foreach (var (shard, group) in RunningOn(id).Where(entry => !assigned.ContainsKey(entry.Shard)).ToArray())
        {
            if (group.Members.Contains(id))
            {
                Violations.Add($"worker {id} was told to delete shard {shard} while it was a member");
            }

            group.Stop(id);
        }

        foreach (var (shard, item) in assigned)
        {
            StartReplica(id, shard, item);
        }
    }

    private void StartReplica(ulong id, ulong shard, JsonElement item)
    {
        var info = item.GetProperty("shard_info");
        ulong[] replicas = [.. info.GetProperty("replicas").EnumerateArray().Select(entry => entry.GetUInt64())];
        if (FailingToStart.Contains(id) && !(groups.TryGetValue(shard, out var known) && known.Running.Contains(id)))
        {
            return;
        }

        if (!groups.TryGetValue(shard, out var group))
        {
            if (!item.GetProperty("bootstrap").GetBoolean())
            {
                return;
            }

            groups[shard] = group = new Group(replicas);
        }

        group.Running.Add(id);
        epochs[(id, shard)] = info.GetProperty("epoch").GetUInt64();
        if (group.Leader == id && group.HasQuorum(IsLive))
        {
            Reconcile(id, shard, group, replicas);
            ApplyPreferredLeader(id, info, group);
        }
    }

    private void ApplyPreferredLeader(ulong id, JsonElement info, Group group)
    {
        if (cluster.Worker(id).Capabilities.Contains(WorkerCapability.LeaderTransfer)
            && info.TryGetProperty("preferred_leader", out var preferred))
        {
            group.LeadershipTransfer([preferred.GetUInt64()], IsLive);
        }
    }

    private void Reconcile(ulong id, ulong shard, Group group, ulong[] replicas)
    {
        if (!replicas.Contains(id))
        {
            group.LeadershipTransfer(replicas, IsLive);
            return;
        }

        foreach (var added in replicas.Where(entry => !group.Members.Contains(entry)))
        {
            Added++;
            if (!group.Add(added))
            {
                Violations.Add($"worker {added} was added to shard {shard} although it is a former member");
            }
        }

        foreach (var extra in group.Members.Where(entry => !replicas.Contains(entry)).ToArray())
        {
            group.Remove(extra);
        }

        // A member may die after the driver ordered a change and before the group applies it. The driver cannot prevent
        // that, so this counts as a violation only if the driver already knew that the member was silent.
        var missing = group.Members.Where(entry => !group.Running.Contains(entry) || !IsLive(entry)).ToArray();
        var knownSilent = silentWorkersAtEpoch.GetValueOrDefault((shard, epochs[(id, shard)]), []);
        if (!group.HasQuorum(IsLive) && missing.Any(knownSilent.Contains))
        {
            Violations.Add($"shard {shard} lost its quorum in a membership change: members {string.Join(", ", group.Members)}, missing {string.Join(", ", missing)}");
        }
    }
}
