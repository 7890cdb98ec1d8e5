using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Finds what remains of a storm's jobs, and whether only an operator can end it.</summary>
internal sealed class OpenWork
{
    private const int FullDiskPercent = 86;

    // The driver may give up a move's target that is away for longer.
    private static readonly TimeSpan RebootTime = TimeSpan.FromSeconds(100);

    private readonly StormRun storm;
    private readonly Dictionary<string, int> zonesAtStart;
    private readonly HashSet<ulong> shardIdsAtStart;
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> givenUpEarly = [];

    public OpenWork(StormRun storm)
    {
        this.storm = storm;
        shardIdsAtStart = [.. storm.ActiveShards.Select(shard => shard.Id)];
        zonesAtStart = storm.ActiveShards.GroupBy(shard => shard.Collection).ToDictionary(
            shards => shards.Key, shards => shards.Min(shard => CountZones(storm.State, shard.Replicas)));
        storm.Run.Applied += NoteRollBacks;
    }

    private IEnumerable<WorkerProcess> Usable => storm.Processes.Where(process =>
        Absences.IsConnected(process)
        && storm.State.FindWorker(process.Id) is { IsDraining: false, IsSearchOnly: false, IsRetired: false });

    /// <summary>Lists each shard that is not as it should be, with what is wrong.</summary>
    public List<(Shard Shard, string Problem)> List()
    {
        var open = new List<(Shard, string)>();
        var plannedIds = MovePlanner.Plan(storm.State).Select(move => move.ShardId).ToHashSet();
        foreach (var shard in storm.ActiveShards)
        {
            var problem = FindProblem(shard) ?? (plannedIds.Contains(shard.Id) ? "moves are still planned" : null);
            if (problem is not null)
            {
                open.Add((shard, problem));
            }
        }

        return open;
    }

    /// <summary>Says what a shard lacks that no driver can give it; null if it lacks nothing.</summary>
    public Excuse? FindExcuse(Shard shard)
    {
        if (storm.State.Freeze is { } freeze)
        {
            return storm.Processes.Any(process => IsUnknownOrRestarted(process, freeze.SinceUnixMs))
                ? Excuse.OutdatedBackup
                : storm.Processes.All(Absences.IsConnected) ? null : Excuse.MissingWorker;
        }

        var members = shard.Replicas.Select(storm.FindProcess).OfType<WorkerProcess>().ToArray();
        var isSplitting = storm.State.Collections[shard.Collection].Split is not null;
        var incapable = members.Union(GetUsable(shard))
            .Where(process => !CanCopy(process.Worker.Profile, isSplitting))
            .ToArray();
        var hasCapableSpare = Usable.Except(incapable).Any(process => CanJoin(process, shard));
        if (incapable.Length > 0 && (isSplitting || !hasCapableSpare || incapable.Any(members.Contains)))
        {
            return Excuse.MissingCapability;
        }

        var hasTooFewWorkers = GetUsable(shard).Count(process => !process.Worker.IsIsolated) < shard.ReplicationFactor;
        var isHeldByClosedPort = members.Any(each => IsIsolatedAndAloneInItsZone(each, shard))
            && !CanDoWithoutOneWorker(shard);
        if (hasTooFewWorkers || isHeldByClosedPort)
        {
            return Excuse.MissingWorker;
        }

        // A split keeps both copies on the same disks for a while.
        if (isSplitting && members.Any(each => GetDiskPercent(each, added: each.Worker.CountUsedDisk()) > 70))
        {
            return Excuse.MissingWorker;
        }

        var wholeCount = members.Count(process => storm.Groups.GetCopy(shard.Id, process.Id).IsWhole);
        if (storm.Groups.WasDamaged(shard.Id) && wholeCount <= shard.Replicas.Length / 2)
        {
            return Excuse.MissingConsent;
        }

        // Beside a surplus, a mark or an unproven target, only a scrub could show what an absent copy alone holds.
        var needsAllCopies = (shard.Replicas.Length > shard.ReplicationFactor && shard.IsSurplusFromMove is null)
            || (shard.Move is { Phase: MovePhase.RemovalDue, HasTarget: true, RemovesFirst: false } move
                && !storm.State.IsCredible(shard, move.TargetId))
            || storm.State.GetReplicas(shard).Any(replica => replica.IsMarked);
        if (needsAllCopies && !members.All(Absences.IsConnected))
        {
            return Excuse.MissingWorker;
        }

        // No order reaches a group without a majority, or one whose leader cannot reach the driver.
        var leaderId = NodeIds.GetWorkerId(storm.Groups.GetView(shard.Id)?.Leader ?? 0);
        var isOutOfReach = storm.Groups.CanCommit(shard.Id)
            ? storm.FindProcess(leaderId) is { IsCutOff: true }
            : storm.Absences.OutSince.Count > 0;
        return isOutOfReach || members.Any(LeadsUnreached) || !Usable.Any(process => CanJoin(process, shard))
            ? Excuse.MissingWorker
            : null;
    }

    /// <summary>Whether a shard lacks a worker only because a move gave one up for good while it rebooted.</summary>
    public bool IsNeededWorkerBarred(Shard shard)
    {
        var needsWorker = shard.Replicas.Length < shard.ReplicationFactor
            || shard.Replicas.Any(id => storm.State.Workers[id].IsDraining);
        return needsWorker
            && shard.Move is null
            && Usable.Any(each => givenUpEarly.Contains((shard.Id, each.Id)) && !shard.Replicas.Contains(each.Id))
            && !Usable.Any(each => CanJoin(each, shard));
    }

    /// <summary>Whether balancing tries a worker with a closed port again, and has not done so for too long.</summary>
    public bool IsNewTryAtClosedPort(ShardMove? move) =>
        move is { Kind: MoveKind.Rebalance } or { IsRollBack: true }
        && storm.FindProcess(move.IsRollBack ? move.SourceId : move.TargetId) is { Worker.IsIsolated: true }
        && storm.State.ClockUnixMs - move.StartedUnixMs
            < storm.State.Settings.EffectiveDownAfterMs + RebootTime.TotalMilliseconds;

    private static bool CanCopy(WorkerProfile profile, bool isSplitting) =>
        profile.HasVectorsInSnapshots && (profile.SupportsSplits || !isSplitting);

    private static int CountZones(PlacementSnapshot state, IEnumerable<ulong> workerIds) =>
        workerIds.Select(id => state.FindWorker(id)?.Location.Zone).Distinct().Count();

    private string? FindProblem(Shard shard)
    {
        var state = storm.State;
        var isMarked = state.GetReplicas(shard).Any(replica => replica.IsMarked);
        return shard switch
        {
            _ when state.Freeze is not null => "the freeze does not end",
            _ when shard.Replicas.Any(id => storm.FindProcess(id) is { Worker.IsIsolated: true }) =>
                "a replica behind a closed Raft port stays",
            { Move: not null } when isMarked => "a move and the repair of a marked copy wait for each other",
            { Move: { } move } => $"a move stays in the phase {move.Phase}",
            { ReshapeId: not 0 } => "a split or merge does not end",
            _ when shard.Replicas.Any(id => !Absences.IsConnected(storm.FindProcess(id))) => "a dead replica stays",
            _ when isMarked => "a marked copy stays",
            _ when shard.Replicas.Any(id => state.Workers[id].IsDraining) => "a drain does not go on",
            _ when shard.Replicas.Length < shard.ReplicationFactor => "a shard stays short of replicas",
            _ when shard.Replicas.Length > shard.ReplicationFactor => "a shard keeps a surplus replica",
            _ when shard.Replicas.Any(id => !IsInPool(storm.FindProcess(id)!, shard)) =>
                "a replica stays outside its pool",
            _ when SplitRequest.Find(state, shard.Id) is not null => "a requested split does not begin",
            _ when HasWorseSpread(shard) => "a shard ends in fewer zones than it began",
            _ when CouldRelieveDisk(shard) => "a full disk is not relieved",
            _ => null,
        };
    }

    // No move by hand may make the spread worse, and no drain may leave a shard too few workers.
    private bool IsIsolatedAndAloneInItsZone(WorkerProcess process, Shard shard) => process.Worker.IsIsolated
        && !GetUsable(shard).Any(other => other != process && other.Worker.Profile.Zone == process.Worker.Profile.Zone);

    private bool CanDoWithoutOneWorker(Shard shard) =>
        GetUsable(shard).Count() > storm.ActiveShards.Max(each => each.ReplicationFactor);

    private bool IsUnknownOrRestarted(WorkerProcess process, long frozenUnixMs) =>
        process is { IsUp: true, Worker.Disk.Directories.Count: > 0 }
        && (storm.State.FindWorker(process.Id) is not { } worker
            || worker.RegisteredUnixMs > frozenUnixMs
            || process.Worker.Disk.Directories.Keys.Any(id => storm.State.FindShard(id) is null));

    // Such a worker is known to run, so only its connection is missing.
    private bool LeadsUnreached(WorkerProcess process) => process.IsCutOff
        && storm.ActiveShards.Any(shard =>
            NodeIds.GetWorkerId(storm.Groups.GetView(shard.Id)?.Leader ?? 0) == process.Id);

    private void NoteRollBacks(PlacementSnapshot before, PlacementSnapshot after)
    {
        foreach (var (old, shard) in after.Shards.FindChangesSince(before.Shards))
        {
            if (old?.Move is { IsRollBack: false } move && shard?.Move is { IsRollBack: true }
                && storm.Absences.OutSince.TryGetValue(move.TargetId, out var since)
                && storm.Now - since < RebootTime)
            {
                givenUpEarly.Add((shard.Id, move.TargetId));
            }
        }
    }

    private bool HasWorseSpread(Shard shard)
    {
        // Only a worker that supports splits can read the log of a successor, or of a split that was called off.
        var hasSplitLog = !shardIdsAtStart.Contains(shard.Id) || shard.ReshapeFailedUnixMs > 0;
        var reachableIds = Usable
            .Where(each => CanJoin(each, shard) && (each.Worker.Profile.SupportsSplits || !hasSplitLog))
            .Select(each => each.Id)
            .Union(shard.Replicas);
        var possible = Math.Min(shard.ReplicationFactor, CountZones(storm.State, reachableIds));
        var wanted = Math.Min(possible, zonesAtStart.GetValueOrDefault(shard.Collection));
        return CountZones(storm.State, shard.Replicas) < wanted;
    }

    // A worker never frees its last shard, so it keeps its smallest unless that one frees enough.
    private bool IsWorthMoving(Shard shard, WorkerProcess full)
    {
        var size = storm.Groups.CountVectors(shard.Id, full.Id);
        return GetDiskPercent(full, added: -size) < FullDiskPercent - 5
            || full.Worker.Disk.Directories.Keys.Any(id => storm.Groups.CountVectors(id, full.Id) < size * 0.8)
            || !full.Worker.Profile.ReportsCounts;
    }

    private bool CouldRelieveDisk(Shard shard) =>
        Usable.Any(full => shard.Replicas.Contains(full.Id)
            && GetDiskPercent(full, added: 0) > FullDiskPercent
            && IsWorthMoving(shard, full)
            && Usable.Any(other => CanJoin(other, shard) && other.Worker.Profile.Zone == full.Worker.Profile.Zone));

    // A target must keep a wide margin, because the driver can only estimate a copy's size.
    private bool CanJoin(WorkerProcess process, Shard shard) =>
        !shard.Replicas.Contains(process.Id)
        && IsInPool(process, shard)
        && (CanReturn(process, shard) || !shard.FormerHosts.Any(host => host.WasMember && host.WorkerId == process.Id))
        && GetDiskPercent(process, added: 2 * storm.Groups.GetWriteCount(shard.Id)) < FullDiskPercent;

    private bool IsInPool(WorkerProcess process, Shard shard) => PoolJudge.IsInPool(storm.State, process, shard);

    private IEnumerable<WorkerProcess> GetUsable(Shard shard) => Usable.Where(process => IsInPool(process, shard));

    private bool CanReturn(WorkerProcess process, Shard shard) => process.Worker.Profile.Rejoins
        && shard.Replicas.All(id => storm.FindProcess(id) is not { Worker.Profile.Rejoins: false });

    private static long GetDiskPercent(WorkerProcess process, int added) => process.Worker.Profile.DiskVectors > 0
        ? 100L * (process.Worker.CountUsedDisk() + added) / process.Worker.Profile.DiskVectors
        : 0;
}
