using System.Buffers;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Proposals;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>Tests which heartbeats the leader answers without a log entry.</summary>
public sealed class SteadyHeartbeatHandlerTests
{
    private const long LastHeartbeatUnixMs = 1_000_000;

    private static readonly RegisterWorker Registration = new("worker:1", "worker:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    private readonly PlacementStateMachine machine = new();
    private readonly RecordHeartbeat heartbeat = new(1, WorkerLoad.None, [], [], [], []);

    public SteadyHeartbeatHandlerTests()
    {
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
        _ = machine.Apply(new CommandBatch(LastHeartbeatUnixMs, [new StateMachine.Commands.Proposal(
            Guid.Empty, Registration), new StateMachine.Commands.Proposal(Guid.Empty, heartbeat)]), 1);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task ReportOfASuspect_IsAppendedOnlyIfItNamesTheLastHeartbeat(long earlierMs, int expectedSuspectCount)
    {
        var leader = CreateLeader(silentMs: 5_000);
        var heartbeatUnixMs = (await leader.Heartbeats.TryAnswerAsync(heartbeat, key: null))!.Value.Outcome.HeartbeatUnixMs!.Value;

        _ = await ForwardAsync(leader.Forwarded, new MarkWorkersSuspect([new SilentWorker(1, heartbeatUnixMs - earlierMs)]));

        machine.Current.Workers.Values.Count(worker => worker.IsSuspect).Should().Be(expectedSuspectCount);
    }

    // After the timeout, the leader may already have marked the worker as unhealthy in an entry that is not applied
    // yet.
    [Theory]
    [InlineData(29_999, true)]
    [InlineData(30_000, false)]
    public async Task Heartbeat_AfterTheUnhealthyTimeout_NeedsALogEntry(long silentMs, bool isSteady)
    {
        var response = await CreateLeader(silentMs).Heartbeats.TryAnswerAsync(heartbeat, key: null);
        var forwarded = await ForwardAsync(CreateLeader(silentMs).Forwarded, heartbeat);

        (response is not null).Should().Be(isSteady);
        forwarded.Index.Should().Be(isSteady ? 1 : 2, "a heartbeat that a follower forwards is handled like one sent directly to the leader");
    }

    [Fact]
    public async Task Heartbeat_OnASingleNode_IsAnsweredWithoutAWait()
    {
        var heartbeats = CreateSingleNode(proof: Task.FromResult<long?>(0));

        var answer = heartbeats.TryAnswerAsync(heartbeat, key: null);

        answer.IsCompleted.Should().BeTrue();
        (await answer).Should().NotBeNull();
    }

    [Fact]
    public async Task Heartbeat_OnASingleNodeThatStalls_WaitsForTheCheck()
    {
        var proof = new TaskCompletionSource<long?>();
        var heartbeats = CreateSingleNode(proof.Task);

        var answer = heartbeats.TryAnswerAsync(heartbeat, key: null);
        answer.IsCompleted.Should().BeFalse();
        proof.SetResult(null);

        (await answer).Should().BeNull("the node could not prove that it leads");
    }

    // The known worker's registration puts its buffered heartbeat into the entry, and that outcome belongs to no caller.
    [Fact]
    public async Task ForwardedBatch_OfHeartbeatsAndWrites_HasTheOutcomesInOrder()
    {
        var leader = CreateLeader(silentMs: 5_000);
        var received = new List<ulong>();
        leader.Buffer.Received += beat => received.Add(beat.WorkerId);

        var response = await ForwardAsync(
            leader.Forwarded, Registration with { GrpcAddress = "new:1", RaftAddress = "new:2" }, heartbeat, heartbeat with { WorkerId = 9 }, Registration);

        var outcomes = CommandBatchCodec.ReadOutcomes(new ReadOnlySequence<byte>(response.Outcomes.Memory));
        outcomes.Should().SatisfyRespectively(
            registered => registered.Id.Should().Be(2),
            steady => steady.HeartbeatUnixMs.Should().Be(LastHeartbeatUnixMs + 5_000),
            unknown => unknown.IsAccepted.Should().BeFalse(),
            registeredAgain => registeredAgain.Id.Should().Be(1));
        response.Index.Should().Be(2);
        received.Should().Equal(1, 9);
    }

    [Fact]
    public async Task Heartbeat_WhileNoMajorityAnswers_EndsAtItsDeadline_ButIsStillRecorded()
    {
        var proof = new TaskCompletionSource<long?>();
        var node = new FakeLeader(machine) { Proof = proof.Task };
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs + 5_000));
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        var buffer = new HeartbeatBuffer();
        var recorded = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        buffer.Received += beat => recorded.SetResult(beat.WorkerId);
        var leader = new SteadyHeartbeatHandler(node, () => machine.Current, clock, buffer, TimeProvider.System);
        using var deadline = new CancellationTokenSource();
        var expiring = leader.TryAnswerAsync(heartbeat, key: null, DateTime.UnixEpoch, deadline.Token).AsTask();

        await deadline.CancelAsync();
        proof.SetResult(0);

        await FluentActions.Awaiting(() => expiring).Should().ThrowAsync<OperationCanceledException>();
        (await recorded.Task.WaitAsync(Eventually.Limit)).Should().Be(1);
    }

    [Theory]
    [InlineData(2_999, 0)]
    [InlineData(8_000, 8_000)]
    [InlineData(long.MaxValue, 60_000)]
    public async Task DelayOnAFollower_ExtendsTheTimeoutsForAWhile(long delayMs, long extensionMs)
    {
        const long LaterUnixMs = LastHeartbeatUnixMs + 12_000;
        var leader = CreateLeader(silentMs: 0);
        var follower = new ForwardingFollower(request => leader.Forwarded.HandleAsync(request, CancellationToken.None));
        using var leaderMonitor = new LeaderMonitor();
        var forwarder = new ProposalForwarder(follower, leaderMonitor, () => FeatureLevels.Newest, () => delayMs);

        _ = await forwarder.ForwardAsync([new Proposal(Guid.NewGuid(), heartbeat)], CancellationToken.None);

        leader.Buffer.GetHeardUntilUnixMs(LastHeartbeatUnixMs).Should().Be(LastHeartbeatUnixMs - extensionMs);
        leader.Buffer.GetHeardUntilUnixMs(LaterUnixMs).Should().Be(LaterUnixMs);
    }

    [Fact]
    public async Task Silence_WhileHeartbeatsWaitForTheLeader_DoesNotCount()
    {
        var proof = new TaskCompletionSource<long?>();
        var node = new FakeLeader(machine) { Proof = proof.Task };
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs));
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        var buffer = new HeartbeatBuffer();
        var leader = new SteadyHeartbeatHandler(node, () => machine.Current, clock, buffer, TimeProvider.System);
        var answer = leader.TryAnswerAsync(heartbeat, key: null).AsTask();
        await node.ProofRequested.Task.WaitAsync(Eventually.Limit);

        time.Advance(TimeSpan.FromSeconds(20));
        var heardUntilWhileWaiting = buffer.GetHeardUntilUnixMs(clock.NowUnixMs);
        proof.SetResult(0);
        _ = await answer.WaitAsync(Eventually.Limit);

        heardUntilWhileWaiting.Should().Be(LastHeartbeatUnixMs);
        buffer.GetHeardUntilUnixMs(clock.NowUnixMs).Should().Be(LastHeartbeatUnixMs);
    }

    private static Task<ProposeResponse> ForwardAsync(ForwardedProposalHandler leader, params Command[] commands)
    {
        var proposals = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals([.. commands.Select(command =>
            new StateMachine.Commands.Proposal(Guid.NewGuid(), command))], FeatureLevels.Newest, proposals);
        return leader.HandleAsync(new ProposeRequest { Proposals = ByteString.CopyFrom(proposals.WrittenSpan) }, CancellationToken.None);
    }

    private (HeartbeatBuffer Buffer, SteadyHeartbeatHandler Heartbeats, ForwardedProposalHandler Forwarded) CreateLeader(long silentMs)
    {
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs + silentMs));
        var (node, clock, buffer) = (new FakeLeader(machine), new ClusterClock(time, () => machine.Current.ClockUnixMs), new HeartbeatBuffer());
        var heartbeats = new SteadyHeartbeatHandler(node, () => machine.Current, clock, buffer, TimeProvider.System);
        return (buffer, heartbeats, new ForwardedProposalHandler(new BatchCommitter(node, clock, () => machine.Current, buffer), heartbeats));
    }

    private SteadyHeartbeatHandler CreateSingleNode(Task<long?> proof)
    {
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs));
        var node = new FakeLeader(machine) { HasOneMember = true, Proof = proof };
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        return new SteadyHeartbeatHandler(node, () => machine.Current, clock, new HeartbeatBuffer(), time);
    }
}
