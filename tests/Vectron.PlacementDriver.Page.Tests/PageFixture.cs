using System.Collections.Concurrent;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>A real server with workers and collections, and a browser window that shows its web page.</summary>
internal sealed class PageFixture : IAsyncDisposable
{
    private static readonly string[] Zones = ["eu-1a", "eu-1b", "eu-1c"];

    private PageFixture(InMemoryReplicationHost replication, RunningServer server, IPage page)
    {
        Replication = replication;
        Server = server;
        Page = page;
        page.Console += OnConsoleMessage;
        page.PageError += OnPageError;
        page.Request += OnRequest;
    }

    public InMemoryReplicationHost Replication { get; }

    public RunningServer Server { get; }

    public IPage Page { get; }

    /// <summary>
    /// The browser's console errors, warnings and uncaught exceptions, such as content security policy violations.
    /// </summary>
    public ConcurrentQueue<string> BrowserErrors { get; } = [];

    /// <summary>The URLs that the page requested.</summary>
    public ConcurrentQueue<Uri> RequestedUrls { get; } = [];

    public static async Task<PageFixture> OpenAsync(
        Browser browser,
        int workerCount = 6,
        int collectionCount = 2,
        int width = 1400,
        int height = 1000,
        ColorScheme scheme = ColorScheme.Light,
        TimeProvider? time = null)
    {
        time ??= TimeProvider.System;
        var replication = new InMemoryReplicationHost(time);
        var server = await RunningServer.StartAsync(replication, time);
        await Eventually.TrueAsync(() => replication.Current.Peers.Count == 1);
        // Use a long heartbeat timeout, so that no worker becomes unhealthy during a slow test.
        replication.Restore(replication.Current with { Settings = replication.Current.Settings with { UnhealthyAfterMs = 3_600_000 } });
        var fixture = new PageFixture(replication, server, await browser.GetSharedPageAsync(width, height, scheme));
        await fixture.PopulateClusterAsync(workerCount, collectionCount);
        return fixture;
    }

    /// <summary>Opens a view, for example <c>shards/3</c>, and waits until it shows the cluster.</summary>
    public async Task NavigateAsync(string view)
    {
        await Page.GotoAsync(new Uri(Server.Http, $"/ui/#/{view}").ToString());
        await Assertions.Expect(Page.Locator(".live")).ToContainTextAsync("live from node 1");
    }

    /// <summary>Marks a worker as healthy or unhealthy, as the leader would.</summary>
    public void SetWorkerHealth(ulong workerId, bool isHealthy)
    {
        var state = Replication.Current;
        Replication.Restore(state with
        {
            Revision = state.Revision + 1,
            Workers = state.Workers.SetItem(workerId, state.Workers[workerId] with { Healthy = isHealthy }),
        });
    }

    /// <summary>Reports the first replica of each shard as its leader.</summary>
    /// <param name="byAllMembers">Whether the followers name it too, so that they take part in the group.</param>
    public async Task ReportShardLeadersAsync(bool byAllMembers = false)
    {
        var shards = Replication.Current.Shards;
        foreach (var worker in Replication.Current.Workers.Values)
        {
            var heartbeat = new HeartbeatRequest
            {
                WorkerId = $"{worker.Id}",
                CpuUsagePercent = 10 + (worker.Id % 80),
                MemoryUsagePercent = 40,
                DiskUsagePercent = 30,
                QueriesPerSecond = 12,
                VectorCount = 1000 * (long)worker.Id,
            };
            heartbeat.RunningShards.Add(worker.Shards);
            heartbeat.ShardLeaderInfo.Add(worker.Shards
                .Select(id => new ShardLeaderInfo { ShardId = id, LeaderId = shards[id].Replicas[0] })
                .Where(info => byAllMembers || info.LeaderId == worker.Id));
            await Server.Placement.HeartbeatAsync(heartbeat);
        }
    }

    /// <summary>Drains a worker and starts its moves, which a new leader would delay for a heartbeat timeout.</summary>
    public async Task StartDrainAsync(ulong workerId)
    {
        await Server.Placement.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = $"{workerId}" });
        var operations = new OperationsService.OperationsServiceClient(Server.Channel);
        var plan = await operations.PlanMovesAsync(new PlanMovesRequest());
        await operations.ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash });
    }

    public async ValueTask DisposeAsync()
    {
        Page.Console -= OnConsoleMessage;
        Page.PageError -= OnPageError;
        Page.Request -= OnRequest;

        // The next server may get the same port, and with it the same storage.
        await Page.EvaluateAsync("location.protocol === 'http:' && localStorage.clear()");
        await Page.GotoAsync("about:blank");
        await Server.DisposeAsync();
    }

    private void OnConsoleMessage(object? sender, IConsoleMessage message)
    {
        if (message.Type is "error" or "warning")
        {
            BrowserErrors.Enqueue($"{message.Type}: {message.Text}");
        }
    }

    private void OnPageError(object? sender, string error) => BrowserErrors.Enqueue(error);

    private void OnRequest(object? sender, IRequest request) => RequestedUrls.Enqueue(new Uri(request.Url));

    private async Task PopulateClusterAsync(int workerCount, int collectionCount)
    {
        for (var i = 1; i <= workerCount; i++)
        {
            var registration = await Server.Placement.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = $"worker-{i}:9090",
                RaftAddress = $"worker-{i}:9191",
                Region = "eu-1",
                Zone = Zones[i % Zones.Length],
                Rack = $"r{i % 7}",
            });
            await Server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });
        }

        for (var i = 1; i <= collectionCount; i++)
        {
            await Server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = $"collection-{i:000}", Dimension = 128 });
        }

        await ReportShardLeadersAsync();
    }
}
