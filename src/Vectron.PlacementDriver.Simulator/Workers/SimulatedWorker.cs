using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// A worker that behaves like the real Vectron worker. It follows its latest assignment list exactly, and a restart
/// loses everything except its disk. It does no I/O and has no clock. Not thread-safe.
/// </summary>
internal sealed partial class SimulatedWorker(
    WorkerProfile profile, WorkerDisk disk, ShardGroups groups, WorkerTally tally)
{
    private readonly SortedDictionary<ulong, RunningReplica> running = [];

    // The highest epoch that this process has seen for each shard, including shards that it has stopped.
    private readonly Dictionary<ulong, ulong> epochs = [];
    private readonly List<ShardLeaderTransferAck> unsentAcks = [];
    private readonly List<string> problems = [];
    private readonly List<ulong> shardsWithReportedLeader = [];
    private ImmutableArray<ShardMembershipInfo> delayedMemberships = [];
    private ulong highestEpoch;
    private DateTimeOffset? lastMembershipAt;

    /// <summary>The worker's addresses and behaviour. They may change when the process restarts.</summary>
    public WorkerProfile Profile { get; set; } = profile;

    /// <summary>The state that survives a restart.</summary>
    public WorkerDisk Disk => disk;

    /// <summary>The id that the driver assigned; 0 before the first registration of this process.</summary>
    public ulong Id { get; private set; }

    /// <summary>The kind of false report that the worker sends, if any.</summary>
    public WorkerLie Lie { get; set; }

    /// <summary>Shards with a running replica, in ascending order.</summary>
    public IEnumerable<ulong> RunningShards => running.Keys;

    /// <summary>Creates the registration request, which is the worker's first call after a start.</summary>
    public RegisterWorkerRequest Registration(DateTimeOffset now) => StripUnknownFields(new RegisterWorkerRequest
    {
        GrpcAddress = Profile.GrpcAddress,
        RaftAddress = Profile.RaftAddress,
        Capabilities = { Profile.Capabilities },
        Timestamp = now.ToUnixTimeSeconds(),
        CpuCores = 2,
        MemoryBytes = Profile.MemoryBytes,
        DiskBytes = 500L << 30,
        Zone = Profile.Zone,
        DataIncarnation = Profile.ReportsDiskId ? disk.Incarnation : "",
    });

    /// <summary>Accepts the id that the driver assigned.</summary>
    /// <returns>False if the answer is unusable.</returns>
    public bool Registered(RegisterWorkerResponse response)
    {
        if (!response.Success || !ObservedCluster.TryParseId(response.WorkerId, out var id))
        {
            return false;
        }

        if (disk.OwnerId != 0 && disk.OwnerId != id)
        {
            problems.Add($"worker {disk.OwnerId} at {Profile.RaftAddress} was given the id {id}: a real worker would panic, because its disk has the old id");
            return false;
        }

        Id = id;
        return true;
    }

    /// <summary>Creates the next heartbeat: running shards, their leaders, members and progress.</summary>
    public HeartbeatRequest NextHeartbeat(DateTimeOffset now)
    {
        var heartbeat = new HeartbeatRequest
        {
            WorkerId = Id.ToString(CultureInfo.InvariantCulture),
            Timestamp = now.ToUnixTimeSeconds(),
            ActiveShards = running.Count,
            CpuUsagePercent = 50,
            MemoryUsagePercent = 10,
            DiskUsagePercent = 50,
        };
        ReportMembership(heartbeat, now);
        shardsWithReportedLeader.Clear();
        foreach (var (shardId, replica) in running)
        {
            var leader = groups.LeaderSeenBy(shardId, Id);
            heartbeat.RunningShards.Add(shardId);
            heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shardId, LeaderId = leader });
            heartbeat.ShardProgress.Add(Progress(shardId, replica));
            if (leader != 0 && Lie == WorkerLie.None)
            {
                shardsWithReportedLeader.Add(shardId);
            }

            if (Profile.Splits)
            {
                ReportSplit(heartbeat, shardId, replica);
            }
        }

        heartbeat.LeaderTransferAcks.AddRange(unsentAcks);
        // Sent only once, even if the heartbeat is lost.
        unsentAcks.Clear();
        Lies.Distort(heartbeat, Lie);
        return Profile.KnowsNewerFields ? heartbeat : SpecifiedFields.Of(heartbeat);
    }

    /// <summary>
    /// Hangs the replicas that this worker leads, as in a deadlock, or resumes them. A restart also ends the hang.
    /// </summary>
    public void Hang(bool hangs) => groups.Hang(Id, hangs);

    /// <summary>Ends the process; the disk is kept.</summary>
    public void Stop()
    {
        foreach (var shardId in running.Keys)
        {
            groups.Stop(shardId, Id);
        }

        running.Clear();
        epochs.Clear();
        unsentAcks.Clear();
        toReconcile.Clear();
        failedTargets.Clear();
        change = null;
        delayedMemberships = [];
        highestEpoch = 0;
        lastMembershipAt = null;
        Id = 0;
    }

    /// <summary>Replaces the disk with an empty one. Only for a stopped worker.</summary>
    public void LoseDisk()
    {
        foreach (var shardId in disk.Directories.Keys)
        {
            groups.Lose(shardId, disk.OwnerId);
        }

        disk.Replace();
    }

    /// <summary>Returns and clears the descriptions of invalid instructions from the driver.</summary>
    public ImmutableArray<string> DrainProblems()
    {
        if (problems.Count == 0)
        {
            return [];
        }

        ImmutableArray<string> drained = [.. problems];
        problems.Clear();
        return drained;
    }

    private RegisterWorkerRequest StripUnknownFields(RegisterWorkerRequest request) => Profile.KnowsNewerFields ? request : SpecifiedFields.Of(request);

    private void ReportMembership(HeartbeatRequest heartbeat, DateTimeOffset now)
    {
        var previousMemberships = delayedMemberships;
        delayedMemberships = [];
        if (lastMembershipAt is { } last && now - last < Profile.Beat * 3)
        {
            heartbeat.ShardMembership.AddRange(previousMemberships);
            return;
        }

        var memberships = CollectMembership();
        lastMembershipAt = memberships.IsEmpty ? lastMembershipAt : now;
        if (Profile.ReportsMembershipLate)
        {
            delayedMemberships = memberships;
        }
        else
        {
            heartbeat.ShardMembership.AddRange(memberships);
        }
    }

    private ImmutableArray<ShardMembershipInfo> CollectMembership()
    {
        var memberships = ImmutableArray.CreateBuilder<ShardMembershipInfo>();
        foreach (var shardId in running.Keys)
        {
            if (groups.View(shardId) is { } group && group.Leader == Id && !groups.IsHanging(shardId, Id))
            {
                memberships.Add(new ShardMembershipInfo
                {
                    ShardId = shardId,
                    ConfigChangeId = group.ConfigChangeId,
                    NodeIds = { group.Members.Keys },
                });
            }
        }

        return memberships.ToImmutable();
    }

    private void ReportSplit(HeartbeatRequest heartbeat, ulong shardId, RunningReplica replica)
    {
        heartbeat.ShardMetrics.Add(new ShardMetrics { ShardId = shardId, VectorCount = groups.VectorsOf(shardId, Id) });
        if (groups.View(shardId)?.Leader != Id)
        {
            return;
        }

        foreach (var origin in replica.Assignment.Origins)
        {
            var (following, sealedEpoch) = groups.Following(shardId, origin);
            heartbeat.ShardOrigins.Add(new ShardOriginInfo
            {
                ShardId = shardId,
                OriginId = origin,
                Following = following,
                SealedEpoch = sealedEpoch,
            });
        }
    }

    private ShardProgressInfo Progress(ulong shardId, RunningReplica replica)
    {
        var index = groups.IndexOf(shardId, Id);
        return new()
        {
            ShardId = shardId,
            ShardEpoch = replica.Assignment.Epoch,
            AppliedIndex = index > replica.IndexAtStart ? index : 0,
        };
    }
}
