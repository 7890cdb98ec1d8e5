using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 18: a newcomer joins a group of one as a learner, and is promoted. In a group of two, every majority and
/// every election needs both voters, so the newcomer's role shows whenever it stops. In two more shards, its role
/// changes before it is added, as after a cancelled move.
/// </summary>
internal sealed class LearnerRecipe(WorkerLab lab, LabWorker leader, LabWorker newcomer, Judge judge)
{
    private const int Change = 18;
    private const ulong Shard = 1;

    // The newcomer's first list names it as this shard's learner, but it is added as a voter.
    private const ulong UnmarkedShard = 2;

    // The newcomer starts this shard as a voter, but is added as a learner.
    private const ulong MarkedShard = 3;
    private const int Size = 10;

    // A worker hands a list over only when it has applied the one before, and sends no heartbeat until then.
    private const int HeartbeatsForList = 3;

    // Reports are counted, and not heartbeats, because a worker that hurries sends more of these.
    private const int ReportsForChange = 5;
    private const int HeartbeatsForElection = 20;

    private static readonly TimeSpan AcceptedWriteLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RefusedWriteLimit = TimeSpan.FromSeconds(5);

    private static readonly string[] EarlyIds = Points.Ids("early", Size);
    private static readonly string[] MissedIds = Points.Ids("missed", Size);

    private ulong NodeId => (ulong)newcomer.Id;

    private DriverRecord[] Both => [leader.Record, newcomer.Record];

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var recipe = new LearnerRecipe(lab, lab.AddWorker(), lab.AddWorker(), judge);
        await recipe.FoundGroupsAsync();
        judge.BlameCrashesOn(Change);
        Func<Task>[] steps =
        [
            recipe.StartNewcomerAsync, recipe.AddAsync, recipe.CountCopiedAsync, recipe.StopLearnerAsync,
            recipe.RestartLearnerAsync, recipe.PromoteAsync, recipe.StopVoterAsync, recipe.ElectAsync,
            recipe.RemoveLearnerAsync,
        ];
        foreach (var step in steps.TakeWhile(_ => !judge.HasFailed(Change)))
        {
            await step();
        }
    }

    private async Task FoundGroupsAsync()
    {
        await leader.Host(Shard).Host(UnmarkedShard).Host(MarkedShard).StartAsync();
        await leader.WaitUntilReadyAsync();
        await leader.WriteAllAsync(Shard, Points.Numbered(EarlyIds));
    }

    private async Task StartNewcomerAsync()
    {
        newcomer.PrepareToJoin(Shard, leader).PrepareToJoin(UnmarkedShard, leader).PrepareToJoin(MarkedShard, leader);
        NameLearner(Shard, newcomer.Record);
        NameLearner(UnmarkedShard, newcomer.Record);
        await newcomer.StartAsync();
        await WaitUntilListIsAppliedAsync();

        NameLearner(UnmarkedShard, learner: null);
        NameLearner(MarkedShard, newcomer.Record);
        await WaitUntilListIsAppliedAsync();
    }

    private async Task AddAsync()
    {
        var first = leader.Record.Heartbeats.Count();
        ListForBoth(Shard, Both, newcomer.Record);
        ListForBoth(MarkedShard, Both, newcomer.Record);
        foreach (var shard in new[] { Shard, MarkedShard }.TakeWhile(_ => !judge.HasFailed(Change)))
        {
            var report = await FindReportAsync(first, shard, IsMember);
            judge.Expect(Change, report is not null, "the leader does not add or report the learner");
            var isLearner = report is not null && report.LearnerIds.Contains(NodeId);
            judge.Expect(Change, isLearner, "the learner is not reported in learner_ids");
        }
    }

    private async Task CountCopiedAsync()
    {
        await newcomer.WaitUntilReadyAsync(Shard);
        await newcomer.WaitUntilReadyAsync(MarkedShard);
        var copied = await newcomer.CountStoredAsync(Shard, EarlyIds);
        judge.Expect(Change, copied == Size, $"a learner got {copied} of {Size} vectors");
    }

    private async Task StopLearnerAsync()
    {
        await newcomer.KillAsync();
        var isWritten = await leader.TryWriteAllAsync(Shard, Points.Numbered(MissedIds), AcceptedWriteLimit);
        judge.Expect(Change, isWritten, "a learner counts for the majority");
    }

    // The log is too short for a snapshot, so each start replays the replica's own addition as an observer.
    private async Task RestartLearnerAsync()
    {
        await newcomer.StartAsync();
        await newcomer.WaitUntilReadyAsync(Shard);
        var held = await newcomer.CountStoredAsync(Shard, [.. EarlyIds, .. MissedIds]);
        judge.Expect(Change, held == 2 * Size, $"a restarted learner has {held} of {2 * Size} vectors");
    }

    private async Task PromoteAsync()
    {
        await newcomer.WaitUntilRunningAsync(UnmarkedShard);
        var first = leader.Record.Heartbeats.Count();
        ListForBoth(Shard, Both, learner: null);
        ListForBoth(UnmarkedShard, Both, learner: null);
        var isPromoted = await FindReportAsync(first, Shard, IsVoter) is not null;
        judge.Expect(Change, isPromoted, "the learner is not promoted, or stays in learner_ids");
        if (isPromoted)
        {
            Judge.Control(await FindReportAsync(first, UnmarkedShard, IsVoter) is not null, "a voter is added");
            await newcomer.WaitUntilReadyAsync(Shard);
            await newcomer.WaitUntilReadyAsync(UnmarkedShard);
        }
    }

    private async Task StopVoterAsync()
    {
        await newcomer.KillAsync();
        var isWritten = await leader.TryWriteAllAsync(Shard, [Points.At(1)], RefusedWriteLimit);
        judge.Expect(Change, !isWritten, "a promoted learner does not count for the majority");
    }

    // An observer acknowledges entries too. Only an election shows that a member votes.
    private async Task ElectAsync()
    {
        await leader.KillAsync();
        await leader.StartAsync();
        await newcomer.StartAsync();
        await WaitUntilListIsAppliedAsync();
        judge.Expect(Change, await ElectsLeaderAsync(Shard), "a promoted learner does not vote");
        if (!judge.HasFailed(Change))
        {
            var isElected = await ElectsLeaderAsync(UnmarkedShard);
            judge.Expect(Change, isElected, "a voter keeps the mark of a cancelled move, and does not vote");
        }
    }

    private async Task RemoveLearnerAsync()
    {
        await leader.WaitUntilReadyAsync(MarkedShard);
        var first = leader.Record.Heartbeats.Count();
        ListForBoth(MarkedShard, [leader.Record], newcomer.Record);
        var isRemoved = await FindReportAsync(first, MarkedShard, report => !IsMember(report)) is not null;
        judge.Expect(Change, isRemoved, "a learner that has left replicas is not removed");
    }

    private bool IsMember(ShardMembershipInfo report) =>
        report.NodeIds.Contains(NodeId) || report.LearnerIds.Contains(NodeId);

    // As for the driver, an id in both fields is a learner's.
    private bool IsVoter(ShardMembershipInfo report) =>
        report.NodeIds.Contains(NodeId) && !report.LearnerIds.Contains(NodeId);

    private void NameLearner(ulong shard, DriverRecord? learner) =>
        newcomer.Record.List(newcomer.Record.Shards[shard] with { Learner = learner });

    private void ListForBoth(ulong shard, DriverRecord[] members, DriverRecord? learner)
    {
        foreach (var record in Both)
        {
            record.List(record.Shards[shard] with { Members = members, Learner = learner, Bootstrap = false });
        }
    }

    private async Task WaitUntilListIsAppliedAsync()
    {
        await newcomer.FindHeartbeatAsync(HeartbeatsForList, _ => false);
        foreach (var shard in newcomer.Record.Shards.Keys)
        {
            await newcomer.WaitUntilRunningAsync(shard);
        }
    }

    private async Task<bool> ElectsLeaderAsync(ulong shard)
    {
        var heartbeat = await newcomer.FindHeartbeatAsync(
            HeartbeatsForElection,
            beat => beat.ShardLeaderInfo.Any(report => report.ShardId == shard && report.LeaderId != 0));
        return heartbeat is not null;
    }

    // Returns the first match among the leader's next few reports of a shard's members, or null.
    private async Task<ShardMembershipInfo?> FindReportAsync(
        int firstHeartbeat, ulong shard, Func<ShardMembershipInfo, bool> matches)
    {
        var reports = leader.Record.GetMemberReports(shard, firstHeartbeat);
        for (var index = 0; index < ReportsForChange; index++)
        {
            await lab.WaitUntilAsync(
                $"worker {leader.Id} reports the members of shard {shard}",
                () => Task.FromResult(reports.Skip(index).Any()));
            var report = reports.ElementAt(index);
            if (matches(report))
            {
                return report;
            }
        }

        return null;
    }
}
