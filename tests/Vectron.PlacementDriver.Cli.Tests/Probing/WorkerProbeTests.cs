using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>Probes simulated workers. The tests alter what the driver says, to lead the probe to a fault.</summary>
public sealed class WorkerProbeTests : IAsyncLifetime
{
    private readonly HurriedClock time = new();
    private LiveWorkersFixture fixture = null!;
    private TimeSpan timeout = Eventually.Limit;
    private int round;

    public async Task InitializeAsync() => fixture = await LiveWorkersFixture.StartInProcessAsync();

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task RefusedEpoch_IsReported_OnlyIfFreshRoutesFailAgainAfterAWait(int wrongRounds, bool isReported)
    {
        var findings = await ProbeAsync(picture => picture.Shards[2].Epoch += round <= wrongRounds ? 7UL : 0);

        time.LongPauses.Should().Be(1);
        findings.Should().HaveCount(isReported ? 1 : 0);
        if (isReported)
        {
            findings[0].Check.Should().Be("probe-epoch");
            findings[0].Problem.Should().Match("worker 1 at * refuses epoch 8 of shard 2 of 'docs'*Workers 2, 3 have*");
            findings[0].Advice.Should().NotContain("this machine");
        }
    }

    [Fact]
    public async Task EpochThatIsRefusedOnlyAfterAFailedConnection_IsNotReported()
    {
        var findings = await ProbeAsync(picture =>
        {
            picture.Shards[2].Epoch += round == 2 ? 7UL : 0;
            picture.Workers[1].GrpcAddress += round == 1 ? ":x" : "";
        });

        round.Should().Be(2);
        findings.Should().BeEmpty();
    }

    [Fact]
    public async Task StartingShardsAndWorkersInMaintenance_AreSkipped()
    {
        (await fixture.RunAsync("worker", "maintenance", "3", "5m")).ExitCode.Should().Be(0);

        var findings = await ProbeAsync(picture => picture.Shards[1].LeaderId = 0);

        findings.Should().BeEmpty();
        fixture.Workers.All.Select(worker => worker.CallCount).Select(Math.Sign).Should().Equal(1, 1, 0);
    }

    [Fact]
    public async Task SearchOnlyWorker_MayRefuseTheRead_ButMustAnswer()
    {
        var searcher = await AddRoutedSearchOnlyWorkerAsync();

        var callsOfScrub = searcher.CallCount;
        (await ProbeAsync(_ => { })).Should().BeEmpty();
        searcher.CallCount.Should().BeGreaterThan(callsOfScrub);

        (await ProbeAsync(picture => picture.Workers[searcher.Id].GrpcAddress += ":x"))
            .Should().ContainSingle().Which.WorkerIds.Should().Equal(searcher.Id);
    }

    [Theory]
    [InlineData(StatusCode.OK, "")]
    [InlineData(StatusCode.NotFound, "not found")]
    [InlineData(StatusCode.Unimplemented, "unknown service")]
    [InlineData(StatusCode.FailedPrecondition, "stale shard epoch (have 1, want 0)")]
    public async Task OtherServerAtASearchOnlyWorkersAddress_IsReported(StatusCode code, string detail)
    {
        var searcher = await AddRoutedSearchOnlyWorkerAsync();
        await using var other = await FakeWorker.StartAsync(_ => new Status(code, detail));

        var findings = await ProbeAsync(picture => picture.Workers[searcher.Id].GrpcAddress = other.Address);

        findings.Should().ContainSingle().Which.Problem.Should().Match("worker 4 at * is not the program that*");
    }

    [Theory]
    [InlineData(-120, false, false)]
    [InlineData(120, true, false)]
    [InlineData(120, true, true)]
    public async Task WorkerWhoseClockIsAhead_RefusesTheLease(int secondsAhead, bool isReported, bool areAllAhead)
    {
        var startUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        await using var worker = await FakeWorker.StartAsync(request =>
            request.LeaseExpiryUnixMs > 0 && startUnixMs + (secondsAhead * 1_000) > request.LeaseExpiryUnixMs
                ? new Status(StatusCode.FailedPrecondition, "shard lease expired")
                : FakeWorker.NotFound);

        var findings = await ProbeAsync(picture =>
        {
            foreach (var each in picture.Workers.Values.Where(each => areAllAhead || each.WorkerId == 2))
            {
                each.GrpcAddress = worker.Address;
            }
        });

        worker.Requests.Should().OnlyContain(request => request.LeaseExpiryUnixMs >= startUnixMs + 20_000);
        findings.Should().HaveCount(isReported ? 1 : 0);
        if (isReported)
        {
            findings[0].Check.Should().Be("probe-clock");
            findings[0].Problem.Should().Match(areAllAhead ? "this machine's clock*" : "worker 2 at * its clock is*");
            findings[0].Advice.Should().StartWith(areAllAhead ? "check this machine's" : "set the worker's clock");
        }
    }

    [Theory]
    [InlineData("routed")]
    [InlineData("silent")]
    [InlineData("impaired")]
    public async Task WorkerThatAloneLeavesReadsUnanswered_MayHang_EvenOutsideTheRoutes(string state)
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await ProbeAsync(_ => { });
        timeout = TimeSpan.FromMilliseconds(400);

        // Retry, because on a busy machine the sound workers may be too late as well.
        var result = await Eventually.ResultAsync(
            () => RunProbeAsync(picture => Alter(picture.Workers[2], picture)),
            result => result.FindAllCauses() is [{ Problem: ProbeProblem.Hang }]);

        var finding = ProbeFindings.Of(result).Should().ContainSingle().Subject;
        finding.Check.Should().Be("probe-read");
        finding.Problem.Should().Match("worker 2 at * may hang: *");
        finding.Advice.Should().Match(state == "silent"
            ? "read its log: wait if *Otherwise restart it*"
            : "check first whether it has VECTRON_SEGMENT_ASYNC_INDEX=0*restart it*");

        void Alter(WorkerView worker, ClusterPicture picture)
        {
            worker.GrpcAddress = $"{frozen.LocalEndpoint}";
            worker.Healthy = state != "silent";
            worker.HungShards.AddRange(state == "impaired" ? [1, 2] : []);
            if (state != "routed")
            {
                RemoveFromRoutes(picture, worker.WorkerId);
            }
        }
    }

    [Fact]
    public async Task StoppedWorkerOutsideTheRoutes_FailsTheStep_ButIsLeftToTheDriversFinding()
    {
        var result = await RunProbeAsync(picture =>
        {
            picture.Workers[2].GrpcAddress += ":x";
            picture.Workers[2].Suspect = true;
            RemoveFromRoutes(picture, 2);
        });

        ProbeFindings.Of(result).Should().BeEmpty();
        DescribeReads(result).Should().Be("reads failed: worker 2: no connection");
    }

    [Fact]
    public async Task HealthyWorkerOutsideTheRoutes_IsNotAsked_AndTheStepSaysSo()
    {
        var result = await RunProbeAsync(picture => RemoveFromRoutes(picture, 2));

        fixture.Workers[1].CallCount.Should().Be(0);
        DescribeReads(result).Should().Be("reads not checked: worker 2: in no route");
    }

    [Theory]
    [InlineData("draining")]
    [InlineData("marked")]
    [InlineData("unverified")]
    [InlineData("moving")]
    public async Task WorkerThatIsRightlyInNoRoute_LeavesTheReadsOk(string reason)
    {
        var result = await RunProbeAsync(picture =>
        {
            RemoveFromRoutes(picture, 2);
            picture.Workers[2].Draining = reason == "draining";
            foreach (var shard in picture.Shards.Values)
            {
                shard.MarkedWorkerIds.AddRange(reason == "marked" ? [2] : []);
                shard.Health?.IncompleteWorkerIds.AddRange(reason == "unverified" ? [2] : []);
                shard.Move = reason == "moving" ? new MoveView() : null;
            }
        });

        DescribeReads(result).Should().Be("reads ok: not checked: worker 2");
    }

    [Theory]
    [InlineData(false, "reads had to be repeated (Internal: too many open files)")]
    [InlineData(true, "failed a read (Internal: too many open files) and then left the routes")]
    public async Task ErrorThatNoRepeatConfirms_IsQuoted_WithWhatFollowed(bool leavesRoutes, string text)
    {
        await using var worker = await FakeWorker.StartAsync(
            _ => round == 1 ? new Status(StatusCode.Internal, "too many open files") : FakeWorker.NotFound);

        var result = await RunProbeAsync(picture =>
        {
            picture.Workers[2].GrpcAddress = worker.Address;
            if (leavesRoutes && round > 1)
            {
                RemoveFromRoutes(picture, 2);
            }
        });

        result.Failures.Should().BeEmpty();
        DescribeReads(result).Should().Be($"reads not checked: worker 2: {text}");
    }

    [Theory]
    [InlineData(true, "worker 2 at * fails a read of shard 1 of 'docs' (Unavailable: shard 1 is not ready)*")]
    [InlineData(false, null)]
    public async Task UnavailableAsAnAnswer_IsAFailedRead_UnlessTheDriverKnowsOfTheOutage(bool hasLeader, string? text)
    {
        fixture.Workers[1].SetIsolated(true);
        await fixture.Workers.SendHeartbeatsAsync();

        var result = await RunProbeAsync(picture =>
        {
            foreach (var shard in picture.Shards.Values)
            {
                shard.RouteWorkerIds.Clear();
                shard.RouteWorkerIds.Add(2);
                shard.Health = new ShardHealthView { HasLeader = hasLeader };
            }
        });

        result.Failures.Any(failure => failure.IsKnownOutage).Should().Be(!hasLeader);
        result.UnreadShardCount.Should().BePositive();
        DescribeReads(result).Should().StartWith("reads failed: worker 2: reads fail");
        HealthFinding[] findings = [.. ProbeFindings.Of(result)];
        findings.Should().HaveCount(text is null ? 0 : 1);
        if (text is not null)
        {
            findings[0].Check.Should().Be("probe-read");
            findings[0].Problem.Should().Match(text);
        }
    }

    [Fact]
    public async Task WorkerThatHangs_IsToldFromAFailedConnection()
    {
        // The system accepts connections for a listener that never does.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        timeout = TimeSpan.FromMilliseconds(600);

        // Retry, because on a busy machine the time may pass before the connection is made.
        var result = await Eventually.ResultAsync(
            () => RunProbeAsync(picture => RouteAllTo(picture, $"{listener.LocalEndpoint}")),
            result => result.Failures.All(failure => failure.Problem != ProbeProblem.ConnectTimeout));
        HealthFinding[] findings = [.. ProbeFindings.Of(result)];

        findings.Should().ContainSingle().Which.Check.Should().Be("probe-read");
        findings[0].Problem.Should().Contain("unanswered").And.NotContain("may hang");
        findings[0].Advice.Should().NotContain("this machine").And.Contain("VECTRON_SEGMENT_ASYNC_INDEX=0");
    }

    [Theory]
    [InlineData(true, "worker 1 at * leaves a read of * unanswered*Workers 2, 3 have the same problem")]
    [InlineData(false, "worker 2 at * may hang*")]
    public async Task GetThatTheWorkerGivesUp_CountsAsUnanswered_AfterAWait(bool areAllStuck, string problem)
    {
        await using var stuck = await FakeWorker.StartAsync(_ => FakeWorker.TimedOut);

        var findings = await ProbeAsync(picture =>
        {
            foreach (var each in picture.Workers.Values.Where(each => areAllStuck || each.WorkerId == 2))
            {
                each.GrpcAddress = stuck.Address;
            }
        });

        time.LongPauses.Should().Be(1);
        findings.Should().ContainSingle().Which.Problem.Should().Match(problem);
        findings[0].Advice.Should().Contain("VECTRON_SEGMENT_ASYNC_INDEX=0").And.NotContain("not restart");
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task UnansweredRead_BlamesItsWorker_OnlyIfAMajorityWasReached(int stoppedCount, bool isBlamed)
    {
        await using var stuck = await FakeWorker.StartAsync(_ => FakeWorker.TimedOut);
        var closedAddress = $"127.0.0.1:{FreePorts.Take()}";

        // The workers have only just stopped, so the driver still takes the shards for sound.
        var findings = await ProbeAsync(picture =>
        {
            foreach (var worker in picture.Workers.Values)
            {
                worker.GrpcAddress = (int)worker.WorkerId <= stoppedCount ? closedAddress : stuck.Address;
            }
        });

        findings[0].Problem.Should().Match("worker 1 at * refuses connections*");
        findings.Any(finding => finding.WorkerIds.Contains(3)).Should().Be(isBlamed);
    }

    [Fact]
    public async Task ReadThatSucceedsAfterAnElection_IsNoFinding_ButIsRemembered()
    {
        await using var worker = await FakeWorker.StartAsync(
            _ => time.LongPauses == 0 ? FakeWorker.TimedOut : FakeWorker.NotFound);

        var result = await RunProbeAsync(picture => picture.Workers[2].GrpcAddress = worker.Address);

        result.Failures.Should().BeEmpty();
        (result with { SlowIds = [] }).FindUnevenIds().Should().Equal(2UL);
    }

    [Fact]
    public async Task ShardWithoutAReplicaToAsk_IsCounted()
    {
        var result = await RunProbeAsync(picture =>
        {
            picture.Workers[2].InMaintenance = true;
            picture.Shards[1].RouteWorkerIds.Clear();
            picture.Shards[1].RouteWorkerIds.Add(2);
        });

        result.UnaskedShardCount.Should().Be(1);
        result.MaintenanceIds.Should().Equal(2UL);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task WorkerWhoseAnswersAreLate_IsSlow()
    {
        await using var late = await FakeWorker.StartAsync(_ => FakeWorker.NotFound);
        late.Delay = TimeSpan.FromMilliseconds(100);

        // Retry, because on a busy machine the sound workers may be late as well. The test's clock runs fast.
        var result = await Eventually.ResultAsync(
            () => RunProbeAsync(picture => picture.Workers[2].GrpcAddress = late.Address),
            result => result.SlowIds.SetEquals([2UL]));

        result.Failures.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Timeouts_AreRepeated_WhileTheyBecomeFewer()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        timeout = TimeSpan.FromSeconds(2);

        // One more worker answers in each round.
        var findings = await ProbeAsync(picture =>
        {
            foreach (var worker in picture.Workers.Values.Where(worker => (int)worker.WorkerId >= round))
            {
                worker.GrpcAddress = $"{listener.LocalEndpoint}";
            }
        });

        findings.Should().BeEmpty();
        round.Should().Be(4);
    }

    [Fact]
    public async Task ForwarderThatClosesConnections_IsUnreachable()
    {
        using var forwarder = new TcpListener(IPAddress.Loopback, 0);
        forwarder.Start();

        var probe = ProbeAsync(picture => picture.Workers[3].GrpcAddress = $"{forwarder.LocalEndpoint}");
        while (await Task.WhenAny(probe, forwarder.AcceptSocketAsync()) is Task<Socket> accepted)
        {
            (await accepted).Dispose();
        }

        (await probe).Should().ContainSingle().Which.Problem.Should().Match("worker 3 at * which then fails*");
    }

    [Fact]
    public async Task AnotherProgramAtEveryAddress_SaysThatThisMachineMayBeTheCause()
    {
        var findings = await ProbeAsync(picture => RouteAllTo(picture, fixture.Address));

        findings.Should().ContainSingle().Which.WorkerIds.Should().Equal(1, 2, 3);
        findings[0].Problem.Should().Contain("Unimplemented");
        findings[0].Advice.Should().StartWith("no worker was reached, so this machine may be the cause");
        time.LongPauses.Should().Be(0);
    }

    [Theory]
    [InlineData(3, 96)]
    [InlineData(100, 1_000)]
    [InlineData(1_500, 1_500)]
    public void Sample_AsksEveryWorker_WithFewReadsInAll(int workerCount, int readCount)
    {
        var reads = Enumerable.Range(0, workerCount * 40).Select(index => new ProbeRead(
            new WorkerView { WorkerId = (ulong)(index % workerCount) }, new ShardView { ShardId = (ulong)index }));

        var sample = ProbeRead.Sample(reads);

        sample.Should().HaveCount(readCount);
        sample.DistinctBy(read => read.Worker.WorkerId).Should().HaveCount(workerCount);
    }

    // The test's clock runs fast, so any worker may seem slow.
    private async Task<LiveWorker> AddRoutedSearchOnlyWorkerAsync()
    {
        var searcher = await fixture.Workers.AddSearchOnlyAsync();
        await fixture.Workers.SendHeartbeatsAsync();
        fixture.Docs.Write(10);
        await fixture.RunAsync("worker", "confirm", $"{searcher.Id}", "--yes", "--rate", "100000");
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Contain(searcher.Id);
        return searcher;
    }

    private static string DescribeReads(ProbeResult result) =>
        PathSamples.Describe(probe: result with { SlowIds = [] })[4];

    private static void RemoveFromRoutes(ClusterPicture picture, ulong workerId)
    {
        foreach (var shard in picture.Shards.Values)
        {
            shard.RouteWorkerIds.Remove(workerId);
        }
    }

    private static void RouteAllTo(ClusterPicture picture, string address)
    {
        foreach (var worker in picture.Workers.Values)
        {
            worker.GrpcAddress = address;
        }
    }

    private async Task<HealthFinding[]> ProbeAsync(Action<ClusterPicture> alter) =>
        [.. ProbeFindings.Of(await RunProbeAsync(alter))];

    private Task<ProbeResult> RunProbeAsync(Action<ClusterPicture> alter)
    {
        return new WorkerProbe(ReadAsync, timeout, time).RunAsync(CancellationToken.None);

        async Task<ClusterPicture> ReadAsync(WatchRequest request, CancellationToken cancellationToken)
        {
            round += request.Kind == WatchKind.Routes ? 1 : 0;
            var picture = await fixture.Client.GetPictureAsync(request, call: null, cancellationToken);
            alter(picture);
            return picture;
        }
    }
}
