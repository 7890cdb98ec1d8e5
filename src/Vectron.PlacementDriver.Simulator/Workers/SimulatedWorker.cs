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

    // The shards whose leader the last heartbeat truthfully named. Once the driver has acknowledged that heartbeat, it
    // must not tell any worker to bootstrap these shards.
    private readonly List<ulong> shardsWithLeaderInLastHeartbeat = [];

    private DateTimeOffset lastHeartbeatAt;
    private ulong highestAssignmentsEpoch;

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
    public RegisterWorkerRequest CreateRegistrationRequest(DateTimeOffset now)
    {
        var request = new RegisterWorkerRequest
        {
            GrpcAddress = Profile.GrpcAddress,
            RaftAddress = Profile.RaftAddress,
            Capabilities = { Profile.Capabilities },
            Timestamp = now.ToUnixTimeSeconds(),
            CpuCores = 2,
            MemoryBytes = Profile.MemoryBytes,
            DiskBytes = DiskBytes,
            Zone = Profile.Zone,
            DataIncarnation = Profile is { ReportsDiskId: true, IsSearchOnly: false } ? disk.Incarnation : "",
        };
        return Profile.SupportsNewerFields ? request : BasicWorkerRequests.From(request);
    }

    /// <summary>Accepts the id that the driver assigned.</summary>
    /// <returns>False if the registration failed, or if the id is invalid or differs from the id on disk.</returns>
    public bool TryAcceptRegistration(RegisterWorkerResponse response)
    {
        if (!response.Success || !ObservedCluster.TryParseId(response.WorkerId, out var id))
        {
            return false;
        }

        var diskHasOwner = disk.OwnerId != 0;
        if (diskHasOwner && disk.OwnerId != id)
        {
            problems.Add($"worker {disk.OwnerId} at {Profile.RaftAddress} was given the id {id}: "
                + "a real worker would panic, because its disk has the old id");
            return false;
        }

        Id = id;
        return true;
    }

    /// <summary>
    /// Advances the worker to the given time, and creates its next heartbeat: running shards, their leaders, members
    /// and progress. Call it once per heartbeat, because it also takes the pending reports and acknowledgements.
    /// </summary>
    public HeartbeatRequest CreateHeartbeat(DateTimeOffset now)
    {
        var heartbeat = new HeartbeatRequest
        {
            WorkerId = Id.ToString(CultureInfo.InvariantCulture),
            Timestamp = now.ToUnixTimeSeconds(),
            ActiveShards = runningReplicas.Count,
        };
        AdvanceTo(now);
        ReportMembership(heartbeat, now);
        shardsWithLeaderInLastHeartbeat.Clear();
        foreach (var (shardId, replica) in runningReplicas)
        {
            // The copy comes first, so that the count and the index belong together.
            if (Profile.SupportsSplits)
            {
                CopyFromOriginsAndReport(heartbeat, shardId, replica);
            }

            if (Profile.ReportsCounts)
            {
                ReportSize(heartbeat, shardId);
            }

            ReportReplica(heartbeat, shardId, replica);
            ReportNodeId(heartbeat, shardId, replica);
        }

        ReportLoad(heartbeat);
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

    /// <summary>Lets the shards that this worker leads elect other leaders, as they do after a brief pause.</summary>
    public void LoseLeadership()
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
        ForgetPendingChanges();
        highestAssignmentsEpoch = 0;
        ForgetMembershipReports();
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

    private void AdvanceTo(DateTimeOffset now)
    {
        lastHeartbeatAt = now;

        // Replicas that have rebuilt their search index by now begin to take part.
        FinishOpening(now);
    }

    private GroupView? FindGroupIfLeader(ulong shardId)
    {
        var group = groups.GetView(shardId);
        var isLeader = group is not null && group.Leader == runningReplicas[shardId].NodeId;
        return isLeader ? group : null;
    }

    private void ReportReplica(HeartbeatRequest heartbeat, ulong shardId, RunningReplica replica)
    {
        var leaderId = groups.GetLeaderKnownTo(shardId, Id);
        heartbeat.RunningShards.Add(shardId);
        heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shardId, LeaderId = leaderId });
        heartbeat.ShardProgress.Add(new ShardProgressInfo
        {
            ShardId = shardId,
            ShardEpoch = replica.Assignment.Epoch,
            AppliedIndex = GetIndexToReport(shardId, replica),
        });
        var knowsLeader = leaderId != 0;
        if (knowsLeader && Lie == WorkerLie.None)
        {
            shardsWithLeaderInLastHeartbeat.Add(shardId);
        }
    }

    private ulong GetIndexToReport(ulong shardId, RunningReplica replica)
    {
        if (replica.IsOpening)
        {
            return 0;
        }

        var index = TakesPart(replica) ? groups.GetAppliedIndex(shardId, Id) : groups.GetIndexOnDisk(shardId, Id);
        return Profile.Kind switch
        {
            WorkerKind.FullSnapshots => index,
            WorkerKind.ForgetsIndex => groups.GetStaleIndex(shardId, Id) ?? index,

            // The other kinds report 0 until the replica has applied a write since the process started.
            _ => index > replica.IndexAtStart ? index : 0,
        };
    }

    private void ReportSize(HeartbeatRequest heartbeat, ulong shardId)
    {
        var vectorCount = groups.CountVectors(shardId, Id);
        heartbeat.ShardMetrics.Add(new ShardMetrics { ShardId = shardId, VectorCount = vectorCount });
    }

    private void CopyFromOriginsAndReport(HeartbeatRequest heartbeat, ulong shardId, RunningReplica replica)
    {
        var isLeader = FindGroupIfLeader(shardId) is not null;
        if (!isLeader)
        {
            return;
        }

        foreach (var origin in replica.Assignment.Origins)
        {
            var (isCaughtUp, sealedEpoch) = groups.CatchUpWithOrigin(shardId, origin);
            heartbeat.ShardOrigins.Add(new ShardOriginInfo
            {
                ShardId = shardId,
                OriginId = origin,
                Following = isCaughtUp,
                SealedEpoch = sealedEpoch,
            });
        }
    }
}
