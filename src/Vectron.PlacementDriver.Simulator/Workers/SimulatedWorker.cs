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
    private readonly SortedDictionary<ulong, RunningReplica> runningReplicas = [];

    // The highest epoch that this process has seen for each shard, including shards that it has stopped.
    private readonly Dictionary<ulong, ulong> epochsByShardId = [];
    private readonly List<ShardLeaderTransferAck> unsentAcks = [];
    private readonly List<string> problems = [];
    private readonly List<ulong> shardsWithReportedLeader = [];
    private ImmutableArray<ShardMembershipInfo> delayedMemberships = [];
    private ulong highestAssignmentsEpoch;
    private DateTimeOffset? lastMembershipReportAt;

    /// <summary>The worker's addresses and behaviour. They may change when the process restarts.</summary>
    public WorkerProfile Profile { get; set; } = profile;

    /// <summary>The state that survives a restart.</summary>
    public WorkerDisk Disk => disk;

    /// <summary>The id that the driver assigned; 0 before the first registration of this process.</summary>
    public ulong Id { get; private set; }

    /// <summary>The kind of false report that the worker sends, if any.</summary>
    public WorkerLie Lie { get; set; }

    /// <summary>Shards with a running replica, in ascending order.</summary>
    public IEnumerable<ulong> RunningShards => runningReplicas.Keys;

    /// <summary>Creates the registration request, which is the worker's first call after a start.</summary>
    public RegisterWorkerRequest CreateRegistrationRequest(DateTimeOffset now) => StripUnsupportedFields(new RegisterWorkerRequest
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
    /// <returns>False if the registration failed, or if the id is invalid or differs from the id on disk.</returns>
    public bool TryAcceptRegistration(RegisterWorkerResponse response)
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
    public HeartbeatRequest CreateHeartbeat(DateTimeOffset now)
    {
        var heartbeat = new HeartbeatRequest
        {
            WorkerId = Id.ToString(CultureInfo.InvariantCulture),
            Timestamp = now.ToUnixTimeSeconds(),
            ActiveShards = runningReplicas.Count,
            CpuUsagePercent = 50,
            MemoryUsagePercent = 10,
            DiskUsagePercent = 50,
        };
        FinishOpening(now);
        ReportMembership(heartbeat, now);
        shardsWithReportedLeader.Clear();
        foreach (var (shardId, replica) in runningReplicas)
        {
            var leader = groups.GetLeaderKnownTo(shardId, Id);
            heartbeat.RunningShards.Add(shardId);
            heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shardId, LeaderId = leader });
            heartbeat.ShardProgress.Add(CreateProgress(shardId, replica));
            if (leader != 0 && Lie == WorkerLie.None)
            {
                shardsWithReportedLeader.Add(shardId);
            }

            if (Profile.SupportsSplits)
            {
                ReportSplitProgress(heartbeat, shardId, replica);
            }
        }

        heartbeat.LeaderTransferAcks.AddRange(unsentAcks);
        // Each acknowledgement is sent only once, even if the heartbeat is lost.
        unsentAcks.Clear();
        HeartbeatFalsifier.Falsify(heartbeat, Lie);
        return Profile.SupportsNewerFields ? heartbeat : BasicWorkerRequests.From(heartbeat);
    }

    /// <summary>
    /// Starts or ends a simulated deadlock. A replica on this worker hangs only if it is its shard's leader.
    /// Restarting the worker also ends the deadlock.
    /// </summary>
    public void SetHanging(bool isHanging) => groups.SetHanging(Id, isHanging);

    /// <summary>Pauses just long enough for the shards that this worker leads to elect other leaders.</summary>
    public void Pause()
    {
        foreach (var shardId in runningReplicas.Keys)
        {
            groups.ElectAnotherLeader(shardId, Id);
        }
    }

    /// <summary>Stops the process. The disk is retained.</summary>
    public void Stop()
    {
        foreach (var shardId in runningReplicas.Keys)
        {
            groups.Stop(shardId, Id);
        }

        runningReplicas.Clear();
        epochsByShardId.Clear();
        unsentAcks.Clear();
        assignmentsToReconcile.Clear();
        failedTargets.Clear();
        currentChange = null;
        delayedMemberships = [];
        highestAssignmentsEpoch = 0;
        lastMembershipReportAt = null;
        Id = 0;
    }

    /// <summary>Replaces the disk with an empty one. The worker must be stopped.</summary>
    public void LoseDisk()
    {
        foreach (var shardId in disk.Directories.Keys)
        {
            groups.LoseDisk(shardId, disk.OwnerId);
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

        ImmutableArray<string> result = [.. problems];
        problems.Clear();
        return result;
    }

    private RegisterWorkerRequest StripUnsupportedFields(RegisterWorkerRequest request) => Profile.SupportsNewerFields ? request : BasicWorkerRequests.From(request);

    // Every third heartbeat collects the members of the groups that this worker leads. A worker that reports late sends
    // them with the following heartbeat.
    private void ReportMembership(HeartbeatRequest heartbeat, DateTimeOffset now)
    {
        var previousMemberships = delayedMemberships;
        delayedMemberships = [];
        if (lastMembershipReportAt is { } last && now - last < Profile.HeartbeatInterval * 3)
        {
            heartbeat.ShardMembership.AddRange(previousMemberships);
            return;
        }

        var memberships = CollectMembership();
        lastMembershipReportAt = memberships.IsEmpty ? lastMembershipReportAt : now;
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
        foreach (var shardId in runningReplicas.Keys)
        {
            if (groups.GetView(shardId) is { } group && group.Leader == Id && !groups.IsHanging(shardId, Id))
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

    private void ReportSplitProgress(HeartbeatRequest heartbeat, ulong shardId, RunningReplica replica)
    {
        heartbeat.ShardMetrics.Add(new ShardMetrics { ShardId = shardId, VectorCount = groups.CountVectors(shardId, Id) });
        if (groups.GetView(shardId)?.Leader != Id)
        {
            return;
        }

        foreach (var origin in replica.Assignment.Origins)
        {
            var (following, sealedEpoch) = groups.CatchUpWithOrigin(shardId, origin);
            heartbeat.ShardOrigins.Add(new ShardOriginInfo
            {
                ShardId = shardId,
                OriginId = origin,
                Following = following,
                SealedEpoch = sealedEpoch,
            });
        }
    }

    // A worker reports index 0 until the replica has applied a write since the process started.
    private ShardProgressInfo CreateProgress(ulong shardId, RunningReplica replica)
    {
        var index = TakesPart(replica) ? groups.GetAppliedIndex(shardId, Id) : groups.GetIndexOnDisk(shardId, Id);
        return new()
        {
            ShardId = shardId,
            ShardEpoch = replica.Assignment.Epoch,
            AppliedIndex = index > replica.IndexAtStart ? index : 0,
        };
    }
}
