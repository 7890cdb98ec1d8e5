using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges that no order fills a disk, or keeps a live worker from sending heartbeats.</summary>
internal sealed class WorkerJudge
{
    private readonly StormRun storm;
    private readonly Dictionary<ulong, int> writesAtStart;
    private readonly Dictionary<WorkerProcess, TimeSpan> lastCutOffAt = [];
    private readonly Dictionary<WorkerProcess, (int Size, TimeSpan Since)> otherData = [];

    public WorkerJudge(StormRun storm)
    {
        this.storm = storm;
        writesAtStart = storm.ActiveShards.Select(shard => shard.Id).ToDictionary(id => id, storm.Groups.GetWriteCount);
    }

    public void Look()
    {
        foreach (var process in storm.Processes)
        {
            JudgeSilence(process);
            if (process.Worker.Disk.OtherData != otherData.GetValueOrDefault(process).Size)
            {
                otherData[process] = (process.Worker.Disk.OtherData, storm.Now);
            }

            if (process.Worker.IsDiskFull)
            {
                JudgeFullDisk(process);
                storm.End();
            }
        }
    }

    private void JudgeSilence(WorkerProcess process)
    {
        var mayBeUnheard = process is not { IsUp: true, IsCutOff: false, HeartbeatCount: > 0 }
            || storm.Absences.DriverOutAt == storm.Now;
        var heardSince = mayBeUnheard ? storm.Now : lastCutOffAt.GetValueOrDefault(process, storm.Now);
        lastCutOffAt[process] = heardSince;

        var timeout = TimeSpan.FromMilliseconds(storm.State.Settings.UnhealthyAfterMs);
        var isSilent = storm.State.FindWorker(process.Id) is { Healthy: false, IsRetired: false };
        if (!isSilent || storm.Now - heardSince <= timeout + StormRun.NoticeTime)
        {
            return;
        }

        if (RollsBackVotersFromBeforeFault(process))
        {
            storm.Allow(Excuse.VoterAddedBeforeFault);
            return;
        }

        const string Cause = "changes that cannot commit silence a live worker";
        storm.Fail(Promise.OneFaultStopsNothing, Cause, $"worker {process.Id} counts as silent");
    }

    // Only a rollback shrinks such a group again, and the driver cannot see when its empty voter begins to vote.
    private bool RollsBackVotersFromBeforeFault(WorkerProcess process)
    {
        ShardMove[] changes =
        [
            .. storm.ActiveShards
                .Where(shard => shard.LeaderId == process.Id)
                .Select(shard => shard.Move)
                .OfType<ShardMove>()
                .Where(move => move.Phase is MovePhase.Adding or MovePhase.Removing),
        ];
        return changes.Length > 0 && storm.Absences.OutSince.Values.Any(faultAt => changes.All(move =>
            move.IsRollBack
            && storm.State.ClockUnixMs - move.StartedUnixMs > (storm.Now - faultAt).TotalMilliseconds));
    }

    // Without counts, all replicas seem alike. With them, other files look like the overhead of a store.
    private bool IsSizeUnknown(Shard shard, WorkerProcess target) =>
        MoveCounts.IsRepair(shard.Move!.Kind)
        || (target.Worker.Disk.OtherData > 0 && shard.Move.Kind != MoveKind.Rebalance)
        || !shard.Replicas.Any(id => id != target.Id
            && storm.FindProcess(id) is { Worker.Profile: { ReportsCounts: true, DiskVectors: > 0 } });

    private void JudgeFullDisk(WorkerProcess process)
    {
        var worker = process.Worker;
        ulong[] shardIds = [.. worker.Disk.Directories.Keys];
        var growth = shardIds.Sum(id => storm.Groups.GetDirectWriteCount(id) - writesAtStart.GetValueOrDefault(id));

        // An order may have been under way when the other files came.
        var orderTime = storm.Run.Cluster.Scenario.CopyTime + (2 * StormRun.NoticeTime);
        var other = otherData.GetValueOrDefault(process);
        var unforeseen = growth + (storm.Now - other.Since < orderTime ? other.Size : 0);
        if (worker.CountUsedDisk() - unforeseen <= worker.Profile.DiskVectors)
        {
            storm.Allow(Excuse.DiskFilledByOthers);
            return;
        }

        // Of several copies at once, each can wait for the disk to show the one before. So one alone must be too large.
        var arriving = storm.ActiveShards.Where(shard => shard.Move?.TargetId == process.Id).ToArray();
        if (arriving.Any(shard => IsSizeUnknown(shard, process)
            && (arriving.Length == 1 || storm.Groups.CountVectors(shard.Id, process.Id) > worker.Profile.DiskVectors)))
        {
            storm.Allow(Excuse.UnknownSize);
            return;
        }

        var isSplitting = shardIds.Any(id => storm.State.FindShard(id) is { ReshapeId: not 0 });
        storm.Fail(
            Promise.OneFaultStopsNothing,
            isSplitting ? "a split or merge fills a disk" : "moves fill their target's disk",
            $"worker {process.Id} needs room for {worker.CountUsedDisk()} vectors of {worker.Profile.DiskVectors}");
    }
}
