using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges that a shard commits again within 30 s while at most one worker or zone is out.</summary>
internal sealed class StopJudge
{
    private const int LimitSeconds = 30;
    private const int SmallestSafeGroup = 3;

    private readonly StormRun storm;
    private readonly Dictionary<string, bool> survivesZoneByCollection;
    private readonly Dictionary<ulong, int> stoppedSeconds = [];

    // The last part of those seconds, in which at most one worker was out. A new voter must not stop a group for long.
    private readonly Dictionary<ulong, int> stoppedBesideOne = [];
    private readonly Dictionary<ulong, TimeSpan> voterAddedAt = [];

    // Why the last removal from each shard was no mistake; null if nothing excuses it.
    private readonly Dictionary<ulong, Excuse?> excuseOfRemoval = [];

    // The shards whose last move had added its target when another member died, and then removed that one instead.
    private readonly HashSet<ulong> withRedirectedMove = [];

    public StopJudge(StormRun storm)
    {
        this.storm = storm;
        survivesZoneByCollection = storm.ActiveShards.GroupBy(shard => shard.Collection).ToDictionary(
            shards => shards.Key, shards => shards.All(shard => shard.Replicas.CountBy(GetZone).All(HasOneReplica)));
        storm.Run.Applied += NoteOrders;

        static bool HasOneReplica(KeyValuePair<string, int> zone) => zone.Value == 1;
    }

    public void Look()
    {
        foreach (var shard in storm.ActiveShards.Where(shard => shard.Bootstrapped))
        {
            var isStopped = !storm.Groups.CanCommit(shard.Id);
            storm.Verdict.StoppedSeconds += isStopped ? 1 : 0;
            var seconds = isStopped && ShouldSurvive(shard) ? stoppedSeconds.GetValueOrDefault(shard.Id) + 1 : 0;
            stoppedSeconds[shard.Id] = seconds;
            stoppedBesideOne[shard.Id] = seconds > 0 && storm.Absences.OutSince.Count <= 1
                ? stoppedBesideOne.GetValueOrDefault(shard.Id) + 1
                : 0;
            if (seconds > LimitSeconds)
            {
                Judge(shard, TimeSpan.FromSeconds(stoppedBesideOne[shard.Id]));
            }
        }
    }

    private string GetZone(ulong workerId) => storm.State.FindWorker(workerId)?.Location.Zone ?? "";

    private bool ShouldSurvive(Shard shard)
    {
        var outIds = storm.Absences.OutSince.Keys;
        var isOneZoneOut = outIds.Select(GetZone).Distinct().ToArray() is [not ""]
            && survivesZoneByCollection.GetValueOrDefault(shard.Collection)
            && !HasOperatorDrainedAZone();

        // The simulator takes its time even for the copy of an unwritten shard, which a real worker has at once.
        return shard.ReplicationFactor >= SmallestSafeGroup
            && storm.Groups.GetWriteCount(shard.Id) > 0
            && (outIds.Count() <= 1 || isOneZoneOut);
    }

    private bool HasOperatorDrainedAZone() => storm.State.Workers.Values
        .Where(worker => !worker.IsSearchOnly)
        .GroupBy(worker => worker.Location.Zone)
        .Count(zone => !zone.All(worker => worker.IsDraining)) < SmallestSafeGroup;

    private void Judge(Shard shard, TimeSpan stopped)
    {
        var group = storm.Groups.GetView(shard.Id)!;
        ulong[] voterIds = [.. group.Members.Keys.Except(group.Learners).Select(NodeIds.GetWorkerId)];
        ulong[] outIds = [.. voterIds.Where(storm.Absences.OutSince.ContainsKey)];
        var filledCount = voterIds.Count(id => storm.Groups.GetCopy(shard.Id, id).HasFirstCopy || outIds.Contains(id));
        var details = $"shard {shard.Id} has the voters {string.Join(", ", voterIds)}, "
            + $"and these are out: {string.Join(", ", outIds)}";
        if (filledCount < SmallestSafeGroup)
        {
            // A state from before a split names shards that are gone. The judge of jobs reports that freeze.
            if (storm.State.Freeze is not null && (shard.ReshapeId != 0 || !excuseOfRemoval.ContainsKey(shard.Id)))
            {
                return;
            }

            if (excuseOfRemoval.GetValueOrDefault(shard.Id) is { } excuse)
            {
                storm.Allow(excuse);
                return;
            }

            Fail("a replica was removed before its worker was down, and before its successor had a copy", details);
            return;
        }

        if (withRedirectedMove.Contains(shard.Id) && outIds.Length != 1 && voterIds.Length == SmallestSafeGroup)
        {
            storm.Allow(Excuse.TargetChosenBeforeLoss);
            return;
        }

        var sharesZone = voterIds.DistinctBy(GetZone).Count() < voterIds.Length;
        if (sharesZone && shard.RepairedUnixMs is not null && HasNoSpareInAnotherZone(shard))
        {
            storm.Allow(Excuse.RepairRemovedFirst);
            return;
        }

        // A target that is back counts as out until it has its copy, but that is no fault to notice.
        var failedIds = outIds.Where(id => id != shard.Move?.TargetId || !Absences.IsConnected(storm.FindProcess(id)));
        var noticedAt = failedIds.Select(id => storm.Absences.OutSince[id]).DefaultIfEmpty(storm.Now).Min()
            + StormRun.NoticeTime;
        if (voterIds.Length == SmallestSafeGroup || !voterAddedAt.TryGetValue(shard.Id, out var addedAt))
        {
            Fail(outIds.Length > 1 ? "moves have put a majority into one zone" : "a sound group stops", details);
        }
        else if (addedAt > noticedAt && outIds.Length > 0)
        {
            Fail("a voter was added beside a worker that was known to be out", details);
        }
        else if (stopped > (2 * storm.Run.Cluster.Scenario.CopyTime) + (4 * StormRun.NoticeTime))
        {
            Fail("a new voter stops its group for longer than its copy takes", details);
        }
        else
        {
            storm.Allow(Excuse.VoterAddedBeforeFault);
        }
    }

    private bool HasNoSpareInAnotherZone(Shard shard) => storm.State.Workers.Values
        .Where(worker => !worker.IsSearchOnly && shard.FormerHosts.All(host => host.WorkerId != worker.Id))
        .All(worker => shard.Replicas.Any(id => GetZone(id) == worker.Location.Zone));

    private void Fail(string cause, string details) => storm.Fail(Promise.OneFaultStopsNothing, cause, details);

    private void NoteOrders(PlacementSnapshot before, PlacementSnapshot after)
    {
        foreach (var (old, shard) in after.Shards.FindChangesSince(before.Shards))
        {
            if (old is null || shard is null)
            {
                continue;
            }

            if (shard.VoterCount > old.VoterCount)
            {
                voterAddedAt[shard.Id] = storm.Now;
            }

            var removedId = old.Replicas.Except(shard.Replicas).FirstOrDefault();
            if (removedId != 0 && shard.Move is not { IsRollBack: true })
            {
                excuseOfRemoval[shard.Id] = FindExcuseForRemoval(shard, removedId);
                var isRedirected = shard.Move is { Kind: MoveKind.Repair } move && old.Replicas.Contains(move.TargetId);
                _ = isRedirected ? withRedirectedMove.Add(shard.Id) : withRedirectedMove.Remove(shard.Id);
            }
        }
    }

    private Excuse? FindExcuseForRemoval(Shard shard, ulong removedId)
    {
        if (shard.Move is { Kind: MoveKind.CopyRepair, TargetId: 0 })
        {
            return Excuse.RepairRemovedFirst;
        }

        var awayFor = storm.Now - storm.Absences.OutSince.GetValueOrDefault(removedId, storm.Now) + StormRun.NoticeTime;
        var isDown = awayFor.TotalMilliseconds >= storm.State.Settings.DownAfterMs;
        return isDown || storm.FindProcess(removedId) is null ? Excuse.ReplacedAfterTimeout : null;
    }
}
