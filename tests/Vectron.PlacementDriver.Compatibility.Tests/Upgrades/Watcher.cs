using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>A client that watches the cluster, through whichever node serves it.</summary>
internal sealed class Watcher : IAsyncDisposable
{
    private readonly PlacementDriverClient client;
    private readonly CancellationTokenSource stop = new();
    private readonly Task watching;
    private volatile ClusterPicture? latest;

    public Watcher(IEnumerable<string> addresses)
    {
        client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        watching = WatchAsync();
    }

    /// <summary>Waits until the watcher has caught up, and compares its picture with the cluster's.</summary>
    public async Task ShouldSeeEverythingAsync()
    {
        var current = await client.GetPictureAsync(new WatchRequest());
        await Eventually.TrueAsync(
            () => Task.FromResult(watching.IsFaulted || latest?.Revision >= current.Revision),
            () => $"the watcher is stuck at revision {latest?.Revision} of {current.Revision}");
        watching.IsFaulted.Should().BeFalse("{0}", watching.Exception);
        latest!.Collections.Keys.Should().BeEquivalentTo(current.Collections.Keys);
        latest.Shards.Keys.Should().BeEquivalentTo(current.Shards.Keys);
        latest.Workers.Keys.Should().BeEquivalentTo(current.Workers.Keys);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await watching.ContinueWith(_ => { }, TaskScheduler.Default);
        await client.DisposeAsync();
        stop.Dispose();
    }

    private async Task WatchAsync()
    {
        await foreach (var update in client.WatchPicturesAsync(new WatchRequest(), stop.Token))
        {
            update.Picture.Revision.Should().BeGreaterThanOrEqualTo(latest?.Revision ?? 0, "revisions never decrease");
            latest = update.Picture;
        }
    }
}
