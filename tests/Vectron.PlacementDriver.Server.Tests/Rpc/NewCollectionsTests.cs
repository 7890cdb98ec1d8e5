using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests for how long the routes of a new collection are held back.</summary>
public sealed class NewCollectionsTests : IDisposable
{
    private static readonly GetCollectionStatusRequest Status = new() { Name = "docs" };

    private readonly CorrectableClock time = new();
    private readonly Dictionary<int, ShardProgressInfo[]> runningByWorker = [];
    private VirtualDriver driver = null!;

    public void Dispose() => driver.Dispose();

    [Theory]
    [InlineData(FeatureLevels.OldestServed)]
    [InlineData(FeatureLevels.Newest)]
    public void Routes_WaitForASecondAfterTheLastMemberWasAnswered(int featureLevel)
    {
        Start(featureLevel);
        Beat(1, 2);
        Advance(3_000);
        driver.WouldWait(Status).Should().BeTrue();

        Beat(3);

        MeasureWaitMs().Should().Be(1_000);
    }

    [Fact]
    public void Routes_MembersRunTheShardsButElectNobody_DoNotWaitLonger()
    {
        Start();
        Beat(1, 2, 3);

        MeasureWaitMs(eachStep: () => Beat(1, 2, 3)).Should().Be(1_000);
    }

    [Fact]
    public void Routes_AllMembersRunTheShardsAndALeaderIsKnown_EndSooner()
    {
        Start();
        Beat(1, 2, 3);
        BeatWithLeader(1, 2);
        driver.WouldWait(Status).Should().BeTrue();

        BeatWithLeader(3);

        driver.WouldWait(Status).Should().BeFalse();
    }

    [Theory]
    [InlineData(null, 7_000)]
    [InlineData(2, 2_000)]
    [InlineData(0, 0)]
    public void Routes_AMemberStaysAway_WaitUntilTheLimit(int? limitSeconds, int expectedMs)
    {
        Start(limit: limitSeconds is null ? null : TimeSpan.FromSeconds(limitSeconds.Value));
        Beat(1, 2);

        MeasureWaitMs().Should().Be(expectedMs);
    }

    [Fact]
    public void Routes_DoNotWaitForASuspectMember()
    {
        Start();
        Beat(1, 2);

        driver.Apply(new MarkWorkersSuspect([new SilentWorker(3, driver.Current.Workers[3].LastHeartbeatUnixMs)]));

        MeasureWaitMs().Should().Be(1_000);
    }

    [Fact]
    public void Routes_DoNotWaitForWorkersOfTheSpecification()
    {
        Start(cpuCores: 0);

        MeasureWaitMs().Should().Be(0);
    }

    [Fact]
    public void Routes_OfAReusedName_WaitUntilTheOldShardsAreStopped()
    {
        StartAndRecreate();
        Beat(1, 2, 3);
        Advance(9_000);
        BeatWithLeader(1, 2);
        driver.Call(Status).Status.Should().Be(Grpc.Core.StatusCode.Unavailable);

        BeatWithLeader(3);

        MeasureWaitMs().Should().Be(500);
        ((GetCollectionStatusResponse)driver.Call(Status).Response!).Shards.Should().OnlyContain(shard => shard.Ready);
    }

    [Fact]
    public void Routes_OfAReusedName_WaitAtMost12SecondsAndBecomeReadyLater()
    {
        StartAndRecreate();
        Beat(1, 2, 3);
        BeatWithLeader(1, 2);
        driver.Call(new HeartbeatRequest
        {
            WorkerId = "3",
            RunningShards = { runningByWorker[3].Select(shard => shard.ShardId) },
            ShardLeaderInfo = { runningByWorker[3].Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = 1 }) },
        });

        MeasureWaitMs().Should().Be(12_000);
        ((GetCollectionStatusResponse)driver.Call(Status).Response!).Shards.Should().OnlyContain(shard => !shard.Ready);

        BeatWithLeader(3);
        ((GetCollectionStatusResponse)driver.Call(Status).Response!).Shards.Should().OnlyContain(shard => shard.Ready);
    }

    [Theory]
    [InlineData(-10)]
    [InlineData(-3_600)]
    [InlineData(10)]
    public void Routes_AfterACorrectionOfTheClock_StillWait(int seconds)
    {
        Start();
        time.Correction = TimeSpan.FromSeconds(seconds);
        Advance(120_000);
        Beat(1, 2, 3);

        driver.Call(new CreateCollectionRequest { Name = "later", Dimension = 4 });

        Advance(6_900);
        driver.WouldWait(new GetCollectionStatusRequest { Name = "later" }).Should().BeTrue();
        Advance(100);
        driver.WouldWait(new GetCollectionStatusRequest { Name = "later" }).Should().BeFalse();
    }

    private void Start(int featureLevel = FeatureLevels.Newest, TimeSpan? limit = null, int cpuCores = 2)
    {
        driver = new VirtualDriver(time, ClusterSettings.Default, onApplied: null, featureLevel, limit);
        for (var id = 1; id <= 3; id++)
        {
            driver.Call(new RegisterWorkerRequest { GrpcAddress = $"w{id}:1", RaftAddress = $"w{id}:2", CpuCores = cpuCores });
            Beat(id);
        }

        driver.Call(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
    }

    private void StartAndRecreate()
    {
        Start();
        Beat(1, 2, 3);
        BeatWithLeader(1, 2, 3);
        Advance(100);
        driver.Call(new DeleteCollectionRequest { Name = "docs" });
        driver.Call(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
    }

    private int MeasureWaitMs(Action? eachStep = null)
    {
        var waitedMs = 0;
        for (; driver.WouldWait(Status) && waitedMs < 60_000; waitedMs += 100)
        {
            Advance(100);
            eachStep?.Invoke();
        }

        return waitedMs;
    }

    private void Advance(int ms) => time.Advance(TimeSpan.FromMilliseconds(ms));

    private void Beat(params int[] workerIds) => Array.ForEach(workerIds, id => Beat(id, leaderId: 0UL));

    private void BeatWithLeader(params int[] workerIds) => Array.ForEach(workerIds, id => Beat(id, leaderId: 1UL));

    // The worker reports what it runs, and then obeys the answer.
    private void Beat(int workerId, ulong leaderId)
    {
        var running = runningByWorker.GetValueOrDefault(workerId, []);
        var (response, _, _) = driver.Call(new HeartbeatRequest
        {
            WorkerId = $"{workerId}",
            RunningShards = { running.Select(shard => shard.ShardId) },
            ShardProgress = { running },
            ShardLeaderInfo = { running.Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = leaderId }) },
        });
        using var list = JsonDocument.Parse(((HeartbeatResponse)response!).Message);
        runningByWorker[workerId] =
        [
            .. list.RootElement.EnumerateArray().Select(item => item.GetProperty("shard_info"))
                .Select(shard => new ShardProgressInfo { ShardId = shard.GetProperty("shard_id").GetUInt64(), ShardEpoch = shard.GetProperty("epoch").GetUInt64() }),
        ];
    }

    // A correction moves the wall clock, but not the monotonic one.
    private sealed class CorrectableClock : FakeTimeProvider
    {
        public TimeSpan Correction { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Correction;

        public override long GetTimestamp() => base.GetUtcNow().Ticks;
    }
}
