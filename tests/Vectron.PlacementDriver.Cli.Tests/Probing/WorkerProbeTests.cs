using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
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

        var findings = await ProbeAsync(picture =>
        {
            picture.Shards[1].LeaderId = 0;
            picture.Shards[2].RouteWorkerIds.Clear();
        });

        findings.Should().BeEmpty();
        fixture.Workers.All.Select(worker => worker.CallCount).Should().Equal(1, 1, 0);
    }

    [Fact]
    public async Task SearchOnlyWorker_MayRefuseTheRead_ButMustAnswer()
    {
        var searcher = await fixture.Workers.AddSearchOnlyAsync();
        await Eventually.ResultAsync(fixture.GetRoutedWorkerIdsAsync, ids => ids.Contains(searcher.Id));

        (await ProbeAsync(_ => { })).Should().BeEmpty();
        searcher.CallCount.Should().BePositive();

        (await ProbeAsync(picture => picture.Workers[searcher.Id].GrpcAddress += ":x"))
            .Should().ContainSingle().Which.WorkerIds.Should().Equal(searcher.Id);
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

        result.OmitsKnownOutage.Should().Be(!hasLeader);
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
        findings[0].Problem.Should().Contain("unanswered");
        findings[0].Advice.Should().NotContain("this machine");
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
