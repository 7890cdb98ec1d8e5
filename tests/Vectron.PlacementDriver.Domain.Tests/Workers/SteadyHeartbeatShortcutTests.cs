using Vectron.PlacementDriver.Planning.Workers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Domain.Tests.Workers;

/// <summary>The shortcut accepts the heartbeats of a healthy fleet, and none that a rule would act on.</summary>
public sealed class SteadyHeartbeatShortcutTests
{
    private const ulong SenderId = 1;
    private const ulong ShardId = 1;
    private const ulong StoredIndex = 10;

    // Each worker has a replica of both shards.
    private static readonly PlacementSnapshot Healthy = BusyFleet.Create(workerCount: 3, shardCount: 2);

    private static readonly Func<Situation, Situation>[] Changes =
    [
        Report(heartbeat => heartbeat),
        Report(heartbeat => heartbeat with { Progress = [] }),
        Report(heartbeat => heartbeat with { Progress = [new(ShardId, StoredIndex, 1)] }),
        Report(heartbeat => heartbeat with { Progress = [new(ShardId, 900, 1)] }),
        Report(heartbeat => heartbeat with { Progress = [new(ShardId, 11, ShardEpoch: 7)] }),
        Report(heartbeat => heartbeat with { RunningShards = [2] }),
        Report(heartbeat => heartbeat with { RunningShards = [1, 2, 99] }),
        Report(heartbeat => heartbeat with { Leaders = heartbeat.Leaders.RemoveAt(0) }),
        Report(heartbeat => heartbeat with { Leaders = heartbeat.Leaders.SetItem(0, new(ShardId, 0)) }),
        Report(heartbeat => heartbeat with { Leaders = heartbeat.Leaders.SetItem(0, new(ShardId, 3)) }),
        Report(heartbeat => heartbeat with { Memberships = [new(ShardId, 5, [1, 2, 99])] }),
        Report(heartbeat => heartbeat with { Load = WorkerLoad.None with { DiskMilliPercent = 99_000 } }),
        ChangeShard(shard => shard with { Bootstrapped = false }),
        ChangeShard(shard => shard with { Epoch = 2 }),
        ChangeShard(shard => shard with { Epoch = EpochBump.Increment }),
        ChangeShard(shard => shard with { ReshapeId = 5 }),
        ChangeShard(shard => shard with { Leaderless = true }),
        ChangeShard(shard => shard with { Outsiders = [new(2, 5)] }),
        ChangeShard(shard => shard with { CopyRecords = [new(2, CopyReason.Late, 8)] }),
        ChangeShard(shard => shard with { CopyRecords = [new(2, CopyReason.Doubt, 8), new(3, CopyReason.Doubt, 8)] }),
        ChangeShard(shard => shard with { CopyRecords = [new(SenderId, CopyReason.Gap, 8)] }),
        ChangeShard(shard => shard with { MarkedCopies = [1, 2, 3] }),
        ChangeShard(shard => shard with { LeaderViews = [] }),
        ChangeShard(shard => shard with { LeaderViews = [shard.LeaderId, 0, 0] }),
        ChangeShard(shard => shard with { LeaderId = 4, LeaderViews = [4, 4, 4] }),
        ChangeWorker(SenderId, worker => worker with { Indexes = [] }),
        ChangeWorker(SenderId, worker => worker with { Suspected = true }),
        ChangeWorker(SenderId, worker => worker with { HungShards = [ShardId] }),
        ChangeWorker(SenderId, worker => worker with { Protocol = WorkerProtocol.Basic }),
        ChangeWorker(SenderId, worker => worker with { OutdatedEpoch = new(ShardId, 1, 5) }),
        ChangeWorker(SenderId, worker => worker with { Lags = [new LagRecord(ShardId, 10, 500, 5, 0)] }),
        ChangeWorker(2, worker => worker with { Indexes = [new(ShardId, 500)] }),
        ChangeWorker(2, worker => worker with { Capabilities = [] }),
        ChangeWorker(3, worker => worker with { Suspected = true }),
        ChangeWorker(3, worker => worker with { Healthy = false }),
        ChangeWorker(3, worker => worker with { DownSinceUnixMs = 5 }),
        ChangeWorker(3, worker => worker with { StoppedShards = [new(ShardId, 5)] }),
        ChangeWorker(3, worker => worker with { Lags = [new LagRecord(ShardId, 10, 500, 5, 0)] }),
        RemoveAllWrites,
        AddSearchOnlyWorker,
    ];

    [Theory]
    [InlineData(StoredIndex + 1, true)]
    [InlineData(StoredIndex + 1, false)]
    [InlineData(StoredIndex, true)]
    [InlineData(0, true)]
    public void TryEvaluate_HealthyGroups_InAnyOrder_Accepts(ulong index, bool hasFullSnapshots)
    {
        var situation = CreateSituation(index);
        situation = Report(heartbeat => heartbeat with
        {
            RunningShards = [.. heartbeat.RunningShards.Reverse()],
            Leaders = [.. heartbeat.Leaders.Reverse()],
            Progress = [.. heartbeat.Progress.Reverse()],
        })(situation);
        if (!hasFullSnapshots)
        {
            situation = ChangeWorker(2, worker => worker with { Capabilities = [] })(situation);
        }

        if (index == 0)
        {
            // The first heartbeat without the indexes is logged, because moves depend on that.
            situation.TryShortcut().Should().BeNull();
            situation = ChangeWorker(SenderId, own => own with { UnreportedIndexes = own.ShardIds })(situation);
        }

        var after = situation.TryShortcut();

        after!.Indexes!.Value.Select(known => known.Applied).Should().AllBeEquivalentTo(Math.Max(index, StoredIndex));
        after.LastHeartbeatUnixMs.Should().Be(situation.UnixMs);
    }

    [Theory]
    [InlineData(CopyReason.Doubt)]
    [InlineData(CopyReason.Gap)]
    public void TryEvaluate_CopyAwaitsScrub_Accepts(CopyReason reason)
    {
        var distrust = ChangeShard(shard => shard with { CopyRecords = [new(SenderId, reason, 8)] });

        distrust(CreateSituation(StoredIndex + 1)).TryShortcut().Should().NotBeNull();
    }

    [Fact]
    public void TryEvaluate_AfterAnyThreeChanges_AcceptsOnlyWhatTheRulesAccept()
    {
        var situations =
            from first in Enumerable.Range(0, Changes.Length)
            let once = Changes[first](CreateSituation(StoredIndex + 1))
            from second in Enumerable.Range(0, first + 1)
            let twice = second == first ? once : Changes[second](once)
            from third in Enumerable.Range(0, Math.Max(second, 1))
            select (Name: (first, second, third), Situation: Changes[third](twice));

        var acceptedCount = 0;
        foreach (var (name, situation) in situations)
        {
            if (situation.TryShortcut() is { } after)
            {
                acceptedCount++;
                Assert.True(SteadyHeartbeat.AreEqual(after, situation.ApplyRules()), $"after the changes {name}");
            }
        }

        acceptedCount.Should().BeGreaterThan(20);
    }

    [Fact]
    public void Evaluation_Of96BusyReplicas_AllocatesLittle()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 96);
        var situation = new Situation(state, BusyFleet.CreateHeartbeat(state, SenderId, appliedIndex: 20));

        MeasureAllocation(situation.TryShortcut).Should().BeLessThan(8_000);
        MeasureAllocation(situation.ApplyRules).Should().BeLessThan(10_000);
    }

    private static long MeasureAllocation(Func<Worker?> evaluate)
    {
        evaluate().Should().NotBeNull();
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = evaluate();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static Situation CreateSituation(ulong index) =>
        new(Healthy, BusyFleet.CreateHeartbeat(Healthy, SenderId, index));

    private static Func<Situation, Situation> Report(Func<RecordHeartbeat, RecordHeartbeat> change) =>
        situation => situation with { Heartbeat = change(situation.Heartbeat) };

    // The heartbeat follows a change of the leader.
    private static Func<Situation, Situation> ChangeShard(Func<Shard, Shard> change) => situation =>
    {
        var (state, heartbeat) = situation;
        var shard = change(state.Shards[ShardId]);
        return new Situation(
            state with { Shards = state.Shards.SetItem(ShardId, shard) },
            heartbeat with { Leaders = heartbeat.Leaders.SetItem(0, new(ShardId, shard.LeaderId)) });
    };

    private static Func<Situation, Situation> ChangeWorker(ulong id, Func<Worker, Worker> change) => situation =>
    {
        var workers = situation.State.Workers;
        return situation with { State = situation.State with { Workers = workers.SetItem(id, change(workers[id])) } };
    };

    private static Situation RemoveAllWrites(Situation situation)
    {
        var workers = situation.State.Workers;
        var unwritten = workers.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { Indexes = [] }));
        return new Situation(
            situation.State with { Workers = workers.SetItems(unwritten) }, situation.Heartbeat with { Progress = [] });
    }

    private static Situation AddSearchOnlyWorker(Situation situation)
    {
        var state = situation.State;
        var searcher = new Worker
        {
            Id = 4,
            GrpcAddress = "searcher:1",
            RaftAddress = "searcher:2",
            Capabilities = [WorkerCapability.SearchOnly],
            RegisteredUnixMs = situation.UnixMs,
        };
        var workers = state.Workers.SetItem(searcher.Id, searcher);
        return situation with { State = state with { Workers = workers, SearchOnlyWorkerIds = [searcher.Id] } };
    }

    private sealed record Situation(PlacementSnapshot State, RecordHeartbeat Heartbeat)
    {
        public long UnixMs => State.ClockUnixMs + 5_000;

        public Worker? TryShortcut() =>
            SteadyHeartbeatShortcut.TryEvaluate(State, Heartbeat, State.Workers[SenderId], UnixMs);

        public Worker? ApplyRules() =>
            SteadyHeartbeat.EvaluateOnDraft(State, Heartbeat, State.Workers[SenderId], UnixMs);
    }
}
