using System.Globalization;
using System.Text.RegularExpressions;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>While a member is short of memory, a node refuses growth and nothing else.</summary>
[Collection(NonParallelCollection.Name)]
public sealed class GrowthCallsTests : ServiceFixture
{
    private CollectionService.CollectionServiceClient Collections => new(Server.Channel);

    private GrowthGuard Guard => Server.Services.GetRequiredService<GrowthGuard>();

    [Fact]
    public async Task AtTheLimit_GrowthIsRefusedWithTheCure()
    {
        await FillAsync();
        var dryRun = new DryRunRequest { CreateCollection = new() { Name = "new", Dimension = 4 } };

        Status[] refusals =
        [
            await GetFailureStatusAsync(CreateAsync("new")),
            await GetFailureStatusAsync(CreateWithShardsAsync(1)),
            await GetFailureStatusAsync(SetFactorAsync(5)),
            await GetFailureStatusAsync(new DryRunService.DryRunServiceClient(Server.Channel).DryRunAsync(dryRun)),
        ];

        refusals.Should().OnlyContain(status => status.StatusCode == StatusCode.ResourceExhausted
            && status.Detail.Contains("delete collections, or give node 1 more memory"));
        Guard.AllowsGrowth.Should().BeFalse();
        Replication.Current.Collections.Keys.Should().Equal("docs");
        (await GetHealthAsync()).Status.Should().Be("degraded");
    }

    [Fact]
    public async Task AtTheLimit_OtherCallsGetTheirUsualAnswers()
    {
        await AddWorkersAsync(3);
        var key = new Metadata { { "idempotency-key", "first" } };
        await CreateAsync("gone", key);
        await Client.DeleteCollectionAsync(new() { Name = "gone" });
        await FillAsync();

        (await CreateAsync("gone", key)).Success.Should().BeTrue();
        (await GetFailureStatusAsync(CreateAsync("docs"))).StatusCode.Should().Be(StatusCode.AlreadyExists);
        await AddWorkersAsync(4);
        await SetFactorAsync(3);
        await SetFactorAsync(1);

        Replication.Current.Collections.Values.Should().ContainSingle().Which.ReplicationFactor.Should().Be(1);
    }

    [Fact]
    public async Task Refusals_EndAfterADeletion()
    {
        await FillAsync();

        await Client.DeleteCollectionAsync(new() { Name = "docs" });

        (await CreateAsync("new")).Success.Should().BeTrue();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 30)]
    public async Task Refusals_EndIfTheLimitIsUnknownOrHigher(long limitBytes)
    {
        await FillAsync();

        await SetLimitAsync(limitBytes);

        (await CreateAsync("new")).Success.Should().BeTrue();
        Guard.AllowsGrowth.Should().BeTrue();
        (await GetHealthAsync()).NodeFindings.Should().NotContain(finding => finding.Check == "limits");
    }

    [Fact]
    public async Task Refusals_AgreeWithTheLastStatus_BetweenTwoPeriodicSurveys()
    {
        await FillAsync();
        await SetLimitAsync(0);

        Replication.HeapLimitBytes = MemoryEstimate.Of(Replication.Current);
        (await GetHealthAsync()).NodeFindings.Should().Contain(finding => finding.Check == "limits");
        (await GetFailureStatusAsync(CreateAsync("new"))).StatusCode.Should().Be(StatusCode.ResourceExhausted);

        Replication.HeapLimitBytes = 1 << 30;
        (await GetHealthAsync()).NodeFindings.Should().NotContain(finding => finding.Check == "limits");
        (await CreateAsync("new")).Success.Should().BeTrue();
    }

    [Fact]
    public async Task ASurvey_ThatEndsAfterALaterOne_DoesNotReplaceItsReports()
    {
        var lateAnswer = new TaskCompletionSource();
        var host = new InMemoryReplicationHost(Time) { SurveyDelay = lateAnswer.Task };
        using var members = new MemberMonitor(host, new ClientCertificateTracker(Time), Time);
        var earlier = members.SurveyAsync(CancellationToken.None);
        host.SurveyDelay = Task.CompletedTask;
        host.HeapLimitBytes = 1 << 20;
        await members.SurveyAsync(CancellationToken.None);

        lateAnswer.SetResult();

        (await earlier).Single().HeapLimitBytes.Should().Be(0);
        members.Reports.Single().HeapLimitBytes.Should().Be(1 << 20);
    }

    [Fact]
    public async Task NearTheLimit_ARiskAndTheMetricWarn_AndOnlyAHugeCollectionIsRefused()
    {
        await FillAsync();
        await SetLimitAsync((long)(MemoryEstimate.Of(Replication.Current) / 0.85));

        var finding = (await GetHealthAsync()).NodeFindings.Single(finding => finding.Check == "limits");
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(Server.Http, "/metrics"));
        var share = Regex.Match(metrics, """vectron_pd_limit_usage\S*limit="memory"\S* (\S+)""").Groups[1].Value;

        finding.Degrades.Should().BeFalse();
        finding.Problem.Should().Contain("85 % of the heap limit");
        double.Parse(share, CultureInfo.InvariantCulture).Should().BeApproximately(0.85, 0.01);
        (await GetFailureStatusAsync(CreateWithShardsAsync(4_096))).Detail.Should().Contain("fewer shards");
        await CreateWithShardsAsync(16);
    }

    [Fact]
    public async Task Burst_GetsAsFarAsSingleCreationsWould()
    {
        await FillAsync();
        var state = Replication.Current;
        var bytesOfEach = MemoryEstimate.OfGrowth(new CreateCollection("c000", 4, Distance.Cosine), state);
        await SetLimitAsync(MemoryEstimate.Of(state) + (5 * bytesOfEach));
        Replication.Pause();

        var creations = Enumerable.Range(0, 20).Select(number => Guard.ProposeAsync(
            new CreateCollection($"c{number:D3}", 4, Distance.Cosine), key: null, by: null, DateTime.MaxValue, default))
            .ToArray();
        Replication.Resume();

        await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(creations).WaitAsync(Eventually.Limit));
        Replication.Current.Collections.Should().HaveCount(1 + 5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ANode_WhoseOnlySurveyPrecededItsStart_AsksAgainBeforeItGrows(bool isDryRun)
    {
        var starting = new InMemoryReplicationHost(Time);
        starting.UpdateStatus(status => status with { WaitingFor = "a leader" });
        using var members = new MemberMonitor(starting, new ClientCertificateTracker(Time), Time);
        using var guard = new GrowthGuard(starting, members);
        await members.StartAsync(CancellationToken.None);
        await members.FirstSurvey;
        starting.UpdateStatus(status => status with { WaitingFor = "" });
        starting.HeapLimitBytes = 1 << 20;
        var creation = new CreateCollection("docs", 4, Distance.Cosine);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => isDryRun
            ? guard.ThrowIfRefusedAsync(creation, starting.Current, DateTime.MaxValue, CancellationToken.None)
            : guard.ProposeAsync(creation, key: null, by: null, DateTime.MaxValue, CancellationToken.None));

        refusal.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    [Fact]
    public void Use_IsThatOfTheSmallestKnownLimit()
    {
        long[] limits = [0, 2 << 20, 1 << 20];
        var members = limits.Select((limit, i) => new MemberReport((ulong)i + 1, "", "") { HeapLimitBytes = limit });

        var use = MemoryUse.Find(Replication.Current, [.. members])!;

        use.LimitBytes.Should().Be(1 << 20);
        use.NodeIds.Should().Equal(3);
    }

    private async Task FillAsync()
    {
        await AddWorkersAsync(3);
        await CreateAsync("docs");
        await SetLimitAsync(MemoryEstimate.Of(Replication.Current));
    }

    private async Task SetLimitAsync(long bytes)
    {
        Replication.HeapLimitBytes = bytes;
        var members = Server.Services.GetRequiredService<MemberMonitor>();
        await members.FirstSurvey;
        Time.Advance(TimeSpan.FromSeconds(2));
        await Eventually.TrueAsync(() => members.Reports[0].HeapLimitBytes == bytes);
    }

    private AsyncUnaryCall<CreateCollectionResponse> CreateAsync(string name, Metadata? headers = null) =>
        Client.CreateCollectionAsync(new() { Name = name, Dimension = 4 }, headers);

    private AsyncUnaryCall<CreateCustomCollectionResponse> CreateWithShardsAsync(int shards) =>
        Collections.CreateCustomCollectionAsync(new() { Name = "custom", Dimension = 4, Shards = shards });

    private AsyncUnaryCall<SetPlacementResponse> SetFactorAsync(int factor) =>
        Collections.SetPlacementAsync(new() { Collection = "docs", Rules = new() { ReplicationFactor = factor } });

    private async Task<ClusterHealth> GetHealthAsync() =>
        (await new ClusterService.ClusterServiceClient(Server.Channel).GetClusterStatusAsync(new())).Health;
}
