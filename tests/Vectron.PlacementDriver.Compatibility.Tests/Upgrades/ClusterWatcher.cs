using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>A client that watches the cluster, through any available node.</summary>
internal sealed class ClusterWatcher : IAsyncDisposable
{
    private readonly PlacementDriverClient client;
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task watchTask;
    private volatile ClusterPicture? latestPicture;

    public ClusterWatcher(IEnumerable<string> addresses)
    {
        client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        watchTask = WatchAsync();
    }

    /// <summary>Waits until the watcher has caught up, and compares its view with the cluster state.</summary>
    public async Task AssertCatchesUpAsync()
    {
        var current = await client.GetPictureAsync(new WatchRequest());
        await Eventually.TrueAsync(
            () => Task.FromResult(watchTask.IsFaulted || latestPicture?.Revision >= current.Revision),
            () => $"the watcher is stuck at revision {latestPicture?.Revision} of {current.Revision}");
        watchTask.IsFaulted.Should().BeFalse("{0}", watchTask.Exception);
        latestPicture!.Collections.Keys.Should().BeEquivalentTo(current.Collections.Keys);
        latestPicture.Shards.Keys.Should().BeEquivalentTo(current.Shards.Keys);
        latestPicture.Workers.Keys.Should().BeEquivalentTo(current.Workers.Keys);
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await watchTask.ContinueWith(_ => { }, TaskScheduler.Default);
        await client.DisposeAsync();
        stopSource.Dispose();
    }

    private async Task WatchAsync()
    {
        await foreach (var update in client.WatchPicturesAsync(new WatchRequest(), stopSource.Token))
        {
            update.Picture.Revision.Should().BeGreaterThanOrEqualTo(latestPicture?.Revision ?? 0, "revisions never decrease");
            latestPicture = update.Picture;
        }
    }
}
