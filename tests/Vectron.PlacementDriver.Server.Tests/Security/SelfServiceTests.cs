using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests what a worker's credential may do and see. Its own id is 2.</summary>
public sealed class SelfServiceTests : IAsyncLifetime
{
    private readonly SecureServer server = new();

    private ChannelBase Channel => server.GetChannel("worker", server.Server.Grpc);

    private WorkerService.WorkerServiceClient Workers => new(Channel);

    private OperationsService.OperationsServiceClient Operations => new(Channel);

    public async Task InitializeAsync()
    {
        await server.InitializeAsync();
        Register("w0.test");
        Register("w1.test");
    }

    public Task DisposeAsync() => server.DisposeAsync();

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    [InlineData(9, true)]
    public async Task Calls_AreAllowedOnlyForTheOwnId(int workerId, bool isDenied)
    {
        var id = $"{workerId}";
        var placement = new PlacementService.PlacementServiceClient(Channel);
        var dryRuns = new DryRunService.DryRunServiceClient(Channel);
        Task[] calls =
        [
            placement.DrainWorkerAsync(new() { WorkerId = id }).ResponseAsync,
            Workers.SetMaintenanceAsync(new() { WorkerId = id }).ResponseAsync,
            Workers.DescribeCopiesAsync(new() { WorkerId = id }).ResponseAsync,
            Workers.DescribeWorkersAsync(new() { AfterWorkerId = $"{workerId - 1}", Limit = 1 }).ResponseAsync,
            Operations.CanStopAsync(new() { WorkerIds = { id } }).ResponseAsync,
            Operations.GetProgressAsync(new() { Goal = new() { DrainedWorkerId = id } }).ResponseAsync,
            dryRuns.DryRunAsync(new() { DrainWorker = new() { WorkerId = id } }).ResponseAsync,
            dryRuns.DryRunAsync(new() { SetMaintenance = new() { WorkerId = id } }).ResponseAsync,
        ];

        (await Task.WhenAll(calls.Select(IsDeniedAsync))).Should().AllBeEquivalentTo(isDenied);
    }

    [Fact]
    public async Task Calls_ThatReachFurther_AreDeniedForTheOwnIdToo()
    {
        var dryRuns = new DryRunService.DryRunServiceClient(Channel);
        Task[] calls =
        [
            Workers.UndrainWorkerAsync(new() { WorkerId = "2" }).ResponseAsync,
            Workers.DecommissionWorkersAsync(new() { WorkerIds = { "2" } }).ResponseAsync,
            Workers.DescribeWorkersAsync(new() { AfterWorkerId = "1", Limit = 2 }).ResponseAsync,
            Operations.CanStopAsync(new() { WorkerIds = { "2", "1" } }).ResponseAsync,
            Operations.CanStopAsync(new() { WorkerIds = { "2" }, Zone = "a" }).ResponseAsync,
            dryRuns.DryRunAsync(new() { RemoveWorker = new() { WorkerId = "2" } }).ResponseAsync,
        ];

        (await Task.WhenAll(calls.Select(IsDeniedAsync))).Should().AllBeEquivalentTo(true);
    }

    [Fact]
    public async Task Maintenance_LastsAtMostAnHour_AndCanBeShortenedButNotExtended()
    {
        List<bool> denials = [];
        foreach (var minutes in new[] { 62, 60, 10, 20, 0, 20 })
        {
            var untilUnixMs = minutes == 0 ? 0 : server.Replication.NowUnixMs + (minutes * 60_000);
            var call = Workers.SetMaintenanceAsync(new() { WorkerId = "2", UntilUnixMs = untilUnixMs });
            denials.Add(await IsDeniedAsync(call.ResponseAsync));
        }

        denials.Should().Equal(true, false, false, true, false, false);
    }

    [Theory]
    [InlineData("worker", false)]
    [InlineData("gateway", false)]
    [InlineData("viewer", true)]
    public async Task Watch_ShowsTheSettingsAndNodesOnlyToViewers(string caller, bool showsThem)
    {
        var client = new WatchService.WatchServiceClient(server.GetChannel(caller, server.Server.Grpc));
        using var watch = client.Watch(new());
        await watch.ResponseStream.MoveNext();
        server.Replication.Apply(new StateMachine.Settings.UpdateSettings([new("max_workers", 500)]));
        Register("last.test");

        var seen = "";
        while (!seen.Contains("last.test", StringComparison.Ordinal) && await watch.ResponseStream.MoveNext())
        {
            seen += watch.ResponseStream.Current;
        }

        seen.Should().Contain("last.test");
        seen.Contains("max_workers", StringComparison.Ordinal).Should().Be(showsThem);
        seen.Contains("\"nodes\"", StringComparison.Ordinal).Should().Be(showsThem);
    }

    private static async Task<bool> IsDeniedAsync(Task call) =>
        await Record.ExceptionAsync(() => call) is RpcException { StatusCode: StatusCode.PermissionDenied };

    private void Register(string host) => server.Replication.Apply(
        new RegisterWorker($"{host}:9090", $"{host}:9191", [], new(0, 0, 0), new("", "", ""), DataIncarnation: ""));
}
